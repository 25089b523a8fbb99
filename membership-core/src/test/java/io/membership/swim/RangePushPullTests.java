package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.MemberListDigest;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.state.MemberTable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static io.membership.swim.SwimTestData.urisOf;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the push-pull exchange of hash ranges between members whose member lists differ.
 */
class RangePushPullTests {

	private static final MembershipOptions WITH_DIGEST = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.VIEW_DIGEST))
		.build();

	private static final int PERIOD = 1000;

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(43);

	private final VirtualNode node = this.cluster.node(1, WITH_DIGEST);

	private final FakePeer peer = this.cluster.peer(2);

	@Nested
	class ResponseToDigests {

		@Test
		void containsTheMembersOfDifferingParts() {
			begin();
			peer().gossip(node().uri(), alive(5), rumor(uri(6), MemberStatus.DEAD, 3));
			List<Message.SyncRange> answers = ask(List.of(0L));
			assertThat(answers).singleElement().satisfies((range) -> {
				assertThat(urisOf(range.entries())).containsExactlyInAnyOrder(uri(1), uri(2), uri(5), uri(6));
				assertThat(range.complete()).isTrue();
				assertThat(range.from()).isZero();
				assertThat(range.to()).isEqualTo(-1L);
			});
		}

		@Test
		void omitsEqualParts() {
			begin();
			peer().gossip(node().uri(), alive(5), alive(6), alive(7), alive(8));
			run(1);
			List<Long> digests = new ArrayList<>(view().digests(8));
			int odd = digests.indexOf(MemberListDigest.contribution(onlyMemberOfItsPart()));
			digests.set(odd, 4711L);
			assertThat(ask(digests)).singleElement()
				.satisfies((range) -> assertThat(urisOf(range.entries())).containsExactly(onlyMemberOfItsPart().uri()));
		}

		@Test
		void isNotSentIfTheMemberListsAreEqual() {
			begin();
			assertThat(ask(view().digests(4))).isEmpty();
		}

		@Test
		void includesCapabilities() {
			begin();
			assertThat(ask(List.of(0L)).get(0).entries()).filteredOn((entry) -> entry.uri().equals(peer().uri()))
				.extracting(Rumor::extensionFields)
				.containsExactly(RumorExtensionFields.ofSelf(Capability.VIEW_DIGEST.bit(), -1));
		}

		@Test
		void isNotSentToNonMembers() {
			node().begin();
			assertThat(ask(List.of(0L))).isEmpty();
			assertThat(node().environment().counts().dropped()).containsExactly(DropReason.INCOMPLETE);
		}

		@Test
		void isPacedAndNotDuplicated() {
			begin();
			for (int i = 100; i < 500; i += 40) {
				peer().gossip(node().uri(),
						IntStream.range(i, i + 40).mapToObj(SwimTestData::alive).toArray(Rumor[]::new));
			}
			run(1);
			peer().answering().answeringShortPings().ping(node().uri());
			peer().clearReceived();
			send(List.of(0L));
			send(List.of(0L));
			run(1);
			assertThat(peer().received(Message.SyncRange.class)).hasSize(1);
			run(10);
			assertThat(peer().received(Message.SyncRange.class)).hasSize(2);
			run(PERIOD);
			assertThat(peer().received(Message.SyncRange.class)).flatMap(Message.SyncRange::entries)
				.filteredOn((entry) -> !Set.of(uri(1), uri(2)).contains(entry.uri()))
				.hasSize(400);
		}

		@Test
		void isNotSentWithoutTheExtension() {
			VirtualNode plain = cluster().node(3).begin();
			peer().gossip(plain.uri(), peer().alive(1));
			peer().send(plain.uri(), new Message.SyncDigests(peer().uri(), List.of(0L), List.of()));
			peer().send(plain.uri(), range(true, alive(8)));
			run(100);
			assertThat(peer().received(Message.SyncRange.class)).isEmpty();
			assertThat(plain.environment().counts().dropped()).containsExactly(DropReason.UNKNOWN_TYPE,
					DropReason.UNKNOWN_TYPE);
			assertThat(plain.member(uri(8))).isNull();
		}

		private Rumor onlyMemberOfItsPart() {
			List<Long> digests = view().digests(8);
			return view().within(new MemberListDigest.Range(0, MemberListDigest.MAX_HASH))
				.stream()
				.map(MemberListDigest.Entry::known)
				.filter((known) -> digests.contains(MemberListDigest.contribution(known)))
				.findFirst()
				.orElseThrow();
		}

		private List<Message.SyncRange> ask(List<Long> digests) {
			peer().answering().answeringShortPings().clearReceived();
			send(digests);
			run(5);
			return peer().received(Message.SyncRange.class);
		}

		private void send(List<Long> digests) {
			peer().send(node().uri(), new Message.SyncDigests(peer().uri(), digests, List.of()));
		}

	}

	@Nested
	class ReceivedRange {

		@Test
		void isMerged() {
			begin();
			deliver(range(false, alive(5), rumor(uri(6), MemberStatus.LEFT, 3, payload("k", "v"))));
			assertThat(node().member(uri(5)).status()).isEqualTo(MemberStatus.ALIVE);
			assertThat(node().member(uri(6)).payload()).isEqualTo(Map.of("k", "v"));
			assertThat(node().events()).last()
				.extracting("evidence")
				.isEqualTo(Evidence.reported(Cause.SYNC, peer().uri()));
		}

		@Test
		void isAnsweredWithNewerEntries() {
			beginAnExchange(alive(5), rumor(uri(6), MemberStatus.DEAD, 3), alive(7));
			deliver(range(true, self(), alive(2), alive(6), alive(7)));
			Message.SyncRange answer = peer().last(Message.SyncRange.class);
			assertThat(urisOf(answer.entries())).containsExactlyInAnyOrder(uri(5), uri(6));
			assertThat(answer.complete()).isFalse();
		}

		@Test
		void isAnsweredWithPayloadsThatItLacks() {
			cluster().peer(5).answering();
			beginAnExchange(rumor(uri(5), MemberStatus.ALIVE, 1, payload("k", "v")));
			deliver(range(true, self(), alive(2), alive(5)));
			assertThat(peer().last(Message.SyncRange.class).entries())
				.containsExactly(rumor(uri(5), MemberStatus.ALIVE, 1, payload("k", "v")));
		}

		@Test
		void isAnsweredOnlyWithinItsBounds() {
			beginAnExchange(alive(5), alive(6), alive(7), alive(8), alive(9));
			long middle = MemberListDigest.hash(uri(7));
			deliver(new Message.SyncRange(peer().uri(), 0, middle, true, List.of(), List.of()));
			assertThat(peer().last(Message.SyncRange.class).entries()).isNotEmpty()
				.allMatch((entry) -> Long.compareUnsigned(MemberListDigest.hash(entry.uri()), middle) <= 0);
		}

		@Test
		void thatIsNotCompleteIsNotAnswered() {
			beginAnExchange(alive(5));
			deliver(range(false, alive(2)));
			assertThat(peer().received(Message.SyncRange.class)).isEmpty();
		}

		@Test
		void isNotAnsweredIfUnsolicited() {
			begin();
			deliver(range(true, alive(2)));
			assertThat(peer().received(Message.SyncRange.class)).isEmpty();
		}

		@Test
		void aboutThisNodeIsRefuted() {
			beginAnExchange();
			deliver(range(true, rumor(uri(1), MemberStatus.DEAD, 4), alive(2)));
			assertThat(node().myself().incarnation()).isEqualTo(5);
			assertThat(peer().last(Message.SyncRange.class).entries()).singleElement()
				.extracting(Rumor::uri, Rumor::status, Rumor::incarnation)
				.containsExactly(uri(1), MemberStatus.ALIVE, 5L);
		}

		@Test
		void withAnotherPayloadOfThisNodeIsCorrectedOnce() {
			node().protocol();
			begin();
			node().protocol().setPayload(Map.of("k", "v"));
			deliver(range(true, rumor(uri(1), MemberStatus.ALIVE, 2)));
			assertThat(node().myself().incarnation()).isEqualTo(3);
			assertThat(node().myself().payload()).isEqualTo(Map.of("k", "v"));
			deliver(range(true, rumor(uri(1), MemberStatus.ALIVE, 3, payload("k", "w"))));
			assertThat(node().myself().incarnation()).isEqualTo(3);
			run(10_000);
			deliver(range(true, rumor(uri(1), MemberStatus.ALIVE, 3, payload("k", "w"))));
			assertThat(node().myself().incarnation()).isEqualTo(4);
		}

		@Test
		void withThePayloadOfThisNodeInAnotherEncodingIsLeftAlone() {
			begin();
			node().protocol().setPayload(Map.of("k", 3));
			deliver(range(true, rumor(uri(1), MemberStatus.ALIVE, 2, payload("k", 3.0))));
			assertThat(node().myself().incarnation()).isEqualTo(2);
		}

		private void deliver(Message message) {
			peer().clearReceived();
			peer().send(node().uri(), message);
			run(5);
		}

	}

	@Nested
	class DigestRequest {

		@Test
		void isSentImmediatelyAfterStartup() {
			begin();
			answerNextProbe(4711);
			Message.SyncDigests request = peer().last(Message.SyncDigests.class);
			assertThat(request.digests()).containsExactly(digest());
			assertThat(urisOf(request.rumors())).containsExactly(node().uri());
		}

		@Test
		void isNotSentIfTheDigestsMatch() {
			begin();
			for (int i = 0; i < 10; i++) {
				answerNextProbe(digest());
			}
			assertThat(peer().received(Message.SyncDigests.class)).isEmpty();
		}

		@Test
		void waitsForRumorsInFlight() {
			beginSettled();
			untilProbed();
			node().protocol().setPayload(Map.of("k", "v"));
			answer(4711);
			assertThat(peer().received(Message.SyncDigests.class)).isEmpty();
			answerNextProbe(4711);
			assertThat(peer().received(Message.SyncDigests.class)).hasSize(1);
		}

		@Test
		void backsOffIfItYieldsNoUpdates() {
			beginSettled();
			List<Long> times = new ArrayList<>();
			for (int i = 0; i < 100; i++) {
				answerNextProbe(4711);
				if (!peer().received(Message.SyncDigests.class).isEmpty()) {
					times.add(cluster().time().elapsed().toMillis());
					peer().send(node().uri(), range(true, peer().alive(1), self()));
					peer().clearReceived();
				}
			}
			assertThat(times).hasSizeGreaterThan(4);
			assertThat(times.get(1) - times.get(0)).isBetween(2000L, 6000L);
			assertThat(times.get(times.size() - 1) - times.get(times.size() - 2)).isGreaterThanOrEqualTo(10_000);
		}

		@Test
		void isRepeatedSoonIfItYieldedUpdates() {
			beginSettled();
			answerNextProbe(4711);
			for (int i = 0; i < 5; i++) {
				assertThat(peer().received(Message.SyncDigests.class)).hasSize(1);
				peer().send(node().uri(), range(true, peer().alive(2 + i), alive(1)));
				peer().clearReceived();
				untilProbed();
				node().protocol().setPayload(Map.of("k", i));
				answer(4711);
			}
		}

		/**
		 * In a cluster that changes continuously, the member list hashes rarely match.
		 * Without this rule, a node in such a cluster would never send a request.
		 */
		@Test
		void isSentIfNoDigestMatchesForTwoPeriods() {
			beginSettled();
			List<Duration> differing = new ArrayList<>();
			while (differing.size() < 100 && peer().received(Message.SyncDigests.class).isEmpty()) {
				untilProbed();
				node().protocol().setPayload(Map.of("k", differing.size()));
				differing.add(cluster().time().elapsed());
				answer(4711);
			}
			assertThat(peer().received(Message.SyncDigests.class)).hasSize(1);
			Duration timeout = Duration.ofMillis(2 * PERIOD);
			assertThat(differing).last()
				.satisfies((asked) -> assertThat(asked.minus(differing.get(0))).isGreaterThanOrEqualTo(timeout));
			assertThat(differing.get(differing.size() - 2).minus(differing.get(0))).isLessThan(timeout);
		}

		@Test
		void isNotSentByANodeWithAnAllowList() {
			begin();
			node().protocol().setAllowedMembers(List.of(node().uri(), peer().uri()));
			peer().answering();
			run(300_000);
			assertThat(peer().received(Message.SyncDigests.class)).isEmpty();
			assertThat(peer().received(Message.SyncRequest.class)).isNotEmpty();
		}

		@Test
		void hasAsManyDigestsAsFit() {
			begin();
			for (int i = 100; i < 3000; i += 40) {
				peer().gossip(node().uri(),
						IntStream.range(i, i + 40)
							.mapToObj((number) -> rumor(uri(number), MemberStatus.DEAD, 1))
							.toArray(Rumor[]::new));
			}
			run(1);
			node().protocol().contact(peer().uri());
			run(1);
			Message.Ping ping = peer().last(Message.Ping.class);
			ProbeData data = ping.data();
			peer().ack(node().uri(), new ProbeData(data.source(), data.target(), data.sentAt(), ProbeData.UNKNOWN,
					Map.of("x", List.of(4L), "y", List.of(4L, 4711L))));
			run(1);
			assertThat(peer().last(Message.SyncDigests.class).digests()).hasSize(128);
			assertThat(cluster().largestPacketSize()).isLessThanOrEqualTo(1472);
		}

		private void answerNextProbe(long digest) {
			untilProbed();
			answer(digest);
		}

		private void untilProbed() {
			int before = peer().received(Message.ShortPing.class).size();
			cluster().until("the peer is probed", Duration.ofSeconds(8),
					() -> peer().received(Message.ShortPing.class).size() > before);
		}

		private void answer(long digest) {
			Message.ShortPing ping = peer().last(Message.ShortPing.class);
			peer().send(node().uri(),
					new Message.ShortAck(peer().uri(), ping.sequence(), digest, cluster().time().micros(), List.of()));
			run(1);
		}

		private void beginSettled() {
			begin();
			answerNextProbe(digest());
			peer().clearReceived();
		}

	}

	@Nested
	class FullState {

		@Test
		void isNotExchangedWithMembersThatCompareDigests() {
			begin();
			run(60_000);
			assertThat(peer().received(Message.SyncRequest.class)).isEmpty();
		}

		@Test
		void isExchangedWithOthers() {
			node().begin(peer().answering());
			run(60_000);
			assertThat(peer().received(Message.SyncRequest.class)).hasSizeGreaterThan(3);
		}

	}

	@Test
	void mixedClusterConverges() {
		List<VirtualNode> nodes = new ArrayList<>();
		for (int i = 10; i < 30; i++) {
			VirtualNode each = this.cluster.node(i, (i % 2 == 0) ? WITH_DIGEST : MembershipOptions.REFERENCE).begin();
			nodes.add(each);
			each.protocol().join(List.of(uri(10), uri(11)), 0);
		}
		this.cluster.until("all know all", Duration.ofSeconds(20),
				() -> nodes.stream().allMatch((each) -> each.seesAlive(20)));
		nodes.get(3).protocol().setPayload(Map.of("k", "v"));
		nodes.get(4).protocol().setPayload(Map.of("k", "v"));
		this.cluster.until("all know the payloads", Duration.ofSeconds(20),
				() -> nodes.stream()
					.allMatch((each) -> each.member(uri(13)).payload().containsKey("k")
							&& each.member(uri(14)).payload().containsKey("k")));
		// A member without extensions refuses an introduction that overtakes the join
		for (int i = 0; i < nodes.size(); i++) {
			assertThat(nodes.get(i).environment().counts().dropped()).as("%s", nodes.get(i))
				.isSubsetOf((i % 2 == 0) ? List.of() : List.of(DropReason.FORWARD_REFUSED));
		}
	}

	private void begin() {
		this.node.begin();
		this.peer.gossip(this.node.uri(),
				this.peer.alive(1).with(RumorExtensionFields.ofSelf(Capability.VIEW_DIGEST.bit(), -1)));
		run(1);
	}

	/** Makes the node send the hashes of its member list ranges to the peer. */
	private void beginAnExchange(Rumor... known) {
		begin();
		this.peer.gossip(this.node.uri(), known);
		run(1);
		this.cluster.until("the peer is probed", Duration.ofSeconds(8),
				() -> !this.peer.received(Message.ShortPing.class).isEmpty());
		Message.ShortPing ping = this.peer.last(Message.ShortPing.class);
		this.peer.send(this.node.uri(),
				new Message.ShortAck(this.peer.uri(), ping.sequence(), 4711, this.cluster.time().micros(), List.of()));
		run(1);
		assertThat(this.peer.received(Message.SyncDigests.class)).hasSize(1);
	}

	/** Returns the node's rumor about itself. */
	private static Rumor self() {
		return rumor(uri(1), MemberStatus.ALIVE, 1, SwimTestData.EMPTY);
	}

	private Message.SyncRange range(boolean complete, Rumor... entries) {
		return new Message.SyncRange(this.peer.uri(), 0, MemberListDigest.MAX_HASH, complete, List.of(entries),
				List.of());
	}

	/**
	 * Returns the hash (digest) of the member list that the node shows to the
	 * application.
	 */
	private MemberListDigest view() {
		MemberTable table = NoOpListeners
			.fixture(VirtualEnvironment.isolated(), () -> MembershipOptions.DEFAULTS, this.node.uri())
			.table();
		this.node.environment()
			.members()
			.values()
			.forEach((member) -> table.apply(rumor(member.uri(), member.status(), member.incarnation()),
					SwimTestData.EVIDENCE));
		return table.gossipSnapshot();
	}

	private long digest() {
		return this.node.parts().capabilities().digest();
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

	private void run(int millis) {
		this.cluster.advance(Duration.ofMillis(millis));
	}

}
