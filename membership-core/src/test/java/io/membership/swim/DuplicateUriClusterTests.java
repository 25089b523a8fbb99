package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.swim.gossip.DuplicateUriDetector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a cluster in which two processes share one URI, as when two hosts both advertise
 * localhost. Each process reaches itself and half of the cluster.
 */
@Tag("slow")
class DuplicateUriClusterTests {

	private static final MembershipOptions ALL = MembershipOptions.REFERENCE.toBuilder()
		.extensions(MembershipOptions.ALL_EXTENSIONS)
		.build();

	@ParameterizedTest
	@CsvSource({ "1, false", "2, false", "3, false", "4, true", "5, true", "6, true" })
	void bothProcessesDetectTheDuplicate(long seed, boolean halfIsTarantool) {
		Duplicates duplicates = new Duplicates(seed, halfIsTarantool);
		duplicates.cluster.until("both processes detect the duplicate", Duration.ofSeconds(30),
				() -> duplicates.one.protocol().state().duplicateUri()
						&& duplicates.other.protocol().state().duplicateUri());
	}

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3 })
	void duplicatesRaiseTheirIncarnationSlowly(long seed) {
		Duplicates duplicates = new Duplicates(seed, false);
		duplicates.cluster.advance(Duration.ofMinutes(5));
		long before = duplicates.incarnation();
		duplicates.cluster.advance(Duration.ofMinutes(10));
		assertThat(duplicates.incarnation() - before).as("%s", duplicates.cluster).isBetween(5L, 30L);
		assertThat(duplicates.one.protocol().state().duplicateUri()).isTrue();
		assertThat(duplicates.other.protocol().state().duplicateUri()).isTrue();
	}

	/** Two Tarantool nodes with the same URI also raise their incarnations rapidly. */
	@Test
	void duplicatesRaiseTheirIncarnationRapidlyWithoutTheExtension() {
		Duplicates duplicates = new Duplicates(1, MembershipOptions.REFERENCE, false);
		duplicates.one.protocol().setPayload(Map.of("k", "v"));
		duplicates.cluster.advance(Duration.ofMinutes(5));
		long before = duplicates.incarnation();
		duplicates.cluster.advance(Duration.ofMinutes(10));
		assertThat(duplicates.incarnation() - before).isGreaterThan(500);
	}

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3 })
	void survivorRecoversAfterTheDuplicateCrashes(long seed) {
		Duplicates duplicates = new Duplicates(seed, false);
		duplicates.cluster.advance(Duration.ofMinutes(2));
		duplicates.other.crash();
		duplicates.others.forEach((node) -> duplicates.cluster.route(node, uri(1), duplicates.one));
		duplicates.cluster.advance(DuplicateUriDetector.QUIET_PERIOD.plusMinutes(2));
		assertThat(duplicates.one.protocol().state().duplicateUri()).as("%s", duplicates.cluster).isFalse();
		duplicates.one.protocol().setPayload(Map.of("k", "v"));
		duplicates.cluster.until("all members see the new payload", Duration.ofSeconds(10),
				() -> duplicates.others.stream()
					.allMatch((node) -> Objects.requireNonNull(node.member(uri(1))).payload().containsKey("k")));
	}

	/**
	 * The node restarts many times, at short intervals and with varying clock offsets.
	 */
	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3, 4, 5, 6 })
	void restartedNodeIsNotADuplicate(long seed) {
		VirtualSwimCluster cluster = new VirtualSwimCluster(seed);
		List<VirtualNode> others = new ArrayList<>(cluster.star(6, ALL));
		cluster.advance(Duration.ofSeconds(5));
		VirtualNode restarting = others.remove(5);
		for (int i = 1; i <= 20; i++) {
			restarting = restarting.restart(6);
			restarting.environment().setClockAhead(Duration.ofMinutes((i * 7 % 5) - 10));
			restarting.begin();
			restarting.protocol().join(List.of(uri(1)), 0);
			cluster.advance(Duration.ofMillis(300 + i * 397 % 5000));
			assertThat(restarting.protocol().state().duplicateUri()).as("%s", cluster).isFalse();
			assertThat(others).as("%s", cluster).noneMatch((node) -> node.protocol().state().duplicateUri());
		}
		VirtualNode last = restarting;
		cluster.until("all members see the restarted node", Duration.ofSeconds(15),
				() -> others.stream().allMatch((node) -> node.sees(last, MemberStatus.ALIVE)));
	}

	/**
	 * Each side of a network partition knows a different incarnation of the previous
	 * process with this URI.
	 */
	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3 })
	void predecessorKnownInSeveralIncarnationsIsNotADuplicate(long seed) {
		VirtualSwimCluster cluster = new VirtualSwimCluster(seed);
		List<VirtualNode> others = new ArrayList<>(cluster.star(7, ALL));
		cluster.advance(Duration.ofSeconds(10));
		VirtualNode predecessor = others.remove(6);
		betweenHalves(others, cluster::cut);
		others.subList(0, 3).forEach((node) -> cluster.cut(node.uri(), predecessor.uri()));
		cluster.advance(Duration.ofSeconds(1));
		IntStream.range(0, 50).forEach((i) -> predecessor.protocol().setPayload(Map.of("k", i)));
		cluster.advance(Duration.ofSeconds(1));
		VirtualNode successor = predecessor.restart(7);
		others.subList(0, 3).forEach((node) -> cluster.heal(node.uri(), successor.uri()));
		successor.environment().setClockAhead(Duration.ofHours(-1));
		successor.begin();
		successor.protocol().join(List.of(uri(1)), 0);
		cluster.advance(Duration.ofSeconds(5));
		betweenHalves(others, cluster::heal);
		cluster.until("all members see the restarted node", Duration.ofSeconds(30),
				() -> others.stream().allMatch((node) -> node.sees(successor, MemberStatus.ALIVE)));
		cluster.advance(Duration.ofSeconds(30));
		assertThat(successor.protocol().state().duplicateUri()).as("%s", cluster).isFalse();
	}

	private static void betweenHalves(List<VirtualNode> six, BiConsumer<MemberUri, MemberUri> action) {
		six.subList(0, 3).forEach((one) -> six.subList(3, 6).forEach((other) -> action.accept(one.uri(), other.uri())));
	}

	/** A cluster of two processes that share the first URI, and six other members. */
	private static final class Duplicates {

		private final VirtualSwimCluster cluster;

		private final VirtualNode one;

		private final VirtualNode other;

		private final List<VirtualNode> others = new ArrayList<>();

		Duplicates(long seed, boolean halfIsTarantool) {
			this(seed, ALL, halfIsTarantool);
		}

		Duplicates(long seed, MembershipOptions options, boolean halfIsTarantool) {
			this.cluster = new VirtualSwimCluster(seed);
			this.one = this.cluster.node(1, options);
			this.other = this.cluster.node(1, options);
			this.cluster.route(this.one, uri(1), this.one);
			this.cluster.route(this.other, uri(1), this.other);
			for (int number = 2; number <= 7; number++) {
				boolean isTarantool = halfIsTarantool && (number / 2) % 2 == 0;
				VirtualNode node = this.cluster.node(number, isTarantool ? MembershipOptions.REFERENCE : options);
				this.cluster.route(node, uri(1), (number % 2 == 0) ? this.one : this.other);
				this.others.add(node);
				begin(node);
			}
			begin(this.one);
			this.cluster.advance(Duration.ofMillis(1700));
			begin(this.other);
		}

		private void begin(VirtualNode node) {
			node.begin();
			node.protocol().join(List.of(uri(2), uri(3)), 0);
			this.cluster.advance(Duration.ofMillis(100));
		}

		long incarnation() {
			Member member = Objects.requireNonNull(this.others.get(0).member(uri(1)));
			return member.incarnation();
		}

	}

}
