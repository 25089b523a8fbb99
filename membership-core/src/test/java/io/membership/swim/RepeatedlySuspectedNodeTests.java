package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Capability;
import io.membership.message.Rumor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a node whose answers keep arriving too late stops spending its bandwidth on
 * the updates of other members, with random seed 15.
 */
class RepeatedlySuspectedNodeTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.DEFAULTS;

	private static final Duration MOMENT = Duration.ofMillis(2);

	private static final int CAPABILITIES = Capability.GOSSIP.bit() | Capability.VIEW_DIGEST.bit();

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(15);

	private final VirtualNode node = this.cluster.node(1, OPTIONS);

	private final List<FakePeer> peers = IntStream.range(2, 6)
		.mapToObj((number) -> this.cluster.peer(number).answering().answeringShortPings().announcing(CAPABILITIES))
		.toList();

	private final FakePeer sender = this.peers.get(0);

	private final Rumor update = this.peers.get(1)
		.alive(2)
		.withPayload(SwimTestData.payload("key", "value"))
		.withTimeToLive(3);

	@BeforeEach
	void begin() {
		this.node.begin(this.peers.toArray(FakePeer[]::new));
		this.sender.gossip(this.node.uri(), this.peers.stream().map((peer) -> peer.alive(1)).toArray(Rumor[]::new));
		this.peers.forEach((peer) -> this.node.parts().table().updateMeasurements(peer.uri(), CAPABILITIES));
		this.cluster.advance(Duration.ofMillis(10_100));
	}

	@Test
	void updatesOfOthersAreNeitherBroadcastNorPiggybacked() {
		refute(2, 5);
		assertThat(forwardsUpdate()).isFalse();
		assertThat(this.sender.last(Message.Ack.class).rumors()).as("the refutation")
			.anyMatch((rumor) -> rumor.uri().equals(this.node.uri())
					&& rumor.incarnation() == this.node.myself().incarnation());
	}

	@Test
	void gossipRoundsRunRarely() {
		refute(2, 9);
		this.cluster.advance(Duration.ofSeconds(1));
		this.peers.forEach(FakePeer::clearReceived);
		this.sender.gossip(this.node.uri(), this.update);
		this.cluster.until("a gossip round", Duration.ofSeconds(10),
				() -> this.peers.stream().anyMatch((peer) -> !peer.received(Message.Gossip.class).isEmpty()));
		this.cluster.advance(MOMENT);
		this.peers.forEach(FakePeer::clearReceived);
		this.cluster.advance(OPTIONS.gossipPeriod().multipliedBy(20));
		assertThat(this.node.parts().disseminator().size()).isPositive();
		assertThat(this.peers).allMatch((peer) -> peer.received(Message.Gossip.class).isEmpty());
	}

	@Test
	void updatesAreForwardedAfterASingleRefutation() {
		refute(1, 9);
		assertThat(forwardsUpdate()).isTrue();
	}

	@Test
	void updatesAreForwardedWhileTheMultiplierIsLow() {
		refute(2, 4);
		assertThat(forwardsUpdate()).isTrue();
	}

	private boolean forwardsUpdate() {
		this.sender.ping(this.node.uri(), this.update);
		this.cluster.advance(Duration.ofMillis(50));
		return this.peers.stream()
			.flatMap((peer) -> peer.received().stream())
			.flatMap((message) -> message.rumors().stream())
			.anyMatch((rumor) -> rumor.uri().equals(this.update.uri()) && rumor.incarnation() == 2);
	}

	/** Makes the node refute suspicions, and then sets its local health multiplier. */
	private void refute(int times, int multiplier) {
		for (int i = 0; i < times; i++) {
			this.sender.gossip(this.node.uri(),
					SwimTestData.rumor(this.node.uri(), MemberStatus.SUSPECT, this.node.myself().incarnation()));
			this.cluster.advance(MOMENT);
		}
		this.node.parts().health().adjust(multiplier - this.node.parts().health().multiplier());
	}

}
