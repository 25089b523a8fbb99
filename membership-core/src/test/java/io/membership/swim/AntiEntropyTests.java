package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Rumor;

import static io.membership.swim.Samples.alive;
import static io.membership.swim.Samples.payload;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static io.membership.swim.Samples.urisOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests anti-entropy, the periodic push-pull exchange of the member list.
 */
class AntiEntropyTests {

	private static final Duration A_MOMENT = Duration.ofMillis(2);

	private static final Duration PERIOD = Duration.ofSeconds(1);

	private final VirtualMesh mesh = new VirtualMesh(2);

	private final VirtualNode node = this.mesh.node(1, VirtualMesh.BARELY_EXTENDED);

	private final FakePeer peer = this.mesh.peer(2);

	@Nested
	class TheSchedule {

		@Test
		void unansweredRequestIsRetriedAfterTwoPeriods() {
			beginWithPeerOnly();
			Duration first = untilAsked();
			assertThat(untilAsked()).isEqualTo(PERIOD.multipliedBy(2));
			assertThat(first).isLessThan(Duration.ofSeconds(30));
		}

		@Test
		void responseWithoutUpdatesDoublesTheIntervalUpToTheAntiEntropyPeriod() {
			beginWithPeerOnly();
			untilAsked();
			assertThat(Stream.generate(this::pauseAfterAnAnswer).limit(5)).containsExactly(2L, 4L, 8L, 10L, 10L);
		}

		@Test
		void responseWithUpdatesResetsTheInterval() {
			beginCalmly();
			answer(dead(3));
			assertThat(untilAsked()).isBetween(PERIOD, PERIOD.plus(A_MOMENT));
		}

		@Test
		void incomingRequestWithUpdatesResetsTheInterval() {
			beginCalmly();
			answer();
			peer().send(node().uri(), new Message.SyncRequest(peer().uri(), List.of(dead(3)), List.of()));
			assertThat(untilAsked()).isBetween(PERIOD, PERIOD.plus(A_MOMENT));
		}

		@Test
		void knownEntryDoesNotResetTheInterval() {
			beginCalmly();
			answer(dead(3));
			untilAsked();
			answer(dead(3));
			assertThat(untilAsked()).isBetween(PERIOD.multipliedBy(2), PERIOD.multipliedBy(2).plus(A_MOMENT));
		}

		@Test
		void responseIsAcceptedFromAnySender() {
			beginCalmly();
			FakePeer somebody = mesh().peer(9);
			somebody.send(node().uri(), new Message.SyncAck(somebody.uri(), List.of(), List.of()));
			assertThat(untilAsked()).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(10).plus(A_MOMENT));
		}

		@Test
		void unsolicitedResponseDoesNotChangeTheSchedule() {
			beginCalmly();
			answer();
			mesh().advance(Duration.ofSeconds(5));
			answer();
			assertThat(untilAsked()).isLessThanOrEqualTo(Duration.ofSeconds(5).plus(A_MOMENT));
		}

