package io.membership.swim.probe;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.swim.FakePeer;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link PingHandler} forwards the PINGs and ACKs of indirect probes (SWIM
 * §4.1).
 */
class PingHandlerTests {

	private static final Duration MOMENT = Duration.ofMillis(10);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(1);

	private final VirtualNode node = this.cluster.node(1);

	private final FakePeer source = this.cluster.peer(2);

	private final FakePeer target = this.cluster.peer(3);

	@BeforeEach
	void introduce() {
		this.node.begin(this.source.answering(), this.target.answering());
		settle();
	}

	@Test
	void pingIsForwardedToItsTarget() {
		ProbeData data = probe();
		this.source.send(this.node.uri(), new Message.Ping(this.source.uri(), data, List.of()));
		settle();
		assertThat(this.target.last(Message.Ping.class).data()).isEqualTo(data);
	}

	@Test
	void forwardedPingHasThisNodeAsSender() {
		relayPing(probe());
		assertThat(this.target.last(Message.Ping.class).sender()).isEqualTo(this.node.uri());
	}

	@Test
	void aForwardedPingCarriesThisNodesRumorsAndNoFiller() {
		this.cluster.advance(Duration.ofSeconds(30));
		this.target.clearReceived();
		relayPing(probe());
		assertThat(SwimTestData.urisOf(this.target.last(Message.Ping.class).rumors()))
			.containsExactly(this.target.uri(), this.node.uri());
	}

	@Test
	void unknownKeysAreForwardedWithTheirTypes() {
		Map<String, Object> extra = Map.of("number", 7L, "fraction", 0.5, "list", List.of("a", true));
		relayPing(this.source.data(this.source.uri(), this.target.uri(), extra));
		assertThat(SwimTestData.encoded(this.target.last(Message.Ping.class).data().extra()))
			.isEqualTo(SwimTestData.encoded(extra));
	}

	@Test
	void ackIsForwardedToTheSourceOfItsProbe() {
		ProbeData data = probe().withAnsweredAt(42);
		this.target.send(this.node.uri(), new Message.Ack(this.target.uri(), data, List.of()));
		settle();
		assertThat(this.source.last(Message.Ack.class)).extracting(Message.Ack::sender, Message.Ack::data)
			.containsExactly(this.node.uri(), data);
	}

	@Test
	void pingToANonMemberIsNotForwarded() {
		FakePeer nonMember = this.cluster.peer(9);
		relayPing(this.source.data(this.source.uri(), nonMember.uri(), Map.of()));
		assertThat(nonMember.received()).isEmpty();
	}

	@Test
	void rejectedForwardIsCounted() {
		relayPing(this.source.data(this.source.uri(), uri(9), Map.of()));
		assertThat(dropped()).containsExactly(DropReason.FORWARD_REFUSED);
	}

	@Test
	void ackToANonMemberIsNotForwarded() {
		FakePeer nonMember = this.cluster.peer(9);
		relayAck(this.target.data(nonMember.uri(), this.target.uri(), Map.of()));
		assertThat(nonMember.received()).isEmpty();
	}

	@Test
	void pingWhoseRumorsIntroduceTheTargetIsForwarded() {
		FakePeer introduced = this.cluster.peer(9);
		this.source.send(this.node.uri(), new Message.Ping(this.source.uri(),
				this.source.data(this.source.uri(), introduced.uri(), Map.of()), List.of(alive(9))));
		settle();
		assertThat(introduced.received(Message.Ping.class)).hasSize(1);
	}

	@Test
	void pingFromThisNodeIsNotForwarded() {
		this.target.clearReceived();
		this.source.send(this.node.uri(), new Message.Ping(this.node.uri(), probe(), List.of()));
		settle();
		assertThat(this.target.received(Message.Ping.class)).isEmpty();
	}

	@Test
	void ackFromThisNodeIsNotForwarded() {
		this.source.clearReceived();
		this.target.send(this.node.uri(), new Message.Ack(this.node.uri(), probe(), List.of()));
		settle();
		assertThat(this.source.received(Message.Ack.class)).isEmpty();
	}

	@Test
	void aLoopIsCounted() {
		this.source.send(this.node.uri(), new Message.Ping(this.node.uri(), probe(), List.of()));
		settle();
		assertThat(dropped()).containsExactly(DropReason.LOOP);
	}

