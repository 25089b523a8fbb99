package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.membership.MembershipExtension;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import org.junit.jupiter.api.Test;

import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@code PingHandler} probes a target that has probably crashed, with random
 * seed 40.
 */
class PingHandlerCrashCheckTests {

	private static final Duration MOMENT = ScriptedCluster.MOMENT;

	private static final Duration ACK_TIMEOUT = ScriptedCluster.OPTIONS.ackTimeout();

	private final ScriptedCluster cluster = new ScriptedCluster();

	private final FakePeer target = this.cluster.add(uri(2));

	private final FakePeer prober = this.cluster.add(uri(3));

	@Test
	void crashHintMakesTheIndirectProberReportARefusalImmediately() {
		this.cluster.network.refuse(this.target);
		request(true);
		assertThat(nacks()).containsExactly(true);
		this.cluster.advance(ACK_TIMEOUT);
		assertThat(nacks()).containsExactly(true);
	}

	@Test
	void withoutTheHintTheIndirectProberWaitsForAnAckFirst() {
		this.cluster.network.refuse(this.target);
		request(false);
		assertThat(nacks()).isEmpty();
	}

	@Test
	void brokenLifelineOfTheIndirectProberActsAsTheHint() {
		this.cluster.network.refuse(this.target);
		this.cluster.parts.table().updateFlags(this.target.uri(), (notes) -> notes.setLifelineBroken(true));
		request(false);
		assertThat(nacks()).containsExactly(true);
	}

	@Test
	void aRecentRefusalIsReportedWithoutAnotherPacketToTheTarget() {
		this.cluster.network.refuse(this.target);
		request(true);
		FakePeer listener = this.cluster.network.peer(this.target.uri());
		request(true);
		assertThat(nacks()).containsExactly(true, true);
		assertThat(listener.received()).isEmpty();
	}

	@Test
	void aSilentTargetStillGetsTheForwardedPingAndAPlainNack() {
		this.target.stopAnswering();
		request(true);
		assertThat(this.target.received()).hasSize(1);
		this.cluster.advance(ACK_TIMEOUT);
		assertThat(this.target.received()).hasSize(2);
		assertThat(nacks()).containsExactly(false);
	}

	@Test
	void theAnswerOfARunningTargetIsForwarded() {
		request(true);
		this.cluster.advance(ACK_TIMEOUT);
		assertThat(this.prober.received(Message.Ack.class)).hasSize(1);
		assertThat(nacks()).isEmpty();
	}

	@Test
	void aRefusalThatContradictsAnIntactLifelineIsNotReported() {
		this.cluster.openLifeline(this.target);
		this.cluster.network.refuse(this.target);
		request(true);
		this.cluster.advance(ACK_TIMEOUT);
		assertThat(nacks()).containsExactly(false);
	}

	@Test
	void indirectProberWithoutTheRefusalProbeIgnoresTheHint() {
		this.cluster.node.protocol()
			.setOptions(
					ScriptedCluster.OPTIONS.toBuilder().extensions(Set.of(MembershipExtension.NEGATIVE_ACKS)).build());
		request(true);
		assertThat(this.prober.received(Message.Ack.class)).hasSize(1);
	}

	private void request(boolean withHint) {
		ProbeData data = ProbeData.of(this.prober.uri(), this.target.uri(), this.cluster.network.time().micros());
		this.prober.send(this.cluster.node.uri(), new Message.Ping(this.prober.uri(),
				withHint ? data.with(ProbeData.CRASH_HINT, true) : data, List.of()));
		this.cluster.advance(MOMENT);
	}

	/**
	 * Returns for each NACK whether it reports ICMP port unreachable from the target.
	 */
	private List<Boolean> nacks() {
		return this.prober.received(Message.Nack.class).stream().map(Message.Nack::refused).toList();
	}

}
