package io.membership.swim;

import java.time.Duration;
import java.util.List;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when an ACK proves that a member really receives packets at its address. The ACK
 * counts as proof only if no other member could have seen the probe and forged the
 * answer.
 */
class AddressValidationByAckTests {

	private static final Duration MOMENT = Duration.ofMillis(1);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(40);

	private final VirtualNode node = this.cluster.node(1, VirtualSwimCluster.MINIMAL_EXTENSIONS);

	private final FakePeer target = this.cluster.peer(2);

	private final FakePeer prober = this.cluster.peer(3).answering();

	@BeforeEach
	void learnOfTheTargetByGossip() {
		this.node.begin(this.prober);
		this.cluster.advance(Duration.ofSeconds(5));
		this.prober.gossip(this.node.uri(), this.target.alive(1));
		this.cluster.advance(MOMENT);
	}

	@Test
	void directAckValidatesTheAddress() {
		acknowledge(this.target, this.target.uri(), awaitPingAt(this.target));
		assertThat(isValid()).as("%s", this.cluster).isTrue();
		assertThat(this.node.environment().confirmedAddresses()).contains(this.target.uri());
	}

	@Test
	void ackValidatesNoAddressOnceIndirectProbersKnowTheProbe() {
		acknowledge(this.prober, this.target.uri(), awaitPingAt(this.prober));
		assertThat(this.node.environment().confirmedAddresses()).as("the ACK was accepted").contains(this.target.uri());
		assertThat(isValid()).as("%s", this.cluster).isFalse();
	}

	@Test
	void relayedAckValidatesNoAddressAndRecordsTheRelay() {
		acknowledge(this.prober, this.prober.uri(), awaitPingAt(this.prober));
		assertThat(isValid()).as("%s", this.cluster).isFalse();
		assertThat(this.node.parts().table().flags(this.target.uri()).via()).isEqualTo(this.prober.uri());
	}

	@Test
	void directAckFromAnotherMemberMarksTheAddressAsUnreliable() {
		ProbeData probe = awaitPingAt(this.target);
		this.node.environment().recheckedAddresses().clear();
		acknowledge(this.prober, this.prober.uri(), probe);
		assertThat(isValid()).as("%s", this.cluster).isFalse();
		assertThat(this.node.environment().recheckedAddresses()).contains(this.target.uri());
	}

	@Test
	void ackValidatesNoAddressIfThePingWasSentThroughAnotherMember() {
		this.node.protocol().call(this.target.uri(), this.prober.uri(), () -> {
		});
		acknowledge(this.prober, this.target.uri(), awaitPingAt(this.prober));
		assertThat(this.node.environment().confirmedAddresses()).as("the ACK was accepted").contains(this.target.uri());
		assertThat(isValid()).as("%s", this.cluster).isFalse();
	}

	/** Returns the data of the first probe of the target that reaches a peer. */
	private ProbeData awaitPingAt(FakePeer peer) {
		this.cluster.until("the target is probed", MembershipOptions.DEFAULTS.protocolPeriod().multipliedBy(5),
				() -> !probesAt(peer).isEmpty());
		return probesAt(peer).get(0);
	}

	private List<ProbeData> probesAt(FakePeer peer) {
		return peer.received(Message.Ping.class)
			.stream()
			.map(Message.Ping::data)
			.filter((data) -> this.target.uri().equals(data.target()))
			.toList();
	}

	private void acknowledge(FakePeer from, MemberUri claimedSender, ProbeData probe) {
		from.send(this.node.uri(),
				new Message.Ack(claimedSender, probe.withAnsweredAt(this.cluster.time().micros()), List.of()));
		this.cluster.advance(MOMENT);
	}

	private boolean isValid() {
		return this.node.parts().limiter().isValidated(this.target.uri());
	}

}