		@Test
		void changedPeriodAppliesAfterTheNextResponse() {
			beginCalmly();
			node().protocol()
				.setOptions(MembershipOptions.REFERENCE.toBuilder().antiEntropyPeriod(Duration.ofSeconds(4)).build());
			answer();
			assertThat(untilAsked()).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(4).plus(A_MOMENT));
		}

		@Test
		void singleNodeSendsNoRequests() {
			node().begin();
			mesh().advance(Duration.ofMillis(59_500));
			int probesWithAcks = 2 * 60;
			assertThat(mesh().datagrams()).isEqualTo(probesWithAcks);
		}

		@Test
		void singleNodeSendsARequestToItsFirstPeerWithinAPeriod() {
			node().begin();
			mesh().advance(Duration.ofMinutes(1));
			peer().tell(node().uri(), alive(2));
			assertThat(untilAsked()).isLessThanOrEqualTo(PERIOD.plus(A_MOMENT));
		}

		@Test
		void requestsGoOnlyToAliveMembers() {
			node().begin();
			peer().tell(node().uri(), peer().rumor(MemberStatus.DEAD, 1));
			mesh().advance(Duration.ofMinutes(10));
			assertThat(peer().received(Message.SyncRequest.class)).isEmpty();
		}

		/** Starts the node so that the peer is the only possible sync partner. */
		private void beginWithPeerOnly() {
			mesh().cut(node().uri(), node().uri());
			node().begin(peer().answering());
			node().declareSelf(MemberStatus.SUSPECT);
			mesh().until("this node considers itself dead", Duration.ofSeconds(30),
					() -> node().sees(node(), MemberStatus.DEAD));
			peer().forget();
		}

		/**
		 * Starts the node with the peer only, and runs until the interval is at its
		 * maximum and a request is pending.
		 */
		private void beginCalmly() {
			beginWithPeerOnly();
			untilAsked();
			while (pauseAfterAnAnswer() < 10) {
				assertThat(requests()).isLessThan(10);
			}
		}

		/** Returns an update about a dead member, which cannot become a sync partner. */
		private static Rumor dead(int number) {
			return rumor(uri(number), MemberStatus.DEAD, 1);
		}

		private long pauseAfterAnAnswer() {
			answer();
			return untilAsked().toSeconds();
		}

		private Duration untilAsked() {
			int before = requests();
			return mesh().until("the peer receives a request", Duration.ofMinutes(1), () -> requests() > before);
		}

		private int requests() {
			return peer().received(Message.SyncRequest.class).size();
		}

		private void answer(Rumor... news) {
			peer().send(node().uri(), new Message.SyncAck(peer().uri(), List.of(news), List.of()));
		}

	}

	@Nested
	class ARequest {

		@Test
		void containsTheWholeMemberList() {
			node().begin(peer().answering());
			node().protocol().setPayload(Map.of("k", "v"));
			Rumor dead = rumor(uri(3), MemberStatus.DEAD, 7);
			peer().tell(node().uri(), dead);
			mesh().advance(A_MOMENT);
			FakePeer.introduce(uri(3), node());
			mesh().until("the peer receives a request", Duration.ofMinutes(5),
					() -> !peer().received(Message.SyncRequest.class).isEmpty());
			assertThat(peer().last(Message.SyncRequest.class).entries()).containsExactlyInAnyOrder(
					rumor(node().uri(), MemberStatus.ALIVE, 2, payload("k", "v")), alive(2), dead);
		}

		@Test
		void carriesNoPiggybackedRumors() {
			node().begin(peer().answering());
			mesh().until("the peer receives a request", Duration.ofMinutes(5),
					() -> !peer().received(Message.SyncRequest.class).isEmpty());
			assertThat(peer().last(Message.SyncRequest.class).rumors()).isEmpty();
		}

		@Test
		void fillsExactlyOnePacket() {
			node().begin(peer().answering());
			for (int i = 10; i < 250; i++) {
				peer().tell(node().uri(), alive(i));
			}
			node().protocol().setOptions(MembershipOptions.REFERENCE.toBuilder().suspicionEnabled(false).build());
			mesh().until("the peer receives a request", Duration.ofMinutes(60),
					() -> !peer().received(Message.SyncRequest.class).isEmpty());
			int index = peer().received().indexOf(peer().last(Message.SyncRequest.class));
			int oneEntry = 14;
			assertThat(peer().sizes().get(index)).isBetween(1472 - oneEntry, 1472);
		}

	}

	@Nested
	class AnAnswer {

		@Test
		void containsMembersThatTheRequesterLacks() {
			node().begin();
			tell(alive(3), alive(4));
			assertThat(urisOf(ask(alive(1), alive(2), alive(3)))).containsExactly(uri(4));
		}

		@Test
		void containsNewerStatesThanTheRequesterHas() {
			node().begin();
			Rumor later = rumor(uri(3), MemberStatus.DEAD, 2);
			tell(later, alive(4));
			FakePeer.introduce(uri(3), node());
			assertThat(ask(alive(1), alive(3), alive(4))).containsExactly(later);
		}

		@Test
		void carriesPayloads() {
			node().begin();
			Rumor rich = rumor(uri(3), MemberStatus.DEAD, 2, payload("k", "v"));
			tell(rich);
			FakePeer.introduce(uri(3), node());
			assertThat(ask(alive(1))).containsExactly(rich);
		}

		@Test
		void omitsEntriesLearnedFromTheRequest() {
			node().begin();
			assertThat(ask(alive(1), alive(5), rumor(uri(6), MemberStatus.LEFT, 8))).isEmpty();
		}

		@Test
		void omitsEntriesThatAreNewerInTheRequest() {
			node().begin();
			tell(alive(3));
			assertThat(ask(alive(1), rumor(uri(3), MemberStatus.ALIVE, 9))).isEmpty();
		}

		@Test
		void carriesNoPiggybackedRumors() {
			node().begin();
			ask();
			assertThat(peer().last(Message.SyncAck.class).rumors()).isEmpty();
		}

		@Test
		void namesThisNodeAsSender() {
			node().begin();
			ask();
			assertThat(peer().last(Message.SyncAck.class).sender()).isEqualTo(node().uri());
		}

		@Test
		void goesToTheSenderFieldInsteadOfTheSourceAddress() {
			node().begin();
			FakePeer spokenFor = mesh().peer(9).answering();
			peer().send(node().uri(), new Message.SyncRequest(spokenFor.uri(), List.of(), List.of()));
			mesh().advance(A_MOMENT);
			assertThat(spokenFor.received(Message.SyncAck.class)).hasSize(1);
		}

		@Test
		void containsAllRecentUpdatesIfOnlyTheRequesterLacksDigests() {
			VirtualNode comparing = mesh().node(3, MembershipOptions.DEFAULTS).begin();
			List<MemberUri> joined = IntStream.range(10, 250).mapToObj(Samples::uri).toList();
			joined.forEach((uri) -> peer().tell(comparing.uri(), rumor(uri, MemberStatus.ALIVE, 1).withBootId(1)));
			peer().answering();
			assertThat(toldWithin(Duration.ofSeconds(1), comparing)).containsAll(joined);
			mesh().advance(LateNews.LIFETIME.multipliedBy(2).plusSeconds(30));
			assertThat(toldWithin(Duration.ofSeconds(1), comparing)).hasSizeLessThan(joined.size());
			peer().tell(comparing.uri(), peer().alive(100));
			assertThat(toldWithin(Duration.ofSeconds(1), comparing)).as("after the peer's restart").containsAll(joined);
		}

		private Set<MemberUri> toldWithin(Duration time, VirtualNode comparing) {
			peer().forget();
			peer().send(comparing.uri(), new Message.SyncRequest(peer().uri(), List.of(), List.of()));
			mesh().advance(time);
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
				tell(alive(i));
			}
			FakePeer spokenFor = mesh().peer(9);
			for (int i = 0; i < 10; i++) {
				peer().send(node().uri(), new Message.SyncRequest(spokenFor.uri(), List.of(), List.of()));
			}
			mesh().advance(A_MOMENT);
			assertThat(spokenFor.received()).singleElement().isInstanceOf(Message.Ping.class);
		}

		@Test
		void fillsExactlyOnePacket() {
			node().begin();
			for (int i = 10; i < 250; i++) {
				tell(alive(i));
			}
			ask();
			int oneEntry = 14;
			assertThat(peer().sizes()).last().satisfies((size) -> assertThat(size).isBetween(1472 - oneEntry, 1472));
		}

		@Test
		void isShuffledEachTime() {
			node().begin();
			for (int i = 10; i < 40; i++) {
				tell(alive(i));
			}
			assertThat(urisOf(ask())).isNotEqualTo(urisOf(ask()));
		}

		private List<Rumor> ask(Rumor... entries) {
			peer().answering();
			peer().send(node().uri(), new Message.SyncRequest(peer().uri(), List.of(entries), List.of()));
			mesh().advance(A_MOMENT);
			return peer().last(Message.SyncAck.class).entries();
		}

		private void tell(Rumor... rumors) {
			peer().tell(node().uri(), rumors);
			mesh().advance(A_MOMENT);
		}

	}

	@Nested
	class WhatIsLearned {

		@Test
		void fromARequestIsApplied() {
			node().begin();
			receive(new Message.SyncRequest(peer().uri(), List.of(rumor(uri(3), MemberStatus.DEAD, 4)), List.of()));
			assertThat(node().member(uri(3)).status()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void fromAnUnsolicitedResponseIsApplied() {
			node().begin();
			mesh().advance(Duration.ofSeconds(5));
			receive(new Message.SyncAck(peer().uri(), List.of(rumor(uri(3), MemberStatus.DEAD, 4)), List.of()));
			assertThat(node().member(uri(3)).status()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void isGossipedLikeALocalUpdate() {
			node().begin();
			receive(new Message.SyncAck(peer().uri(), List.of(rumor(uri(3), MemberStatus.DEAD, 4)), List.of()));
			FakePeer.introduce(uri(3), node());
			peer().ping(node().uri());
			mesh().advance(A_MOMENT);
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
			peer().tell(node().uri(), rumor(uri(3), MemberStatus.ALIVE, 9));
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
			mesh().advance(A_MOMENT);
			int before = mesh().datagrams();
			node().protocol().inbox().receive(new Message.SyncRequest(null, List.of(alive(3)), List.of()));
			assertThat(List.of(node().member(uri(3)) != null, mesh().datagrams() - before)).containsExactly(true, 0);
		}

		private void receive(Message message) {
			peer().send(node().uri(), message);
			mesh().advance(A_MOMENT);
		}

	}

	private VirtualMesh mesh() {
		return this.mesh;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer peer() {
		return this.peer;
	}

}
