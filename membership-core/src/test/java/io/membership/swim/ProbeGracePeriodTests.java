package io.membership.swim;

import java.time.Duration;
import java.util.EnumSet;

import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Capability;
import io.membership.message.Rumor;
import io.membership.swim.state.SendResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a member that has refuted repeatedly gets one more protocol period to answer
 * a probe, with random seed 14.
 */
class ProbeGracePeriodTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.DEFAULTS;

	private static final Duration PERIOD = OPTIONS.protocolPeriod();

	private static final Duration MOMENT = Duration.ofMillis(2);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(14);

	private final VirtualNode node = this.cluster.node(1, OPTIONS);

	private final FakePeer subject = this.cluster.peer(2).answering();

	private long incarnation = 1;

	@BeforeEach
	void begin() {
		this.node.begin(this.subject);
		this.cluster.advance(MOMENT);
	}

	@Test
	void oneRefutationEarnsNoGracePeriod() {
		refute();
		assertThat(periodsUntilSuspected()).isEqualTo(1);
	}

	@Test
	void twoRefutationsDelayTheSuspicionByOnePeriod() {
		refute();
		this.cluster.advance(PERIOD.multipliedBy(28));
		refute();
		this.cluster.advance(PERIOD.multipliedBy(28));
		assertThat(periodsUntilSuspected()).isEqualTo(2);
	}

	@Test
	void refutationsOfSuspicionsThatThisNodeNeverHeardOfCountToo() {
		gossip(this.subject.alive(2));
		gossip(this.subject.alive(3));
		assertThat(periodsUntilSuspected()).isEqualTo(2);
	}

	@Test
	void changedCapabilitiesAreNoRefutations() {
		gossip(this.subject.announcing(Capability.GOSSIP.bit()).alive(2));
		gossip(this.subject.announcing(Capability.NEGATIVE_ACKS.bit()).alive(3));
		assertThat(periodsUntilSuspected()).isEqualTo(1);
	}

	@Test
	void pingIsNotRepeatedDuringTheGracePeriod() {
		refute();
		refute();
		awaitUnansweredProbe();
		assertThat(this.node.protocol().state().detectionDelayed()).isFalse();
		this.cluster.advance(PERIOD.minusMillis(50));
		assertThat(this.subject.received(Message.Ping.class)).hasSize(1);
		assertThat(this.node.protocol().state().detectionDelayed()).isTrue();
	}

	@Test
	void ackDuringTheGracePeriodIsNoRoundTripSample() {
		refute();
		refute();
		this.cluster.advance(PERIOD.multipliedBy(3));
		awaitUnansweredProbe();
		this.cluster.advance(PERIOD.dividedBy(2));
		this.subject.ack(this.node.uri(), this.subject.last(Message.Ping.class).data());
		this.cluster.advance(MOMENT);
		assertThat(this.node.protocol().state().detectionDelayed()).isFalse();
		assertThat(this.node.parts().table().measurements(this.subject.uri()).roundTripTime()).isLessThan(MOMENT);
	}

	@Test
	void pauseBeforeTheGracePeriodLeavesTimeForTheRetry() {
		refute();
		refute();
		awaitUnansweredProbe();
		this.cluster.time().freeze(PERIOD.multipliedBy(3));
		this.cluster.advance(PERIOD.plus(OPTIONS.ackTimeout()).plusMillis(50));
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.ALIVE);
	}

	@Test
	void failedSendEndsTheGracePeriod() {
		refute();
		refute();
		awaitUnansweredProbe();
		this.cluster.advance(PERIOD.dividedBy(2));
		assertThat(this.node.protocol().state().detectionDelayed()).isTrue();
		FakePeer indirectProber = this.cluster.peer(3);
		this.node.protocol().addMember(indirectProber.uri());
		this.node.protocol().undeliverable(this.subject.uri(), SendResult.FAILED);
		assertThat(this.node.protocol().state().detectionDelayed()).isFalse();
	}

	@Test
	void refutationsThatAreFarApartEarnNoGracePeriod() {
		refute();
		this.cluster.advance(PERIOD.multipliedBy(30));
		refute();
		assertThat(periodsUntilSuspected()).isEqualTo(1);
	}

	@Test
	void gracePeriodEndsThirtyPeriodsAfterTheLastRefutation() {
		refute();
		refute();
		this.cluster.advance(PERIOD.multipliedBy(30));
		assertThat(periodsUntilSuspected()).isEqualTo(1);
	}

	@Test
	void restartedMemberGetsNoGracePeriod() {
		refute();
		refute();
		gossip(this.subject.alive(++this.incarnation).withBootId(7));
		assertThat(periodsUntilSuspected()).isEqualTo(1);
	}

	@Test
	void gracePeriodNeedsLocalHealth() {
		this.node.protocol()
			.setOptions(OPTIONS.toBuilder()
				.extensions(EnumSet.complementOf(EnumSet.of(MembershipExtension.LOCAL_HEALTH)))
				.build());
		refute();
		refute();
		assertThat(periodsUntilSuspected()).isEqualTo(1);
	}

	/**
	 * Returns the protocol periods from the first unanswered PING until the suspicion,
	 * rounded up.
	 */
	private long periodsUntilSuspected() {
		awaitUnansweredProbe();
		Duration time = this.cluster.until("suspect", PERIOD.multipliedBy(5),
				() -> this.node.sees(this.subject, MemberStatus.SUSPECT));
		return time.dividedBy(PERIOD) + 1;
	}

	private void awaitUnansweredProbe() {
		this.subject.stopAnswering();
		this.subject.clearReceived();
		this.cluster.until("a probe", PERIOD.multipliedBy(2),
				() -> !this.subject.received(Message.Ping.class).isEmpty());
	}

	private void refute() {
		gossip(this.subject.rumor(MemberStatus.SUSPECT, this.incarnation));
		gossip(this.subject.alive(++this.incarnation));
	}

	private void gossip(Rumor rumor) {
		this.subject.gossip(this.node.uri(), rumor);
		this.cluster.advance(MOMENT);
	}

}
