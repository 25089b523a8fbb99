package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.ViewDifference;
import io.membership.message.MemberListDigest;
import io.membership.message.Message;
import io.membership.message.Message.Capability;
import io.membership.message.Rumor;
import io.membership.swim.state.MassJoinDetector;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static io.membership.swim.SwimTestData.urisOf;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the behavior of one node during a {@linkplain MassJoinDetector mass join}.
 */
class MassJoinTests {

	private static final int CAPABILITIES = Capability.VIEW_DIGEST.bit() | Capability.GOSSIP.bit();

	private final ScriptedCluster cluster = new ScriptedCluster();

	private final ProtocolWiring parts = this.cluster.parts;

	private final FakePeer peer = this.cluster.add(uri(2)).announcing(CAPABILITIES);

	private int lastNumber = 10;

	@BeforeEach
	void makeTheThreadBusy() {
		this.parts.table().updateMeasurements(this.peer.uri(), CAPABILITIES);
		this.parts.limiter().markValidated(this.peer.uri());
		this.parts.table().massJoin().onLag(Duration.ofMillis(100));
	}

	@Test
	void joinsAreNotGossipedButOtherUpdatesAre() {
		join(50);
		receive(rumor(uri(11), MemberStatus.ALIVE, 2, payload("changed", "before")));
		join(200);
		receive(rumor(uri(12), MemberStatus.ALIVE, 2, payload("changed", "during")));
		receive(rumor(uri(13), MemberStatus.LEFT, 1));
		this.peer.ping(this.cluster.node.uri());
		this.cluster.advance(ScriptedCluster.MOMENT);
		assertThat(urisOf(this.peer.last(Message.Ack.class).rumors())).containsExactlyInAnyOrder(uri(1), uri(2),
				uri(11), uri(12), uri(13));
		assertThat(this.parts.disseminator().queuedRumorAbout(uri(1))).as("the join of the node itself").isNull();
	}

	@Test
	void joinsAreGossipedAgainAfterAMatchingDigest() {
		join(200);
		assertThat(this.parts.disseminator().queuedRumorAbout(uri(this.lastNumber))).isNull();
		this.parts.antiEntropy().syncIfDifferent(this.peer.uri(), this.parts.table().digest());
		join(1);
		assertThat(this.parts.disseminator().queuedRumorAbout(uri(this.lastNumber))).isNotNull();
	}

	@Test
	void responseContainsOnlyTheMissingMembers() {
		join(200);
		List<Long> digests = this.parts.table().gossipSnapshot().digests(64);
		List<MemberUri> missing = join(20);
		this.peer.send(this.cluster.node.uri(), new Message.SyncDigests(this.peer.uri(), digests, List.of()));
		this.cluster.advance(Duration.ofMillis(500));
		assertThat(this.peer.received(Message.SyncRange.class)).singleElement().satisfies((range) -> {
			assertThat(urisOf(range.entries())).containsExactlyInAnyOrderElementsOf(missing);
			assertThat(range.complete()).isFalse();
		});
	}

	@Test
	void peerIsToldThatAMemberItTookForMissingHasLeft() {
		receive(rumor(uri(9), MemberStatus.LEFT, 1));
		this.parts.antiEntropy().syncIfDifferent(this.peer.uri(), 0);
		sendRange(this.peer, false, alive(8), alive(9));
		this.cluster.advance(ScriptedCluster.MOMENT);
		assertThat(this.peer.last(Message.SyncRange.class).entries())
			.containsExactly(rumor(uri(9), MemberStatus.LEFT, 1).withTimeToLive(0));
	}

	@Test
	void lifelineToADepartedMemberIsReplacedWithoutWaiting() {
		this.cluster.openLifeline(this.cluster.add(uri(3)));
		offerLifeline();
		join(200);
		receive(rumor(uri(3), MemberStatus.LEFT, 2));
		this.cluster.advance(Duration.ofSeconds(1));
		assertThat(this.cluster.wantsLifeline(this.peer)).isTrue();
	}

