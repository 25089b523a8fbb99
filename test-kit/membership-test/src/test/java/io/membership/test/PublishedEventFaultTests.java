package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.MembershipObserver.MessageType;
import io.membership.MembershipOptions;
import io.membership.test.EventOrderLedger.Publisher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.membership.test.TestSeeds.vary;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests published events under random faults, among members that have only gossip. No
 * member may receive an event twice, even across a restart, or out of order, or skip one
 * without a report.
 */
class PublishedEventFaultTests {

	private static final int SIZE = 24;

	private final List<SentEvent> published = new ArrayList<>();

	private final Map<Integer, Publisher> publishers = new HashMap<>();

	private final Map<Integer, EventOrderLedger> ledgers = new HashMap<>();

	private final Map<Integer, Duration> clockOffsets = new HashMap<>();

	/** For each frozen member, the time at which its last pause ends. */
	private final Map<Integer, Duration> frozenUntil = new HashMap<>();

	/**
	 * A restarted member counts as the same member. With rare seeds, its new process
	 * receives an event again, because a member that was paused unnoticed forwards the
	 * event. The manual states this limit.
	 */
	@ParameterizedTest
	@MethodSource
	@Tag("slow")
	void eventsArriveOnceAndInOrderOrAreReported(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh cluster = cluster(SIZE, Link.LAN.withLoss(0.1 * (seed % 3)), seed);
		for (int i = 0; i < 150; i++) {
			publishAny(cluster, 1 + random.nextInt(SIZE), random);
			cluster.run(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 20 : 2000)));
			injectRandomFault(cluster, 1 + random.nextInt(SIZE), random);
		}
		cluster.network().heal();
		cluster.run(Duration.ofMinutes(3));
	}

	static Stream<Long> eventsArriveOnceAndInOrderOrAreReported() {
		return TestSeeds.first(3, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 12L, 23L);
	}

	@ParameterizedTest
	@MethodSource("eventsArriveOnceAndInOrderOrAreReported")
	@Tag("slow")
	void packetLossAloneLosesNoEvent(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh cluster = cluster(SIZE / 2, Link.LAN.withLoss(0.1 * (seed % 3)), seed);
		for (int i = 0; i < 60; i++) {
			publishAny(cluster, 1 + random.nextInt(SIZE / 2), random);
			cluster.run(Duration.ofMillis(random.nextInt(1000)));
		}
		cluster.run(Duration.ofMinutes(1));
		assertThat(this.published).allMatch((event) -> event.receivers().size() == SIZE / 2 - 1);
		assertThat(cluster.missedEvents()).isZero();
	}

	/**
	 * Publishes a burst beyond the rate limit, an event of several packets, or a small
	 * one.
	 */
	private void publishAny(SimulatedMesh cluster, int member, SplittableRandom random) {
		switch (random.nextInt(40)) {
			case 0 -> {
				for (int left = random.nextInt(150, 300); left > 0; left--) {
					publish(cluster, member, 0);
				}
			}
			case 1, 2 -> publish(cluster, member, random.nextInt(1500, 20_000));
			default -> publish(cluster, member, 0);
		}
	}

	/** Injects a random fault, which may overlap with the next fault. */
	private void injectRandomFault(SimulatedMesh cluster, int member, SplittableRandom random) {
		switch (random.nextInt(6)) {
			case 0 -> restart(cluster.crash(member), member);
			case 1 -> restart(cluster.leave(member), member);
			case 2 -> freeze(cluster, member, Duration.ofMillis(random.nextInt(random.nextBoolean() ? 1000 : 60_000)));
			case 3 -> setClock(cluster, member, Duration.ofSeconds(random.nextInt(-100, 100)));
			case 4 -> cluster.network().heal();
			default ->
				cluster.network().isolate(random.ints(SIZE / 3, 1, SIZE + 1).boxed().collect(Collectors.toSet()));
		}
	}

	private void restart(SimulatedMesh cluster, int member) {
		this.publishers.remove(member);
		this.ledgers.put(member, new EventOrderLedger(cluster.elapsed()));
		cluster.restart(member);
	}

	private void setClock(SimulatedMesh cluster, int member, Duration offset) {
		observe(cluster, member);
		cluster.clock(member).setOffset(offset);
		this.clockOffsets.put(member, offset);
		observe(cluster, member);
	}

	private Publisher observe(SimulatedMesh cluster, int member) {
		Publisher publisher = this.publishers.computeIfAbsent(member, (_) -> new Publisher());
		if (cluster.isRunning(member)) {
			publisher.observe(cluster.views().incarnation(member, member),
					this.clockOffsets.getOrDefault(member, Duration.ZERO), cluster.elapsed());
		}
		return publisher;
	}

	private void freeze(SimulatedMesh cluster, int member, Duration duration) {
		observe(cluster, member);
		cluster.freeze(member, duration);
		this.frozenUntil.merge(member, cluster.elapsed().plus(duration),
				(one, other) -> (one.compareTo(other) > 0) ? one : other);
	}

	@Test
	@Tag("slow")
	@Tag("exhaustive")
	void clusterStaysStableWhilePublishingAtTheRateLimit() {
		SimulatedMesh cluster = cluster(20, Link.LAN, 5);
		Duration minute = Duration.ofMinutes(1);
		Traffic idle = cluster.run(minute).traffic();
		Duration end = cluster.elapsed().plus(minute);
		for (int member = 1; cluster.elapsed().compareTo(end) < 0; member = 1 + member % 20) {
			for (int i = 0; i < 5; i++) {
				publish(cluster, member, 1000);
			}
			Outcome outcome = cluster.run(Duration.ofMillis(100));
			assertThat(outcome.changes((_) -> true)).as("%s", cluster).isEmpty();
		}
		cluster.run(minute.plusSeconds(5));
		Traffic after = cluster.run(minute).traffic();
		assertThat(this.published).hasSize(3000).allMatch((event) -> event.receivers().size() == 19);
		assertThat(cluster.missedEvents()).isZero();
		assertThat(after.datagrams().get(MessageType.EVENTS)).isZero();
		assertThat((double) after.totalBytes(0)).isBetween(0.95 * idle.totalBytes(0), 1.05 * idle.totalBytes(0));
	}

	private SimulatedMesh cluster(int size, Link link, long seed) {
		SimulatedMesh cluster = SimulatedMesh.builder()
			.size(size)
			.seed(vary(seed))
			.options(MembershipOptions.DEFAULTS)
			.network(link)
			.build()
			.allow(Invariant.NO_FALSE_DEATHS)
			.startJoined();
		cluster.hear(
				(receiver, event) -> onReceived(cluster, receiver, this.published.get(Integer.parseInt(event.name()))));
		cluster.run(Duration.ofSeconds(5));
		return cluster;
	}

	private void onReceived(SimulatedMesh cluster, int receiver, SentEvent event) {
		assertThat(event.receivers().add(receiver)).as("%s receives %s only once, in %s", receiver, event, cluster)
			.isTrue();
		observe(cluster, event.origin());
		String violation = this.ledgers.computeIfAbsent(receiver, (_) -> new EventOrderLedger(Duration.ZERO))
			.add(event.publisher(), event.position(), cluster.missedEvents());
		assertThat(violation).as("%s receives %s, in %s", receiver, event, cluster).isNull();
	}

	/** Publishes an event, unless the member is frozen. */
	private void publish(SimulatedMesh cluster, int member, int size) {
		if (cluster.elapsed().compareTo(this.frozenUntil.getOrDefault(member, Duration.ZERO)) >= 0) {
			Publisher publisher = observe(cluster, member);
			this.published.add(new SentEvent(member, cluster.elapsed(), publisher, publisher.next(cluster.elapsed()),
					new HashSet<>()));
			cluster.publish(member, String.valueOf(this.published.size() - 1), "x".repeat(size));
		}
	}

	/** A published event, whose name is its index in the list of all. */
	private record SentEvent(int origin, Duration at, Publisher publisher, int position, Set<Integer> receivers) {
	}

}
