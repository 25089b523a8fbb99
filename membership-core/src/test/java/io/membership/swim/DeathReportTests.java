package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.packet.Rumor;
import io.membership.swim.probe.Probe;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a node verifies a reported death for which it has no evidence of its own,
 * with random seed 13.
 */
class DeathReportTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.DEFAULTS;

	private static final Duration MOMENT = Duration.ofMillis(2);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(13);

	private final VirtualNode node = this.cluster.node(1, OPTIONS);

	private final FakePeer subject = this.cluster.peer(2);

	private final List<FakePeer> failed = IntStream.rangeClosed(0, 16)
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
	void suspectsAreDeclaredDeadAfterOnePing() {
		report(this.failed, MemberStatus.SUSPECT);
		this.cluster.advance(OPTIONS.ackTimeout());
		report(this.failed, MemberStatus.DEAD);
		assertThat(fullProbes()).isZero();
		assertThat(this.failed).allMatch((peer) -> this.node.sees(peer, MemberStatus.SUSPECT));
		this.cluster.advance(OPTIONS.ackTimeout());
		assertThat(this.failed).allMatch((peer) -> this.node.sees(peer, MemberStatus.DEAD));
	}

	@Test
	void atMostSixteenAliveMembersAreProbedAtOnce() {
		report(this.failed, MemberStatus.DEAD);
		assertThat(fullProbes()).isEqualTo(16);
	}

	@Test
	void silentAliveMemberGetsExactlyTheSuspectTimeout() {
		reportSubject(MemberStatus.DEAD);
		this.cluster.until("suspect", Duration.ofSeconds(2), () -> this.node.sees(this.subject, MemberStatus.SUSPECT));
		this.cluster.advance(OPTIONS.suspectTimeout().minusMillis(50));
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.SUSPECT);
		this.cluster.advance(Duration.ofMillis(100));
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.DEAD);
	}

	@Test
	void answeringMemberStaysAliveAndIsProbedAgainForTheNextReport() {
		this.subject.answering();
		reportSubject(MemberStatus.DEAD);
		this.cluster.advance(OPTIONS.ackTimeout());
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.ALIVE);
		this.subject.stopAnswering();
		reportSubject(MemberStatus.DEAD);
		assertThat(fullProbes()).isOne();
	}

	@Test
	void refutationDuringTheProbeKeepsTheMemberAlive() {
		reportSubject(MemberStatus.DEAD);
		gossip(this.subject.alive(2));
		this.cluster.advance(OPTIONS.protocolPeriod());
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.ALIVE);
	}

	@Test
	void reportDoesNotShortenTheSuspicionOfALaterIncarnation() {
		reportSubject(MemberStatus.DEAD);
		this.cluster.advance(OPTIONS.protocolPeriod());
		gossip(this.subject.rumor(MemberStatus.SUSPECT, 2));
		assertThat(this.node.parts().table().suspicionOf(this.subject.uri()).remaining())
			.isGreaterThan(OPTIONS.suspectTimeout());
	}

	@Test
	void ackOfTheSuspectDiscardsTheReport() {
		reportSubject(MemberStatus.DEAD);
		this.cluster.advance(OPTIONS.protocolPeriod());
		this.subject.answering();
		this.cluster.advance(OPTIONS.suspectTimeout());
		assertThat(this.node.parts().table().suspicionOf(this.subject.uri()).remaining())
			.isGreaterThan(OPTIONS.suspectTimeout());
	}

	@Test
	void suspectThatIsReachedOnlyIndirectlyIsDeadAfterAFullProbe() {
		this.node.parts().table().updateFlags(this.subject.uri(), (flags) -> flags.setVia(this.survivors.get(0).uri()));
		reportSubject(MemberStatus.SUSPECT);
		this.cluster.advance(OPTIONS.ackTimeout());
		reportSubject(MemberStatus.DEAD);
		this.cluster.advance(OPTIONS.protocolPeriod().minusMillis(50));
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.SUSPECT);
		this.cluster.advance(Duration.ofMillis(100));
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.DEAD);
	}

	private int fullProbes() {
		return this.node.parts().probes().count(Probe.Trigger.VERIFY_DEATH);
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