	@Test
	void nodeKeepsAskingTheSeedUntilTheSeedLacksAState() {
		FakePeer seed = this.cluster.add(uri(3)).announcing(CAPABILITIES);
		this.parts.table().updateMeasurements(seed.uri(), CAPABILITIES);
		this.parts.limiter().markValidated(seed.uri());
		this.cluster.node.protocol().join(List.of(seed.uri()), 0);
		this.parts.antiEntropy().syncIfDifferent(this.peer.uri(), this.parts.table().digest());
		join(250);
		this.parts.antiEntropy().syncIfDifferent(this.peer.uri(), 0);
		exchangeAfterThreePeriods();
		sendRange(seed, false, alive(8));
		exchangeAfterThreePeriods();
		assertThat(seed.received(Message.SyncDigests.class)).hasSize(2);
		assertThat(this.peer.received(Message.SyncDigests.class)).isEmpty();
		sendRange(seed, true, alive(9));
		exchangeAfterThreePeriods();
		assertThat(this.peer.received(Message.SyncDigests.class)).hasSize(1);
	}

	@Test
	void lagAfterAGossipRoundStartsAMassJoin() {
		this.parts.table().massJoin().onLag(Duration.ZERO);
		join(200);
		this.parts.disseminator().start();
		this.parts.clock().runAfter(Duration.ZERO, () -> this.cluster.network.time().freeze(Duration.ofMillis(10)));
		assertThat(this.parts.table().massJoin().isActive()).isFalse();
		this.cluster.advance(Duration.ofMillis(20));
		assertThat(this.parts.table().massJoin().isActive()).isTrue();
	}

	@Test
	void noExchangeStartsWithAPeerThatIsBeingServed() {
		join(200);
		this.parts.antiEntropy().receive(new Message.SyncDigests(this.peer.uri(), List.of(0L), List.of()));
		this.parts.antiEntropy().syncIfDifferent(this.peer.uri(), 0);
		this.cluster.advance(Duration.ofMillis(500));
		assertThat(this.peer.received(Message.SyncDigests.class)).isEmpty();
		this.parts.antiEntropy().syncIfDifferent(this.peer.uri(), 0);
		this.cluster.advance(ScriptedCluster.MOMENT);
		assertThat(this.peer.received(Message.SyncDigests.class)).hasSize(1);
	}

	@Test
	void comparisonReportsOnlyTheEntriesOfAnIncompleteRange() {
		List<ViewDifference> differences = new ArrayList<>();
		this.cluster.node.protocol().compareWith(this.peer.uri(), (result) -> result.ifPresent(differences::addAll));
		sendRange(this.peer, false, alive(9));
		this.cluster.advance(Duration.ofSeconds(1));
		assertThat(differences).map(ViewDifference::uri).containsExactly(uri(9));
	}

	@Test
	void newLifelinesWaitForTheEnd() {
		offerLifeline();
		join(200);
		this.cluster.advance(Duration.ofSeconds(5));
		assertThat(this.cluster.wantsLifeline(this.peer)).isFalse();
		this.parts.table().massJoin().onMatchingDigest();
		this.cluster.advance(Duration.ofSeconds(1));
		assertThat(this.cluster.wantsLifeline(this.peer)).isTrue();
	}

	@Test
	void newLifelinesWaitAtMostHalfAMinute() {
		offerLifeline();
		join(200);
		for (int second = 0; second <= 30; second++) {
			join(10);
			this.cluster.advance(Duration.ofSeconds(1));
		}
		assertThat(this.parts.table().massJoin().isActive()).isTrue();
		assertThat(this.cluster.wantsLifeline(this.peer)).isTrue();
	}

	private void exchangeAfterThreePeriods() {
		this.cluster.advance(Duration.ofSeconds(3));
		this.parts.antiEntropy().syncIfDifferent(this.peer.uri(), 0);
		this.cluster.advance(ScriptedCluster.MOMENT);
	}

	private void sendRange(FakePeer sender, boolean complete, Rumor... entries) {
		sender.send(this.cluster.node.uri(), new Message.SyncRange(sender.uri(), 0, MemberListDigest.MAX_HASH, complete,
				List.of(entries), List.of()));
	}

	private void offerLifeline() {
		this.parts.lifelines().applyOptions();
		this.parts.table().updateMeasurements(this.peer.uri(), CAPABILITIES | Capability.LIFELINES.bit());
	}

	private List<MemberUri> join(int members) {
		List<Rumor> joins = IntStream.range(0, members).mapToObj((member) -> alive(++this.lastNumber)).toList();
		joins.forEach(this::receive);
		return urisOf(joins);
	}

	private void receive(Rumor rumor) {
		this.parts.receiver().receive(new Message.Gossip(this.peer.uri(), List.of(rumor.withTimeToLive(1))));
	}

}
