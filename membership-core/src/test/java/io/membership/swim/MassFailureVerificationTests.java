package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.swim.probe.Probe;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a node verifies reported deaths while many members are failing and its local
 * health is poor, with random seed 13.
 */
class MassFailureVerificationTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.DEFAULTS;

	/** The number of simultaneous failures that is not yet a mass failure. */
	private static final int ORDINARY = 16;

	private static final Duration MOMENT = Duration.ofMillis(2);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(13);

	private final VirtualNode node = this.cluster.node(1, OPTIONS);

	private final FakePeer subject = this.cluster.peer(2);

	private final List<FakePeer> failed = IntStream.rangeClosed(0, ORDINARY)
		.mapToObj((i) -> this.cluster.peer(10 + i))
		.toList();

	private final List<FakePeer> survivors = IntStream.range(100, 200)
		.mapToObj((number) -> this.cluster.peer(number).answering())
		.toList();

	@BeforeEach
	void begin() {
		this.node.begin(this.survivors.toArray(FakePeer[]::new));
		this.cluster.advance(MOMENT);
		this.node.protocol().addMember(this.subject.uri());
		this.failed.forEach((peer) -> this.node.protocol().addMember(peer.uri()));
	}

	@Test
	void fewFailuresAreVerifiedWithAFullProbe() {
		report(this.failed.subList(0, ORDINARY), MemberStatus.SUSPECT);
		this.node.parts().health().degrade();
		reportSubject(MemberStatus.DEAD);
		assertThat(fullProbes()).isOne();
	}

	@Test
	void suspectsAreDeclaredDeadAfterTheMinimumTimeoutWithoutFullProbes() {
		beginMassFailure();
		report(this.failed, MemberStatus.DEAD);
		assertThat(fullProbes()).isZero();
		this.cluster.advance(OPTIONS.suspectTimeout().minusMillis(50));
		assertThat(this.failed).allMatch((peer) -> this.node.sees(peer, MemberStatus.SUSPECT));
		this.cluster.advance(Duration.ofMillis(100));
		assertThat(this.failed).allMatch((peer) -> this.node.sees(peer, MemberStatus.DEAD));
	}

	@Test
	void silentAliveMemberGetsTheWholeSuspectTimeout() {
		reportSubjectDeadInAMassFailure();
		assertThat(fullProbes()).isZero();
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.ALIVE);
		this.cluster.advance(OPTIONS.ackTimeout());
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.SUSPECT);
		assertThat(this.node.parts().disseminator().matching((rumor) -> rumor.uri().equals(this.subject.uri())))
			.allMatch((queued) -> queued.rumor().isAlive());
		this.cluster.advance(Duration.ofSeconds(1));
		reportSubject(MemberStatus.DEAD);
		this.cluster.advance(OPTIONS.suspectTimeout().minusMillis(1050));
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.SUSPECT);
		this.cluster.advance(Duration.ofMillis(100));
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.DEAD);
	}

	@Test
	void answeringMemberStaysAliveAndIsPingedAgainForTheNextReport() {
		this.subject.answering();
		reportSubjectDeadInAMassFailure();
		this.cluster.advance(OPTIONS.ackTimeout());
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.ALIVE);
		this.subject.stopAnswering();
		reportSubject(MemberStatus.DEAD);
		this.cluster.advance(OPTIONS.ackTimeout());
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.SUSPECT);
	}

	@Test
	void refutationDuringThePingKeepsTheMemberAlive() {
		reportSubjectDeadInAMassFailure();
		gossip(this.subject.alive(2));
		this.cluster.advance(OPTIONS.ackTimeout());
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.ALIVE);
	}

	@Test
	void reportDoesNotShortenTheSuspicionOfALaterIncarnation() {
		reportSubject(MemberStatus.SUSPECT);
		reportSubjectDeadInAMassFailure();
		gossip(this.subject.rumor(MemberStatus.SUSPECT, 2));
		assertThat(this.node.parts().table().suspicionOf(this.subject.uri()).remaining())
			.isGreaterThan(OPTIONS.suspectTimeout());
	}

	@Test
	void ackOfTheSuspectDiscardsTheReport() {
		reportSubject(MemberStatus.SUSPECT);
		reportSubjectDeadInAMassFailure();
		this.subject.answering();
		this.cluster.advance(OPTIONS.suspectTimeout());
		assertThat(this.node.parts().table().suspicionOf(this.subject.uri()).remaining())
			.isGreaterThan(OPTIONS.suspectTimeout());
	}

	@Test
	void memberThatIsReachedOnlyIndirectlyGetsAFullProbe() {
		this.node.parts().table().updateFlags(this.subject.uri(), (flags) -> flags.setVia(this.survivors.get(0).uri()));
		reportSubjectDeadInAMassFailure();
		assertThat(fullProbes()).isOne();
	}

	@Test
	void reportGetsAFullProbeWhileManyMembersRefute() {
		beginMassFailure();
		manySurvivorsRefute();
		reportSubject(MemberStatus.DEAD);
		assertThat(fullProbes()).isOne();
	}

	@Test
	void healthyNodeUsesFullProbes() {
		report(this.failed, MemberStatus.SUSPECT);
		reportSubject(MemberStatus.DEAD);
		assertThat(fullProbes()).isOne();
	}

	@Test
	void reportsAloneRevealAMassFailure() {
		this.node.parts().health().degrade();
		report(this.failed, MemberStatus.DEAD);
		reportSubject(MemberStatus.DEAD);
		this.cluster.advance(OPTIONS.ackTimeout().multipliedBy(2));
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.SUSPECT);
	}

	@Test
	void reportsThatWereQueuedBeforeTheMassFailureGetNoFullProbe() {
		this.node.parts().health().degrade();
		report(this.failed, MemberStatus.DEAD);
		reportSubject(MemberStatus.DEAD);
		assertThat(fullProbes()).isPositive();
		this.cluster.advance(OPTIONS.protocolPeriod().multipliedBy(2));
		assertThat(fullProbes()).isZero();
	}

	@Test
	void massFailureLastsForTheSuspectTimeoutTimesTheMultiplier() {
		this.failed.forEach(FakePeer::answering);
		this.subject.answering();
		reportSubjectDeadInAMassFailure();
		report(this.failed, MemberStatus.LEFT);
		this.cluster.advance(OPTIONS.suspectTimeout().multipliedBy(2).minusMillis(500));
		this.subject.stopAnswering();
		reportSubject(MemberStatus.DEAD);
		assertThat(fullProbes()).isZero();
		this.cluster.advance(Duration.ofMillis(500));
		this.survivors.get(1).stopAnswering();
		gossip(this.survivors.get(1).rumor(MemberStatus.DEAD, 1));
		assertThat(fullProbes()).isOne();
	}

	@Test
	void refutationsOfOtherMembersDuringThePingPreventTheSuspicion() {
		reportSubjectDeadInAMassFailure();
		manySurvivorsRefute();
		this.cluster.advance(OPTIONS.ackTimeout());
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.ALIVE);
	}

	@Test
	void reportAboutALaterIncarnationOfASuspectGetsAFullProbe() {
		beginMassFailure();
		gossip(this.failed.get(0).rumor(MemberStatus.DEAD, 2));
		assertThat(fullProbes()).isOne();
	}

	@Test
	void memberOutsideTheAllowListGetsAFullProbe() {
		this.node.protocol()
			.setAllowedMembers(
					Stream.concat(this.failed.stream(), this.survivors.stream()).map(FakePeer::uri).toList());
		gossip(this.subject.alive(1));
		reportSubjectDeadInAMassFailure();
		assertThat(fullProbes()).isOne();
	}

	private void manySurvivorsRefute() {
		report(this.survivors.subList(0, ORDINARY), MemberStatus.SUSPECT);
		gossip(this.survivors.stream().limit(ORDINARY).map((peer) -> peer.alive(2)).toArray(Rumor[]::new));
	}

	private int fullProbes() {
		return this.node.parts().probes().count(Probe.Reason.VERIFY_DEATH);
	}

	/**
	 * Verifies one report with a multiplier of 2, and resets the multiplier so that
	 * timeouts are not scaled.
	 */
	private void beginMassFailure() {
		report(this.failed, MemberStatus.SUSPECT);
		this.node.parts().health().degrade();
		report(this.failed.subList(0, 1), MemberStatus.DEAD);
		this.node.parts().health().improve();
	}

	private void reportSubjectDeadInAMassFailure() {
		beginMassFailure();
		reportSubject(MemberStatus.DEAD);
	}

	private void reportSubject(MemberStatus status) {
		report(List.of(this.subject), status);
	}

	private void report(List<FakePeer> peers, MemberStatus status) {
		gossip(peers.stream().map((peer) -> peer.rumor(status, 1)).toArray(Rumor[]::new));
	}

	private void gossip(Rumor... rumors) {
		this.survivors.get(0).gossip(this.node.uri(), rumors);
		this.cluster.advance(MOMENT);
	}

}
