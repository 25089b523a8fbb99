package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.membership.MemberStatus;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.ProbeData;
import io.membership.swim.probe.LateAckDetector;
import io.membership.swim.probe.Probe;
import io.membership.swim.state.LocalHealth;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link LateAckDetector} changes the local health multiplier.
 * <p>
 * Without this rule, the overload scenario {@code host} takes more than twice as long to
 * recover.
 */
class LateAckTests {

	private static final Duration PERIOD = ScriptedCluster.OPTIONS.protocolPeriod();

	private final ScriptedCluster cluster = new ScriptedCluster();

	private final LocalHealth health = this.cluster.parts.health();

	private final FakePeer target = silentMember(2);

	private final FakePeer prober = silentMember(3);

	@Test
	void ackAfterTheTimeoutDoublesTheMultiplier() {
		this.health.adjust(2);
		ProbeData ping = probe(this.target);
		awaitTimeout(this.target);
		assertThat(this.health.multiplier()).as("a missing ACK alone changes nothing").isEqualTo(3);
		ack(this.target, ping);
		assertThat(this.health.multiplier()).isEqualTo(6);
	}

	@Test
	void shortAckAfterTheTimeoutCountsOnlyFromTheTarget() {
		this.cluster.parts.table().updateMeasurements(this.target.uri(), Capability.VIEW_DIGEST.bit());
		this.cluster.parts.detector().probe(Probe.Trigger.EXPEDITED, this.target.uri());
		awaitTimeout(this.target);
		long sequence = this.target.last(Message.ShortPing.class).sequence();
		shortAck(this.prober, sequence);
		shortAck(this.target, sequence + 1);
		assertThat(this.health.multiplier()).isEqualTo(1);
		shortAck(this.target, sequence);
		assertThat(this.health.multiplier()).isEqualTo(2);
	}

	@Test
	void ackAfterTheSuspicionBeganDoublesTheMultiplier() {
		ProbeData ping = probe(this.target);
		this.cluster.network.until("an indirect probe", PERIOD,
				() -> !ScriptedCluster.pings(this.prober, this.target).isEmpty());
		this.prober.send(uri(1), new Message.Nack(this.prober.uri(), ping, false, List.of()));
		this.cluster.advance(ScriptedCluster.MOMENT);
		assertThat(this.cluster.node.statusOf(this.target)).isEqualTo(MemberStatus.SUSPECT);
		assertThat(this.cluster.parts.probes().pendingFor(this.target.uri())).isNotEmpty();
		ack(this.target, ping);
		assertThat(this.health.multiplier()).isEqualTo(2);
	}

	@Test
	void ackOfAFinalPingAfterItsTimeoutDoublesTheMultiplier() {
		this.cluster.parts.finalPingSender().send(this.target.rumor(MemberStatus.DEAD, 1), false);
		awaitTimeout(this.target);
		ack(this.target, ScriptedCluster.pings(this.target, this.target).get(0));
		assertThat(this.health.multiplier()).isEqualTo(2);
	}

	@Test
	void lateAcksOfOneMemberCountOnce() {
		ProbeData first = probe(this.target);
		awaitTimeout(this.target);
		ProbeData second = probe(this.target);
		awaitTimeout(this.target);
		ack(this.target, first);
		ack(this.target, first);
		ack(this.target, second);
		assertThat(this.health.multiplier()).isEqualTo(2);
	}

	@Test
	void lateAckOfARequestedPingChangesNothing() {
		this.cluster.parts.pinger().contact(this.target.uri());
		awaitTimeout(this.target);
		ack(this.target, ScriptedCluster.pings(this.target, this.target).get(0));
		assertThat(this.health.multiplier()).isEqualTo(1);
	}

	@Test
	void directReachabilityCheckUsesAShortPing() {
		this.cluster.parts.table().updateMeasurements(this.target.uri(), Capability.VIEW_DIGEST.bit());
		AtomicBoolean answered = new AtomicBoolean();
		this.cluster.parts.pinger().pingVia(this.target.uri(), this.target.uri(), () -> answered.set(true));
		this.cluster.advance(ScriptedCluster.MOMENT);
		shortAck(this.target, this.target.last(Message.ShortPing.class).sequence());
		assertThat(answered).isTrue();
	}

	/** With a multiplier of 2, an ACK is prompt for 800 ms, and in time for 2 s. */
	@ParameterizedTest
	@CsvSource({ "700, 1", "900, 2" })
	void onlyAPromptAckLowersTheMultiplier(int millis, int multiplier) {
		this.health.degrade();
		ProbeData ping = probe(this.target);
		this.cluster.advance(Duration.ofMillis(millis));
		ack(this.target, ping);
		assertThat(this.health.multiplier()).isEqualTo(multiplier);
	}

	private FakePeer silentMember(int number) {
		FakePeer peer = this.cluster.add(uri(number));
		peer.stopAnswering();
		return peer;
	}

	private ProbeData probe(FakePeer peer) {
		peer.clearReceived();
		this.cluster.parts.detector().probe(Probe.Trigger.CALL_FAILED, peer.uri());
		this.cluster.advance(ScriptedCluster.MOMENT);
		return ScriptedCluster.pings(peer, peer).get(0);
	}

	private void awaitTimeout(FakePeer peer) {
		this.cluster.network.until("the end of the probe", PERIOD.multipliedBy(10),
				() -> this.cluster.parts.probes().pendingFor(peer.uri()).isEmpty());
	}

	private void ack(FakePeer peer, ProbeData ping) {
		peer.ack(uri(1), ping);
		this.cluster.advance(ScriptedCluster.MOMENT);
	}

	private void shortAck(FakePeer peer, long sequence) {
		peer.send(uri(1), new Message.ShortAck(peer.uri(), sequence, 0, 0, List.of()));
		this.cluster.advance(ScriptedCluster.MOMENT);
	}

}
