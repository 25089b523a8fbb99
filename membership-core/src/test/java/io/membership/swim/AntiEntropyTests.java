package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.swim.sync.RecentlyChangedMembers;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static io.membership.swim.SwimTestData.urisOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests anti-entropy, the periodic push-pull exchange of the member list.
 */
class AntiEntropyTests {

	private static final Duration MOMENT = Duration.ofMillis(2);

	private static final Duration PERIOD = Duration.ofSeconds(1);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(2);

	private final VirtualNode node = this.cluster.node(1, VirtualSwimCluster.MINIMAL_EXTENSIONS);

	private final FakePeer peer = this.cluster.peer(2);

	@Nested
	class Schedule {

		@Test
		void unansweredRequestIsRetriedAfterTwoPeriods() {
			beginWithPeerOnly();
			Duration first = untilNextRequest();
			assertThat(untilNextRequest()).isEqualTo(PERIOD.multipliedBy(2));
			assertThat(first).isLessThan(Duration.ofSeconds(30));
		}

		@Test
		void responseWithoutUpdatesDoublesTheIntervalUpToTheAntiEntropyPeriod() {
			beginWithPeerOnly();
			untilNextRequest();
			assertThat(Stream.generate(this::intervalAfterResponse).limit(5)).containsExactly(2L, 4L, 8L, 10L, 10L);
		}

		@Test
		void responseWithUpdatesResetsTheInterval() {
			beginAtMaxInterval();
			answer(dead(3));
			assertThat(untilNextRequest()).isBetween(PERIOD, PERIOD.plus(MOMENT));
		}

		@Test
		void incomingRequestWithUpdatesResetsTheInterval() {
			beginAtMaxInterval();
			answer();
			peer().send(node().uri(), new Message.SyncRequest(peer().uri(), List.of(dead(3)), List.of()));
			assertThat(untilNextRequest()).isBetween(PERIOD, PERIOD.plus(MOMENT));
		}

		@Test
		void knownEntryDoesNotResetTheInterval() {
			beginAtMaxInterval();
			answer(dead(3));
			untilNextRequest();
			answer(dead(3));
			assertThat(untilNextRequest()).isBetween(PERIOD.multipliedBy(2), PERIOD.multipliedBy(2).plus(MOMENT));
		}

		@Test
		void responseIsAcceptedFromAnySender() {
			beginAtMaxInterval();
			FakePeer nonMember = cluster().peer(9);
			nonMember.send(node().uri(), new Message.SyncAck(nonMember.uri(), List.of(), List.of()));
			assertThat(untilNextRequest()).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(10).plus(MOMENT));
		}

		@Test
		void unsolicitedResponseDoesNotChangeTheSchedule() {
			beginAtMaxInterval();
			answer();
			cluster().advance(Duration.ofSeconds(5));
			answer();
			assertThat(untilNextRequest()).isLessThanOrEqualTo(Duration.ofSeconds(5).plus(MOMENT));
		}

