package io.membership.swim;

import java.time.Duration;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.gossip.RumorDisseminator;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@code RumorBroadcaster.offerUnverified}, with random seed 40.
 */
class UnverifiedDeathBroadcastTests {

	private static final Duration ROUND = Duration.ofMillis(50);

	private final ScriptedCluster cluster = new ScriptedCluster();

	private final RumorDisseminator dissemination = this.cluster.parts.disseminator();

	private final FakePeer target = this.cluster.add(uri(2));

	private final FakePeer recipient = this.cluster.add(uri(3));

	private final Rumor death = this.target.rumor(MemberStatus.DEAD, 1)
		.with(RumorExtensionFields.ofSuspicion(List.of(), List.of(uri(1), uri(3))));

	@Test
	void aDeathIsBroadcastOnceBeforeItIsAccepted() {
		this.dissemination.broadcastUnverified(this.death);
		this.dissemination.broadcastUnverified(this.death);
		this.cluster.advance(ROUND);
		assertThat(deathsSentTo(this.recipient)).containsExactly(this.target.uri());
		assertThat(this.cluster.node.statusOf(this.target)).isEqualTo(MemberStatus.ALIVE);
	}

	@Test
	void theSubjectIsNotARecipient() {
		this.dissemination.broadcastUnverified(this.death);
		this.cluster.advance(ROUND);
		assertThat(this.target.received()).isEmpty();
	}

	@Test
	void anAcceptedDeathIsGossipedButNotBroadcastAgain() {
		this.dissemination.broadcastUnverified(this.death);
		this.cluster.advance(ROUND);
		this.cluster.parts.gossip().applyAndGossip(this.death, EVIDENCE);
		awaitEndOfBroadcast();
		assertThat(deathsSentTo(this.recipient)).containsExactly(this.target.uri());
		assertThat(this.dissemination.matching(Rumor::isGone)).hasSize(1);
	}

	@Test
	void aDeathThatWasNotAcceptedIsNotGossiped() {
		this.dissemination.broadcastUnverified(this.death);
		awaitEndOfBroadcast();
		assertThat(this.dissemination.matching(Rumor::isGone)).isEmpty();
	}

	@Test
	void aDeathThatIsRefutedBeforeTheRoundIsNotBroadcast() {
		this.dissemination.broadcastUnverified(this.death);
		this.cluster.parts.gossip().applyAndGossip(this.target.alive(2), EVIDENCE);
		awaitEndOfBroadcast();
		assertThat(deathsSentTo(this.recipient)).isEmpty();
	}

	private void awaitEndOfBroadcast() {
		this.cluster.network.until("the end of the broadcast", Duration.ofSeconds(2),
				() -> !this.dissemination.isBroadcastingDeaths());
	}

	private static List<MemberUri> deathsSentTo(FakePeer peer) {
		return peer.received()
			.stream()
			.flatMap((message) -> message.rumors().stream())
			.filter(Rumor::isGone)
			.map(Rumor::uri)
			.toList();
	}

}