	@Test
	void forgedAckDoesNotLoop() {
		MemberUri alias = uri(9);
		this.cluster.alias(alias, this.node);
		VirtualNode other = this.cluster.node(4).begin(this.node);
		other.protocol().addMember(alias);
		this.node.protocol().addMember(alias);
		this.cluster.advance(Duration.ofMillis(1500));
		int before = this.cluster.packetCount();
		ProbeData forged = this.source.data(alias, alias, Map.of());
		this.source.send(other.uri(), new Message.Ack(this.source.uri(), forged, List.of()));
		settle();
		int forgedOnceAndForwardedTwice = 3;
		assertThat(this.cluster.packetCount() - before).isEqualTo(forgedOnceAndForwardedTwice);
	}

	@Test
	void broadcastOfANonMemberIsReturnedToIt() {
		FakePeer newcomer = this.cluster.peer(9);
		ProbeData broadcast = newcomer.data(newcomer.uri(), newcomer.uri(), Map.of());
		newcomer.send(this.node.uri(), new Message.Ping(newcomer.uri(), broadcast, List.of()));
		settle();
		assertThat(newcomer.last(Message.Ping.class)).extracting(Message.Ping::sender, Message.Ping::data)
			.containsExactly(this.node.uri(), broadcast);
	}

	@Test
	void forwardingIsLimitedTo64PingsPerSourceAndPeriod() {
		this.target.clearReceived();
		relayPings(100);
		assertThat(this.target.received(Message.Ping.class)).hasSize(64);
	}

	@Test
	void rateLimitedPingsAreCounted() {
		relayPings(100);
		assertThat(dropped()).hasSize(36).containsOnly(DropReason.FORWARD_LIMITED);
	}

	@Test
	void rateLimitDoesNotAffectOtherSources() {
		relayPings(100);
		FakePeer other = this.cluster.peer(5);
		this.target.clearReceived();
		other.send(this.node.uri(), new Message.Ping(other.uri(), probe(), List.of()));
		settle();
		assertThat(this.target.received(Message.Ping.class)).hasSize(1);
	}

	@Test
	void rateLimitResetsEachPeriod() {
		relayPings(100);
		this.cluster.advance(Duration.ofSeconds(1));
		this.target.clearReceived();
		relayPing(probe());
		assertThat(this.target.received(Message.Ping.class)).hasSize(1);
	}

	@Test
	void oversizedPacketIsNotSent() {
		Map<String, Object> extra = Map.of("extra", "x".repeat(1390));
		this.target.clearReceived();
		relayPing(this.source.data(this.source.uri(), this.target.uri(), extra));
		assertThat(this.target.sizes()).allMatch((size) -> size <= 1472);
	}

	@Test
	void pingToAMemberIsForwardedForAnySender() {
		FakePeer nonMember = this.cluster.peer(9);
		nonMember.send(this.node.uri(), new Message.Ping(nonMember.uri(), probe(), List.of()));
		settle();
		assertThat(this.target.received(Message.Ping.class)).isNotEmpty();
	}

	@Test
	void directPingFromANonMemberIsAnswered() {
		this.node.protocol().removeMember(this.source.uri());
		this.source.clearReceived();
		this.source.ping(this.node.uri());
		settle();
		assertThat(this.source.received(Message.Ack.class)).hasSize(1);
	}

	private void relayPings(int count) {
		for (int i = 0; i < count; i++) {
			this.source.send(this.node.uri(), new Message.Ping(this.source.uri(), probe(), List.of()));
		}
		settle();
	}

	private void relayPing(ProbeData data) {
		this.source.send(this.node.uri(), new Message.Ping(this.source.uri(), data, List.of()));
		settle();
	}

	private void relayAck(ProbeData data) {
		this.target.send(this.node.uri(), new Message.Ack(this.target.uri(), data, List.of()));
		settle();
	}

	private ProbeData probe() {
		return this.source.data(this.source.uri(), this.target.uri(), Map.of());
	}

	private List<DropReason> dropped() {
		return this.node.environment().counts().dropped();
	}

	private void settle() {
		this.cluster.advance(MOMENT);
	}

}