		@Test
		void changedPeriodAppliesAfterTheNextResponse() {
			beginAtMaxInterval();
			node().protocol()
				.setOptions(MembershipOptions.REFERENCE.toBuilder().antiEntropyPeriod(Duration.ofSeconds(4)).build());
			answer();
			assertThat(untilNextRequest()).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(4).plus(MOMENT));
		}

		@Test
		void singleNodeSendsNoRequests() {
			node().begin();
			cluster().advance(Duration.ofMillis(59_500));
			int probesWithAcks = 2 * 60;
			assertThat(cluster().packetCount()).isEqualTo(probesWithAcks);
		}

		@Test
		void singleNodeSendsARequestToItsFirstPeerWithinAPeriod() {
			node().begin();
			cluster().advance(Duration.ofMinutes(1));
			peer().gossip(node().uri(), alive(2));
			assertThat(untilNextRequest()).isLessThanOrEqualTo(PERIOD.plus(MOMENT));
		}

		@Test
		void requestsGoOnlyToAliveMembers() {
			node().begin();
			peer().gossip(node().uri(), peer().rumor(MemberStatus.DEAD, 1));
			cluster().advance(Duration.ofMinutes(10));
			assertThat(peer().received(Message.SyncRequest.class)).isEmpty();
		}

		/** Starts the node so that the peer is the only possible sync partner. */
		private void beginWithPeerOnly() {
			cluster().cut(node().uri(), node().uri());
			node().begin(peer().answering());
			node().declareSelf(MemberStatus.SUSPECT);
			cluster().until("this node considers itself dead", Duration.ofSeconds(30),
					() -> node().sees(node(), MemberStatus.DEAD));
			peer().clearReceived();
		}

		/**
		 * Starts the node with the peer as its only member. Then advances time until the
		 * sync interval has backed off to its maximum and a sync request is pending.
		 */
		private void beginAtMaxInterval() {
			beginWithPeerOnly();
			untilNextRequest();
			while (intervalAfterResponse() < 10) {
				assertThat(requests()).isLessThan(10);
			}
		}

		/** Returns an update about a dead member, which cannot become a sync partner. */
		private static Rumor dead(int number) {
			return rumor(uri(number), MemberStatus.DEAD, 1);
		}

		private long intervalAfterResponse() {
			answer();
			return untilNextRequest().toSeconds();
		}

		private Duration untilNextRequest() {
			int before = requests();
			return cluster().until("the peer receives a request", Duration.ofMinutes(1), () -> requests() > before);
		}

		private int requests() {
			return peer().received(Message.SyncRequest.class).size();
		}

		private void answer(Rumor... updates) {
			peer().send(node().uri(), new Message.SyncAck(peer().uri(), List.of(updates), List.of()));
		}

	}

	@Nested
	class Request {

		@Test
		void containsTheWholeMemberList() {
			node().begin(peer().answering());
			node().protocol().setPayload(Map.of("k", "v"));
			Rumor dead = rumor(uri(3), MemberStatus.DEAD, 7);
			peer().gossip(node().uri(), dead);
			cluster().advance(MOMENT);
			FakePeer.introduce(uri(3), node());
			cluster().until("the peer receives a request", Duration.ofMinutes(5),
					() -> !peer().received(Message.SyncRequest.class).isEmpty());
			assertThat(peer().last(Message.SyncRequest.class).entries()).containsExactlyInAnyOrder(
					rumor(node().uri(), MemberStatus.ALIVE, 2, payload("k", "v")), alive(2), dead);
		}

		@Test
		void carriesNoPiggybackedRumors() {
			node().begin(peer().answering());
			cluster().until("the peer receives a request", Duration.ofMinutes(5),
					() -> !peer().received(Message.SyncRequest.class).isEmpty());
			assertThat(peer().last(Message.SyncRequest.class).rumors()).isEmpty();
		}

		@Test
		void fillsExactlyOnePacket() {
			node().begin(peer().answering());
			for (int i = 10; i < 250; i++) {
				peer().gossip(node().uri(), alive(i));
			}
			node().protocol().setOptions(MembershipOptions.REFERENCE.toBuilder().suspicionEnabled(false).build());
			cluster().until("the peer receives a request", Duration.ofMinutes(60),
					() -> !peer().received(Message.SyncRequest.class).isEmpty());
			int index = peer().received().indexOf(peer().last(Message.SyncRequest.class));
			int oneEntry = 14;
			assertThat(peer().sizes().get(index)).isBetween(1472 - oneEntry, 1472);
		}

	}

	@Nested
	class Response {

		@Test
		void containsMembersThatTheRequesterLacks() {
			node().begin();
			gossip(alive(3), alive(4));
			assertThat(urisOf(request(alive(1), alive(2), alive(3)))).containsExactly(uri(4));
		}

		@Test
		void containsNewerStatesThanTheRequesterHas() {
			node().begin();
			Rumor later = rumor(uri(3), MemberStatus.DEAD, 2);
			gossip(later, alive(4));
			FakePeer.introduce(uri(3), node());
			assertThat(request(alive(1), alive(3), alive(4))).containsExactly(later);
		}

		@Test
		void carriesPayloads() {
			node().begin();
			Rumor withPayload = rumor(uri(3), MemberStatus.DEAD, 2, payload("k", "v"));
			gossip(withPayload);
			FakePeer.introduce(uri(3), node());
			assertThat(request(alive(1))).containsExactly(withPayload);
		}

		@Test
		void omitsEntriesLearnedFromTheRequest() {
			node().begin();
			assertThat(request(alive(1), alive(5), rumor(uri(6), MemberStatus.LEFT, 8))).isEmpty();
		}

		@Test
		void omitsEntriesThatAreNewerInTheRequest() {
			node().begin();
			gossip(alive(3));
			assertThat(request(alive(1), rumor(uri(3), MemberStatus.ALIVE, 9))).isEmpty();
		}

		@Test
		void carriesNoPiggybackedRumors() {
			node().begin();
			request();
			assertThat(peer().last(Message.SyncAck.class).rumors()).isEmpty();
		}

		@Test
		void namesThisNodeAsSender() {
			node().begin();
			request();
			assertThat(peer().last(Message.SyncAck.class).sender()).isEqualTo(node().uri());
		}

		@Test
		void goesToTheSenderFieldInsteadOfTheSourceAddress() {
			node().begin();
			FakePeer claimedSender = cluster().peer(9).answering();
			peer().send(node().uri(), new Message.SyncRequest(claimedSender.uri(), List.of(), List.of()));
			cluster().advance(MOMENT);
			assertThat(claimedSender.received(Message.SyncAck.class)).hasSize(1);
		}

		@Test
		void containsAllRecentUpdatesIfOnlyTheRequesterLacksDigests() {
			VirtualNode comparing = cluster().node(3, MembershipOptions.DEFAULTS).begin();
			List<MemberUri> joined = IntStream.range(10, 250).mapToObj(SwimTestData::uri).toList();
			joined.forEach((uri) -> peer().gossip(comparing.uri(), rumor(uri, MemberStatus.ALIVE, 1).withBootId(1)));
			peer().answering();
			assertThat(entriesSentWithin(Duration.ofSeconds(1), comparing)).containsAll(joined);
			cluster().advance(RecentlyChangedMembers.LIFETIME.multipliedBy(2).plusSeconds(30));
			assertThat(entriesSentWithin(Duration.ofSeconds(1), comparing)).hasSizeLessThan(joined.size());
			peer().gossip(comparing.uri(), peer().alive(100));
			assertThat(entriesSentWithin(Duration.ofSeconds(1), comparing)).as("after the peer's restart")
				.containsAll(joined);
		}

		private Set<MemberUri> entriesSentWithin(Duration time, VirtualNode comparing) {
			peer().clearReceived();
			peer().send(comparing.uri(), new Message.SyncRequest(peer().uri(), List.of(), List.of()));
			cluster().advance(time);
			return peer().received(Message.SyncAck.class)
				.stream()
				.flatMap((answer) -> answer.entries().stream())
				.map(Rumor::uri)
				.collect(Collectors.toSet());
		}

		@Test
		void isWithheldFromAnUnvalidatedAddress() {
			node().begin().protocol().setOptions(MembershipOptions.DEFAULTS);
			for (int i = 10; i < 250; i++) {
				gossip(alive(i));
			}
			FakePeer claimedSender = cluster().peer(9);
			for (int i = 0; i < 10; i++) {
				peer().send(node().uri(), new Message.SyncRequest(claimedSender.uri(), List.of(), List.of()));
			}
			cluster().advance(MOMENT);
			assertThat(claimedSender.received()).singleElement().isInstanceOf(Message.Ping.class);
		}

		@Test
		void fillsExactlyOnePacket() {
			node().begin();
			for (int i = 10; i < 250; i++) {
				gossip(alive(i));
			}
			request();
			int oneEntry = 14;
			assertThat(peer().sizes()).last().satisfies((size) -> assertThat(size).isBetween(1472 - oneEntry, 1472));
		}

		@Test
		void isShuffledEachTime() {
			node().begin();
			for (int i = 10; i < 40; i++) {
				gossip(alive(i));
			}
			assertThat(urisOf(request())).isNotEqualTo(urisOf(request()));
		}

		private List<Rumor> request(Rumor... entries) {
			peer().answering();
			peer().send(node().uri(), new Message.SyncRequest(peer().uri(), List.of(entries), List.of()));
			cluster().advance(MOMENT);
			return peer().last(Message.SyncAck.class).entries();
		}

		private void gossip(Rumor... rumors) {
			peer().gossip(node().uri(), rumors);
			cluster().advance(MOMENT);
		}

	}

	@Nested
	class ReceivedEntry {

		@Test
		void fromARequestIsApplied() {
			node().begin();
			receive(new Message.SyncRequest(peer().uri(), List.of(rumor(uri(3), MemberStatus.DEAD, 4)), List.of()));
			assertThat(node().member(uri(3)).status()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void fromAnUnsolicitedResponseIsApplied() {
			node().begin();
			cluster().advance(Duration.ofSeconds(5));
			receive(new Message.SyncAck(peer().uri(), List.of(rumor(uri(3), MemberStatus.DEAD, 4)), List.of()));
			assertThat(node().member(uri(3)).status()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void isGossipedLikeALocalUpdate() {
			node().begin();
			receive(new Message.SyncAck(peer().uri(), List.of(rumor(uri(3), MemberStatus.DEAD, 4)), List.of()));
			FakePeer.introduce(uri(3), node());
			peer().ping(node().uri());
			cluster().advance(MOMENT);
			assertThat(peer().last(Message.Ack.class).rumors())
				.contains(rumor(uri(3), MemberStatus.DEAD, 4).withTimeToLive(1));
		}

		@Test
		void recordsItsSenderAsEvidence() {
			node().begin();
			receive(new Message.SyncAck(peer().uri(), List.of(alive(3)), List.of()));
			assertThat(node().events()).last()
				.extracting("evidence")
				.isEqualTo(Evidence.reported(Cause.SYNC, peer().uri()));
		}

		@Test
		void isIgnoredIfOutdated() {
			node().begin();
			peer().gossip(node().uri(), rumor(uri(3), MemberStatus.ALIVE, 9));
			receive(new Message.SyncAck(peer().uri(), List.of(rumor(uri(3), MemberStatus.LEFT, 8)), List.of()));
			assertThat(node().member(uri(3)).status()).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void aboutThisNodeIsRefutedImmediately() {
			node().begin();
			receive(new Message.SyncAck(peer().uri(), List.of(rumor(node().uri(), MemberStatus.DEAD, 6)), List.of()));
			assertThat(node().myself()).extracting("status", "incarnation").containsExactly(MemberStatus.ALIVE, 7L);
		}

		@Test
		void aboutThisNodeIsRefutedInTheResponse() {
			node().begin();
			peer().answering();
			receive(new Message.SyncRequest(peer().uri(), List.of(rumor(node().uri(), MemberStatus.DEAD, 6)),
					List.of()));
			assertThat(peer().last(Message.SyncAck.class).entries()).extracting(Rumor::uri, Rumor::incarnation)
				.containsExactly(tuple(node().uri(), 7L));
		}

		@Test
		void piggybackedOnARequestIsApplied() {
			node().begin();
			receive(new Message.SyncRequest(peer().uri(), List.of(), List.of(alive(3))));
			assertThat(node().member(uri(3))).isNotNull();
		}

		@Test
		void fromARequestWithoutASenderIsAppliedWithoutAResponse() {
			node().begin();
			cluster().advance(MOMENT);
			int before = cluster().packetCount();
			node().protocol().messageReceiver().receive(new Message.SyncRequest(null, List.of(alive(3)), List.of()));
			assertThat(List.of(node().member(uri(3)) != null, cluster().packetCount() - before)).containsExactly(true,
					0);
		}

		private void receive(Message message) {
			peer().send(node().uri(), message);
			cluster().advance(MOMENT);
		}

	}

	private VirtualSwimCluster cluster() {
		return this.cluster;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer peer() {
		return this.peer;
	}

}
