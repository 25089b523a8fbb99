package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests when a whole node gossips the incarnation of a metadata update. */
class WithheldUpdateTests {

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(1);

	private final FakePeer peer = this.cluster.peer(2).answering().announcing(Message.Capability.GOSSIP.bit());

	private final VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS).begin(this.peer);

	@BeforeEach
	void settle() {
		this.cluster.advance(Duration.ofSeconds(10));
	}

	@Test
	void nodeThatReceivesAcksGossipsItsUpdate() {
		this.node.protocol().setPayload(Map.of("load", 1));
		assertThat(incarnationsGossipedNext()).contains(this.node.myself().incarnation());
	}

	@Test
	void updateIsGossipedAgainWhenContactReturnsAfterItsLastTransmission() {
		this.peer.stopAnswering();
		this.cluster.advance(Duration.ofMillis(1500));
		this.node.protocol().setPayload(Map.of("load", 1));
		this.cluster.advance(Duration.ofSeconds(2));
		this.peer.answering().gossip(this.node.uri(), this.peer.alive(2));
		assertThat(incarnationsGossipedNext()).contains(this.node.myself().incarnation());
	}

	private List<Long> incarnationsGossipedNext() {
		this.peer.clearReceived();
		this.cluster.advance(Duration.ofMillis(500));
		return this.peer.received(Message.Gossip.class)
			.stream()
			.flatMap((gossip) -> gossip.rumors().stream())
			.filter((rumor) -> rumor.uri().equals(this.node.uri()))
			.map(Rumor::incarnation)
			.toList();
	}

}
