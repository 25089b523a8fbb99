package io.membership.swim;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Message.Capability;
import io.membership.message.Rumor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when a node ignores the suspicions that other members report, with random seed
 * 12.
 */
class OutdatedSuspicionTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.DEFAULTS;

	/** The number of refutations at once that is still normal. */
	private static final int NORMAL = 8;

	private static final int MANY = 40;

	private static final Duration MOMENT = Duration.ofMillis(2);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(12);

	private final VirtualNode node = this.cluster.node(1, OPTIONS);

	private final FakePeer reporter = this.cluster.peer(2).answering().announcing(Capability.GOSSIP.bit());

	private final FakePeer subject = this.cluster.peer(3).answering();

	private final List<FakePeer> others = IntStream.range(0, MANY)
		.mapToObj((i) -> this.cluster.peer(10 + i).answering())
		.toList();

	@BeforeEach
	void begin() {
		this.node.begin(this.reporter, this.subject);
		report(MANY, (peer) -> state(peer, 1, "initial"));
		this.reporter.introduceTo(this.node);
	}

	@Test
	void suspicionIsAdoptedAfterAFewRefutations() {
		refute(NORMAL);
		assertThat(adoptsSuspicion()).isTrue();
	}

	@Test
	void suspicionIsIgnoredAfterManyRefutations() {
		refute(NORMAL + 1);
		assertThat(adoptsSuspicion()).isFalse();
	}

	@Test
	void refutationsOfSuspicionsThatThisNodeNeverHeardOfCountToo() {
		report(NORMAL + 1, (peer) -> state(peer, 2, "initial"));
		assertThat(adoptsSuspicion()).isFalse();
	}

	@Test
	void metadataChangesAreNoRefutations() {
		report(MANY, (peer) -> state(peer, 2, "changed"));
		assertThat(adoptsSuspicion()).isTrue();
	}

	@Test
	void restartsAreNoRefutations() {
		report(MANY, (peer) -> state(peer, 2, "initial").withBootId(8));
		assertThat(adoptsSuspicion()).isTrue();
	}

	@Test
	void occasionalRefutationsDoNotAddUp() {
		for (FakePeer peer : this.others) {
			gossip(state(peer, 2, "initial"));
			this.cluster.advance(OPTIONS.suspectTimeout().dividedBy(NORMAL));
		}
		assertThat(adoptsSuspicion()).isTrue();
	}

	@Test
	void suspicionIsAdoptedAgainOneSuspectTimeoutAfterTheLastRefutation() {
		refute(MANY);
		this.cluster.advance(OPTIONS.suspectTimeout().minusMillis(100));
		assertThat(adoptsSuspicion()).isFalse();
		this.cluster.advance(Duration.ofMillis(100));
		assertThat(adoptsSuspicion()).isTrue();
	}

	@Test
	void suspicionIsIgnoredJustAfterAPause() {
		this.cluster.time().freeze(Duration.ofSeconds(5));
		assertThat(adoptsSuspicion()).isFalse();
		this.cluster.advance(OPTIONS.suspectTimeout());
		assertThat(adoptsSuspicion()).isTrue();
	}

	@Test
	void suspicionIsAdoptedWithoutLocalHealth() {
		this.node.protocol()
			.setOptions(OPTIONS.toBuilder()
				.extensions(EnumSet.complementOf(EnumSet.of(MembershipExtension.LOCAL_HEALTH)))
				.build());
		refute(MANY);
		assertThat(adoptsSuspicion()).isTrue();
	}

	@Test
	void suspicionFromATarantoolNodeIsAdopted() {
		FakePeer tarantool = this.cluster.peer(4).answering();
		this.node.protocol().addMember(tarantool.uri());
		refute(MANY);
		tarantool.gossip(this.node.uri(), this.subject.rumor(MemberStatus.SUSPECT, 1));
		this.cluster.advance(MOMENT);
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.SUSPECT);
	}

	@Test
	void stateReportsTheDelayedDetection() {
		assertThat(this.node.protocol().state().detectionDelayed()).isFalse();
		refute(MANY);
		assertThat(this.node.protocol().state().detectionDelayed()).isTrue();
	}

	@Test
	void suspicionOfThisNodeIsStillRefuted() {
		refute(MANY);
		long incarnation = this.node.myself().incarnation();
		gossip(SwimTestData.rumor(this.node.uri(), MemberStatus.SUSPECT, incarnation));
		assertThat(this.node.myself().incarnation()).isEqualTo(incarnation + 1);
	}

	@Test
	void reportedDeathIsStillVerifiedAndOwnFailedProbeStillCounts() {
		refute(MANY);
		this.subject.stopAnswering();
		gossip(this.subject.rumor(MemberStatus.DEAD, 1));
		this.cluster.advance(OPTIONS.protocolPeriod());
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.SUSPECT);
	}

	private boolean adoptsSuspicion() {
		gossip(this.subject.rumor(MemberStatus.SUSPECT, 1));
		return this.node.sees(this.subject, MemberStatus.SUSPECT);
	}

	private void refute(int count) {
		report(count, (peer) -> peer.rumor(MemberStatus.SUSPECT, 1));
		report(count, (peer) -> state(peer, 2, "initial"));
	}

	private static Rumor state(FakePeer peer, long incarnation, String metadata) {
		return SwimTestData.rumor(peer.uri(), MemberStatus.ALIVE, incarnation, SwimTestData.payload("key", metadata))
			.withBootId(7);
	}

	private void report(int count, Function<FakePeer, Rumor> state) {
		gossip(this.others.stream().limit(count).map(state).toArray(Rumor[]::new));
	}

	private void gossip(Rumor... rumors) {
		this.reporter.gossip(this.node.uri(), rumors);
		this.cluster.advance(MOMENT);
	}

}
