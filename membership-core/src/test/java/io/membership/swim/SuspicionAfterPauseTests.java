package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a node does not gossip suspicions from before a pause.
 */
class SuspicionAfterPauseTests {

	private static final MembershipOptions PAUSE_AWARE = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.PAUSE_AWARENESS, MembershipExtension.GOSSIP))
		.build();

	private static final Duration MOMENT = Duration.ofMillis(2);

	private static final Duration PAUSE = Duration.ofSeconds(4);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(21);

	private final FakePeer suspect = this.cluster.peer(2);

	private final FakePeer other = this.cluster.peer(3).answering();

	@Test
	void suspectIsPingedImmediatelyAfterAPause() {
		assertSuspectIsPinged(PAUSE_AWARE);
	}

	/**
	 * A node that receives no packets normally blames itself and reports no suspicions.
	 * Here the node knows that it was paused, which explains the silence.
	 */
	@Test
	void suspectIsNotifiedOfTheSuspicionWithLocalHealthEnabled() {
		assertSuspectIsPinged(PAUSE_AWARE.toBuilder()
			.extensions(Set.of(MembershipExtension.PAUSE_AWARENESS, MembershipExtension.GOSSIP,
					MembershipExtension.LOCAL_HEALTH))
			.build());
	}

	private void assertSuspectIsPinged(MembershipOptions options) {
		suspectingNode(options);
		this.suspect.clearReceived();
		this.cluster.time().freeze(PAUSE);
		this.cluster.advance(MOMENT);
		assertThat(this.suspect.received(Message.Ping.class)).isNotEmpty()
			.allMatch((ping) -> ping.rumors().get(0).status() == MemberStatus.SUSPECT);
	}

	@Test
	void staleSuspicionIsNotGossiped() {
		suspectingNode(PAUSE_AWARE);
		this.other.clearReceived();
		this.cluster.time().freeze(PAUSE);
		this.cluster.advance(MOMENT);
		assertThat(gossipedSuspicions()).isEmpty();
	}

	@Test
	void staleSuspicionIsGossipedWithoutTheExtension() {
		suspectingNode(PAUSE_AWARE.toBuilder().extensions(Set.of(MembershipExtension.GOSSIP)).build());
		this.other.clearReceived();
		this.cluster.time().freeze(PAUSE);
		this.cluster.advance(MOMENT);
		assertThat(gossipedSuspicions()).isNotEmpty();
	}

	@Test
	void aShortPauseChangesNothing() {
		suspectingNode(PAUSE_AWARE);
		this.other.clearReceived();
		this.cluster.time().freeze(Duration.ofMillis(1500));
		this.cluster.advance(MOMENT);
		assertThat(gossipedSuspicions()).isNotEmpty();
	}

	@Test
	void incomingPacketTriggersPauseDetection() {
		VirtualNode node = suspectingNode(PAUSE_AWARE);
		this.suspect.clearReceived();
		this.other.clearReceived();
		this.cluster.time().freeze(PAUSE);
		this.other.ping(node.uri());
		this.cluster.advance(MOMENT);
		assertThat(this.suspect.received(Message.Ping.class)).isNotEmpty();
		assertThat(gossipedSuspicions()).isEmpty();
	}

	/** Returns a node that has just begun to suspect a peer. */
	private VirtualNode suspectingNode(MembershipOptions options) {
		VirtualNode node = this.cluster.node(1, options).begin(this.suspect, this.other);
		this.suspect.introduceTo(node);
		this.cluster.until("suspect", Duration.ofSeconds(10), () -> node.sees(this.suspect, MemberStatus.SUSPECT));
		this.cluster.advance(MOMENT);
		return node;
	}

	/**
	 * Returns only gossiped suspicions. Filler rumors, which have no time to live, are
	 * ignored.
	 */
	private List<Rumor> gossipedSuspicions() {
		return this.other.received()
			.stream()
			.flatMap((message) -> message.rumors().stream())
			.filter((rumor) -> rumor.status() == MemberStatus.SUSPECT && rumor.timeToLive() > 0)
			.toList();
	}

}
