package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.InvalidOptionException;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.swim.state.SendResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests one {@link SwimProtocol} instance among scripted peers.
 */
class SwimProtocolTests {

	private static final Duration MOMENT = Duration.ofMillis(2);

	private static final Duration ONE_WAY_LATENCY = Duration.ofNanos(200_000);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(6);

	private final VirtualNode node = this.cluster.node(1);

	private final FakePeer peer = this.cluster.peer(2);

	@BeforeEach
	void begin() {
		this.node.begin();
		settle();
	}

	/** Otherwise a health check just after startup could find the protocol stalled. */
	@Test
	void periodCountsFromConstructionUntilProbingStarts() {
		this.cluster.advance(Duration.ofMinutes(1));
		SwimProtocol starting = this.cluster.node(9).protocol();
		assertThat(starting.state().periodBegunNanos()).isEqualTo(this.cluster.time().nanoTime());
	}

	@Test
	void initializedNodeAnswersPingsButProbesOnlyAfterItStarts() {
		VirtualNode appearing = cluster().node(3);
		appearing.protocol().appear(1, appearing.environment().format().emptyPayload());
		appearing.protocol().addMember(peer().uri());
		peer().answering().ping(appearing.uri());
		cluster().advance(Duration.ofSeconds(5));
		assertThat(peer().received(Message.Ack.class)).hasSize(1);
		assertThat(appearing.environment().counts().probed()).isEmpty();
		appearing.protocol().begin();
		cluster().advance(MOMENT);
		assertThat(appearing.environment().counts().probed()).isNotEmpty();
	}

	@Nested
	class IncomingPing {

		@Test
		void isAnswered() {
			peer().ping(node().uri());
			settle();
			assertThat(peer().received(Message.Ack.class)).hasSize(1);
		}

		@Test
		void isAnsweredToTheSenderFieldAndNotToTheSource() {
			FakePeer claimedSender = cluster().peer(9);
			peer().send(node().uri(), new Message.Ping(claimedSender.uri(), probe(Map.of()), List.of()));
			settle();
			assertThat(claimedSender.received(Message.Ack.class)).hasSize(1);
		}

		@Test
		void isAnsweredToTheSenderFieldAndNotToTheSourceOfTheProbe() {
			FakePeer indirectProber = cluster().peer(9);
			indirectProber.send(node().uri(), new Message.Ping(indirectProber.uri(), probe(Map.of()), List.of()));
			settle();
			assertThat(peer().received()).isEmpty();
		}

		@Test
		void isAnsweredWithItsDataAndTheTime() {
			ProbeData data = probe(Map.of());
			send(new Message.Ping(peer().uri(), data, List.of()));
			long arrived = data.sentAt() + ONE_WAY_LATENCY.toNanos() / 1000;
			assertThat(peer().last(Message.Ack.class).data()).isEqualTo(data.withAnsweredAt(arrived));
		}

		@Test
		void isAnsweredWithUnknownKeysAndTheirTypes() {
			Map<String, Object> extra = Map.of("n", 7L, "f", 1.5, "b", true, "l", List.of("x", List.of()), "m",
					Map.of("k", "v"));
			send(new Message.Ping(peer().uri(), probe(extra), List.of()));
			assertThat(SwimTestData.encoded(peer().last(Message.Ack.class).data().extra()))
				.isEqualTo(SwimTestData.encoded(extra));
		}

		@Test
		void isAnsweredWithTheLocalTimeEvenIfItCarriesAnAnswerTime() {
			ProbeData data = probe(Map.of()).withAnsweredAt(7);
			send(new Message.Ping(peer().uri(), data, List.of()));
			assertThat(peer().last(Message.Ack.class).data().answeredAt()).isGreaterThan(7);
		}

		@Test
		void isAnsweredWithoutSourceAndTime() {
			ProbeData data = new ProbeData(null, node().uri(), ProbeData.UNKNOWN, ProbeData.UNKNOWN, Map.of());
			send(new Message.Ping(peer().uri(), data, List.of()));
			assertThat(peer().received(Message.Ack.class)).hasSize(1);
		}

		@Test
		void withoutTargetIsCountedAndNotAnswered() {
			ProbeData data = new ProbeData(peer().uri(), null, 7, ProbeData.UNKNOWN, Map.of());
			send(new Message.Ping(peer().uri(), data, List.of()));
			assertThat(List.of(peer().received(), dropped())).containsExactly(List.of(),
					List.of(DropReason.INCOMPLETE));
		}

		@Test
		void withoutTargetStillDeliversItsRumors() {
			ProbeData data = new ProbeData(peer().uri(), null, 7, ProbeData.UNKNOWN, Map.of());
			send(new Message.Ping(peer().uri(), data, List.of(alive(7))));
			assertThat(node().member(uri(7))).isNotNull();
		}

		@Test
		void withoutSenderIsCountedAndNotAnswered() {
			int before = cluster().packetCount();
			node().protocol().messageReceiver().receive(new Message.Ping(null, probe(Map.of()), List.of()));
			assertThat(List.of(cluster().packetCount() - before, dropped())).containsExactly(0,
					List.of(DropReason.INCOMPLETE));
		}

		@Test
		void doesNotMakeItsSenderAMember() {
			peer().ping(node().uri());
			settle();
			assertThat(node().statusOf(peer())).isNull();
		}

		@Test
		void thatIntroducesItsSenderMakesItAMember() {
			peer().ping(node().uri(), peer().alive(1));
			settle();
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isAnsweredAfterItsRumorsAreApplied() {
			peer().ping(node().uri(), peer().alive(4), rumor(node().uri(), MemberStatus.DEAD, 8));
			settle();
			assertThat(peer().last(Message.Ack.class).rumors().subList(0, 2))
				.extracting(Rumor::uri, Rumor::status, Rumor::incarnation)
				.containsExactly(tuple(peer().uri(), MemberStatus.ALIVE, 4L),
						tuple(node().uri(), MemberStatus.ALIVE, 9L));
		}

		@Test
		void withAHigherIncarnationOfThisNodeIsSuperseded() {
			peer().ping(node().uri(), rumor(node().uri(), MemberStatus.ALIVE, 8));
			settle();
			assertThat(node().myself().incarnation()).isEqualTo(9);
		}

	}

	@Nested
	class RestoredMembers {

		@Test
		void areListedAtStartupAndNotGossiped() {
			VirtualNode restored = cluster().node(7);
			restored.protocol().remember(List.of(alive(8), rumor(uri(9), MemberStatus.DEAD, 3)));
			int pending = restored.protocol().state().pendingRumors();
			restored.begin();
			assertThat(List.of(restored.environment().members().keySet(), pending))
				.containsExactly(Set.of(uri(7), uri(8), uri(9)), 0);
		}

	}

	@Nested
	class ReceivedRumors {

		@Test
		void ofAMessageOfUnknownTypeAreApplied() {
			node().protocol().messageReceiver().receive(new Message.Unknown(peer().uri(), List.of(alive(7))));
			assertThat(node().member(uri(7))).isNotNull();
		}

		@Test
		void ofAMessageOfUnknownTypeAreNotAnswered() {
			int before = cluster().packetCount();
			node().protocol().messageReceiver().receive(new Message.Unknown(peer().uri(), List.of(alive(7))));
			assertThat(List.of(cluster().packetCount() - before, dropped())).containsExactly(0,
					List.of(DropReason.UNKNOWN_TYPE));
		}

		@Test
		void ofALeaveAreAppliedForAnyMember() {
			peer().gossip(node().uri(), alive(7), rumor(uri(8), MemberStatus.DEAD, 3));
			settle();
			assertThat(node().environment().members()).containsOnlyKeys(node().uri(), uri(7), uri(8));
		}

		@Test
		void ofALeaveAreNotAnswered() {
			peer().gossip(node().uri(), alive(7));
			settle();
			assertThat(peer().received()).isEmpty();
		}

		@Test
		void ofALeaveAboutItsSenderHaveLeaveEvidence() {
			peer().gossip(node().uri(), peer().rumor(MemberStatus.LEFT, 3));
			settle();
			assertThat(node().events()).last()
				.extracting("evidence")
				.isEqualTo(Evidence.reported(Cause.LEAVE, peer().uri()));
		}

		@Test
		void ofALeaveAboutOthersHaveRumorEvidence() {
			peer().gossip(node().uri(), rumor(uri(8), MemberStatus.LEFT, 3));
			settle();
			assertThat(node().events()).last()
				.extracting("evidence")
				.isEqualTo(Evidence.reported(Cause.RUMOR, peer().uri()));
		}

		@Test
		void ofAnUnexpectedAckAreApplied() {
			peer().ack(node().uri(), ProbeData.of(node().uri(), uri(9), 3), alive(7));
			settle();
			assertThat(node().member(uri(7))).isNotNull();
		}

		@Test
		void ofAnAckWithoutSourceAreApplied() {
			ProbeData data = new ProbeData(null, node().uri(), 7, 8, Map.of());
			send(new Message.Ack(peer().uri(), data, List.of(alive(7))));
			assertThat(List.of(node().member(uri(7)) != null, dropped())).containsExactly(true,
					List.of(DropReason.INCOMPLETE));
		}

		@Test
		void ofOneMessageAreAppliedInOrder() {
			peer().gossip(node().uri(), alive(7), rumor(uri(7), MemberStatus.SUSPECT, 1),
					rumor(uri(7), MemberStatus.LEFT, 1));
			settle();
			assertThat(node().environment().counts().transitions()).endsWith(
					new VirtualEnvironment.Transition(null, MemberStatus.ALIVE),
					new VirtualEnvironment.Transition(MemberStatus.ALIVE, MemberStatus.SUSPECT),
					new VirtualEnvironment.Transition(MemberStatus.SUSPECT, MemberStatus.LEFT));
		}

		@Test
		void withANegativeInfiniteTimeToLiveAreGossipedOnce() {
			peer().ping(node().uri(), alive(7).withTimeToLive(Double.NEGATIVE_INFINITY));
			settle();
			List<Rumor> first = peer().last(Message.Ack.class).rumors();
			peer().ping(node().uri());
			settle();
			List<Rumor> second = peer().last(Message.Ack.class).rumors();
			assertThat(List.of(first, second)).containsExactly(
					List.of(self(), alive(7).withTimeToLive(Double.NEGATIVE_INFINITY)), List.of(self(), alive(7)));
		}

		@ParameterizedTest
		@EnumSource(names = "ALIVE", mode = EnumSource.Mode.EXCLUDE)
		void aboutThisNodeAreRefuted(MemberStatus status) {
			peer().gossip(node().uri(), rumor(node().uri(), status, 1));
			settle();
			assertThat(node().myself()).extracting("status", "incarnation").containsExactly(MemberStatus.ALIVE, 2L);
		}

		private Rumor self() {
			return rumor(node().uri(), MemberStatus.ALIVE, 1, SwimTestData.EMPTY);
		}

	}

	@Nested
	class UnreadablePacket {

		@Test
		void fromADeadMemberMakesItNonDecryptable() {
			peer().gossip(node().uri(), peer().rumor(MemberStatus.DEAD, 4));
			sendGarbage();
			assertThat(node().member(peer().uri())).extracting("status", "incarnation")
				.containsExactly(MemberStatus.NON_DECRYPTABLE, 4L);
		}

		@ParameterizedTest
		@EnumSource(names = "DEAD", mode = EnumSource.Mode.EXCLUDE)
		void fromAnyOtherMemberIsIgnored(MemberStatus status) {
			peer().gossip(node().uri(), peer().rumor(status, 4));
			sendGarbage();
			assertThat(node().statusOf(peer())).isEqualTo(status);
		}

		@Test
		void fromANonMemberIsIgnored() {
			sendGarbage();
			assertThat(node().statusOf(peer())).isNull();
		}

		@Test
		void isReportedAsEvidence() {
			peer().gossip(node().uri(), peer().rumor(MemberStatus.DEAD, 4));
			sendGarbage();
			assertThat(node().events()).last()
				.extracting("evidence")
				.isEqualTo(Evidence.own(Cause.UNREADABLE_DATAGRAM));
		}

		@Test
		void causesARumor() {
			peer().gossip(node().uri(), peer().rumor(MemberStatus.DEAD, 4));
			sendGarbage();
			FakePeer other = cluster().peer(3);
			other.ping(node().uri());
			settle();
			assertThat(other.last(Message.Ack.class).rumors())
				.contains(peer().rumor(MemberStatus.NON_DECRYPTABLE, 4).withTimeToLive(2));
		}

		@Test
		void doesNotEndProbing() {
			peer().gossip(node().uri(), peer().rumor(MemberStatus.DEAD, 4));
			sendGarbage();
			peer().clearReceived();
			cluster().advance(Duration.ofSeconds(6));
			assertThat(peer().last(Message.Ping.class).rumors().get(0)).extracting(Rumor::status)
				.isEqualTo(MemberStatus.NON_DECRYPTABLE);
		}

		@Test
		void statusIsClearedWhenTheMemberRefutes() {
			peer().gossip(node().uri(), peer().rumor(MemberStatus.DEAD, 4));
			sendGarbage();
			peer().gossip(node().uri(), peer().alive(5));
			settle();
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void statusIsNotClearedByAPlainAck() {
			peer().gossip(node().uri(), peer().rumor(MemberStatus.DEAD, 4));
			sendGarbage();
			peer().answering();
			cluster().advance(Duration.ofSeconds(10));
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.NON_DECRYPTABLE);
		}

		private void sendGarbage() {
			settle();
			peer().sendGarbage(node().uri());
			settle();
		}

	}

	@Nested
	class AddingAMember {

		@Test
		void makesItAliveInItsFirstIncarnation() {
			node().protocol().addMember(uri(7));
			assertThat(node().member(uri(7))).extracting("status", "incarnation")
				.containsExactly(MemberStatus.ALIVE, 1L);
		}

		@ParameterizedTest
		@EnumSource(names = "LEFT", mode = EnumSource.Mode.EXCLUDE)
		void thatIsKnownChangesNothing(MemberStatus status) {
			peer().gossip(node().uri(), peer().rumor(status, 4));
			settle();
			node().protocol().addMember(peer().uri());
			assertThat(node().member(peer().uri())).extracting("status", "incarnation").containsExactly(status, 4L);
		}

		@Test
		void thatIsThisNodeChangesNothing() {
			node().protocol().addMember(node().uri());
			assertThat(node().myself().incarnation()).isEqualTo(1);
		}

		@Test
		void isGossiped() {
			node().protocol().addMember(uri(7));
			peer().ping(node().uri());
			settle();
			assertThat(peer().last(Message.Ack.class).rumors()).contains(alive(7).withTimeToLive(1));
		}

	}

	@Nested
	class RemovingAMember {

		@Test
		void removesItFromTheMemberList() {
			node().protocol().addMember(uri(7));
			node().protocol().removeMember(uri(7));
			assertThat(node().environment().members()).containsOnlyKeys(node().uri());
		}

		@Test
		void discardsItsPendingRumor() {
			peer().gossip(node().uri(), rumor(uri(7), MemberStatus.DEAD, 1).withTimeToLive(9));
			settle();
			node().protocol().removeMember(uri(7));
			cluster().advance(Duration.ofSeconds(10));
			assertThat(node().environment().members()).containsOnlyKeys(node().uri());
		}

		@Test
		void keepsPendingRumorsAboutOtherMembers() {
			peer().gossip(node().uri(), rumor(uri(7), MemberStatus.DEAD, 1), rumor(uri(8), MemberStatus.DEAD, 1));
			settle();
			node().protocol().removeMember(uri(7));
			assertThat(node().protocol().state().pendingRumors()).isOne();
		}

		@Test
		void endsItsProbes() {
			node().protocol().addMember(peer().uri());
			node().protocol().removeMember(peer().uri());
			cluster().advance(Duration.ofSeconds(10));
			assertThat(peer().received(Message.Ping.class)).isEmpty();
		}

		@Test
		void doesNotPreventItFromComingBack() {
			node().protocol().addMember(peer().uri());
			node().protocol().removeMember(peer().uri());
			cluster().peer(3).gossip(node().uri(), peer().alive(1));
			settle();
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isIgnoredForThisNode() {
			node().protocol().removeMember(node().uri());
			assertThat(node().myself().status()).isEqualTo(MemberStatus.ALIVE);
		}

	}

	@Nested
	class AllowedMembers {

		@Test
		void areTheOnlyMembersWhoseRumorsStayPending() {
			node().protocol().setOptions(VirtualSwimCluster.MINIMAL_EXTENSIONS);
			peer().gossip(node().uri(), rumor(uri(7), MemberStatus.DEAD, 1), rumor(uri(8), MemberStatus.DEAD, 1));
			settle();
			node().protocol().setAllowedMembers(List.of(uri(8)));
			assertThat(node().protocol().state().pendingRumors()).isOne();
		}

		@Test
		void areTheOnlyMembersThatStayListedWhenDead() {
			FakePeer listed = cluster().peer(3);
			node().protocol().addMember(peer().uri());
			node().protocol().addMember(listed.uri());
			node().protocol().setAllowedMembers(List.of(listed.uri()));
			peer().gossip(node().uri(), peer().alive(1));
			cluster().advance(Duration.ofSeconds(15));
			assertThat(node().environment().members()).containsOnlyKeys(node().uri(), listed.uri());
		}

		@Test
		void doNotHideAnAliveUnlistedMember() {
			node().protocol().setAllowedMembers(List.of(uri(3)));
			VirtualNode unlisted = cluster().node(5).begin(node());
			cluster().advance(Duration.ofSeconds(5));
			assertThat(node().statusOf(unlisted)).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void doNotSilenceThisNode() {
			node().protocol().setAllowedMembers(List.of(uri(3)));
			peer().ping(node().uri());
			settle();
			assertThat(peer().received(Message.Ack.class)).hasSize(1);
		}

	}

	@Nested
	class Moving {

		private final MemberUri newUri = uri(20);

		@Test
		void addsThisNodeUnderTheNewUri() {
			node().moveTo(this.newUri);
			assertThat(node().myself()).extracting("uri", "status", "incarnation")
				.containsExactly(this.newUri, MemberStatus.ALIVE, 1L);
		}

		@Test
		void keepsThePayload() {
			node().protocol().setPayload(Map.of("k", "v"));
			node().moveTo(this.newUri);
			assertThat(node().myself().payload()).isEqualTo(Map.of("k", "v"));
		}

		@Test
		void leavesTheOldUriAMemberUntilItFails() {
			MemberUri before = node().uri();
			node().moveTo(this.newUri);
			assertThat(node().member(before).status()).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void letsTheOldUriDie() {
			MemberUri before = node().uri();
			node().moveTo(this.newUri);
			cluster().advance(Duration.ofSeconds(8));
			assertThat(node().member(before).status()).isEqualTo(MemberStatus.DEAD);
		}

		/**
		 * The node must probe its old URI first. It may be the only member that knows the
		 * old URI, and in random order up to forty other members would be probed earlier.
		 */
		@Test
		void probesTheOldUriFirst() {
			FakePeer[] others = IntStream.range(30, 70)
				.mapToObj((number) -> cluster().peer(number).answering())
				.toArray(FakePeer[]::new);
			MembershipOptions all = MembershipOptions.REFERENCE.toBuilder()
				.extensions(MembershipOptions.ALL_EXTENSIONS)
				.build();
			VirtualNode moving = cluster().node(21, all).begin(others);
			MemberUri before = moving.uri();
			moving.moveTo(this.newUri);
			cluster().advance(Duration.ofSeconds(2));
			assertThat(moving.member(before).status()).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void introducesTheNewUriWithTheNextPing() {
			node().protocol().addMember(peer().uri());
			node().moveTo(this.newUri);
			cluster().advance(Duration.ofSeconds(3));
			assertThat(peer().last(Message.Ping.class).sender()).isEqualTo(this.newUri);
		}

		@Test
		void backTakesTheNextIncarnation() {
			MemberUri home = node().uri();
			node().moveTo(this.newUri);
			node().moveTo(home);
			assertThat(node().myself()).extracting("uri", "incarnation").containsExactly(home, 2L);
		}

		@Test
		void toTheCurrentUriChangesNothing() {
			int before = node().events().size();
			node().protocol().moveTo(node().uri());
			assertThat(node().events()).hasSize(before);
		}

		@Test
		void answersProbesOfTheNewUri() {
			node().moveTo(this.newUri);
			peer().ping(this.newUri);
			settle();
			assertThat(peer().received(Message.Ack.class)).hasSize(1);
		}

		@Test
		void doesNotSuspectTheTargetOfAnInflightProbe() {
			node().protocol().addMember(peer().answering().uri());
			cluster().until("the peer is probed", Duration.ofSeconds(5),
					() -> !peer().received(Message.Ping.class).isEmpty());
			node().moveTo(this.newUri);
			cluster().advance(Duration.ofSeconds(10));
			assertThat(node().events()).noneMatch((event) -> event.member().uri().equals(peer().uri())
					&& event.member().status() == MemberStatus.SUSPECT);
		}

		@Test
		void keepsTheProtocolPeriod() {
			node().protocol().addMember(peer().answering().uri());
			cluster().advance(Duration.ofSeconds(3));
			node().moveTo(this.newUri);
			Set<Long> periods = new HashSet<>();
			for (int i = 0; i < 105; i++) {
				cluster().advance(Duration.ofMillis(100));
				periods.add(node().protocol().state().periodBegunNanos());
			}
			assertThat(periods).hasSizeBetween(10, 12);
		}

	}

	@Nested
	class RequestedProbe {

		private final List<ProbeResult> results = new ArrayList<>();

		@Test
		void thatIsAnsweredReportsTheRoundTripTime() {
			probe(peer().answering().uri());
			settle();
			assertThat(this.results).containsExactly(new ProbeResult.Alive(ONE_WAY_LATENCY.multipliedBy(2)));
		}

		@Test
		void ofThisNodeItselfIsAnswered() {
			probe(node().uri());
			settle();
			assertThat(this.results).containsExactly(new ProbeResult.Alive(ONE_WAY_LATENCY.multipliedBy(2)));
		}

		@Test
		void thatIsNotAnsweredEndsWithTheAckTimeout() {
			probe(uri(9));
			Duration elapsed = cluster().until("there is a result", Duration.ofSeconds(1),
					() -> !this.results.isEmpty());
			assertThat(elapsed).isEqualTo(Duration.ofMillis(200));
		}

		@Test
		void thatIsNotAnsweredReportsNoResponse() {
			probe(uri(9));
			cluster().advance(Duration.ofSeconds(1));
			assertThat(this.results).containsExactly(new ProbeResult.NoResponse());
			assertThat(node().environment().recheckedAddresses()).as("members whose address is rechecked")
				.contains(uri(9));
		}

		@Test
		void thatIsAnsweredTooLateReportsNoResponse() {
			probe(peer().uri());
			cluster().advance(Duration.ofMillis(201));
			peer().ack(node().uri(), peer().last(Message.Ping.class).data());
			settle();
			assertThat(this.results).containsExactly(new ProbeResult.NoResponse());
		}

		@Test
		void thatCannotBeSentReportsTheReason() {
			cluster().setUnresolvable(uri(9));
			probe(uri(9));
			assertThat(this.results).containsExactly(new ProbeResult.NotSent("the host name does not resolve"));
		}

		@Test
		void thatIsUndeliverableReportsTheReason() {
			probe(uri(9));
			node().protocol().undeliverable(uri(9), SendResult.FAILED);
			assertThat(this.results).containsExactly(new ProbeResult.NotSent("the network rejected the packet"));
		}

		@Test
		void ofAnAliasOfARunningNodeIsNotAnswered() {
			VirtualNode other = cluster().node(5).begin();
			cluster().alias(uri(9), other);
			probe(uri(9));
			cluster().advance(Duration.ofSeconds(1));
			assertThat(this.results).containsExactly(new ProbeResult.NoResponse());
		}

		@Test
		void usesNoIndirectProbes() {
			FakePeer indirectProber = cluster().peer(3).answering();
			node().protocol().addMember(indirectProber.uri());
			probe(uri(9));
			cluster().advance(Duration.ofSeconds(2));
			assertThat(indirectProber.received(Message.Ping.class))
				.allMatch((ping) -> indirectProber.uri().equals(ping.data().target()));
		}

		@Test
		void causesNoSuspicion() {
			FakePeer indirectProber = cluster().peer(3).answering();
			node().protocol().addMember(peer().uri());
			node().protocol().addMember(indirectProber.uri());
			node().protocol().setOptions(MembershipOptions.REFERENCE.toBuilder().suspicionEnabled(false).build());
			probe(peer().uri());
			cluster().advance(Duration.ofMillis(900));
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void addsATargetThatIntroducesItself() {
			VirtualNode other = cluster().node(5).begin();
			probe(other.uri());
			settle();
			assertThat(node().statusOf(other)).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void doesNotAddATargetThatDoesNotIntroduceItself() {
			probe(peer().answering().uri());
			settle();
			assertThat(node().statusOf(peer())).isNull();
		}

		private void probe(MemberUri uri) {
			node().protocol().probe(uri, this.results::add);
		}

	}

	@Nested
	class UndeliverablePacket {

		@Test
		void triggersIndirectProbesImmediately() {
			FakePeer indirectProber = cluster().peer(3).answering();
			node().protocol().addMember(peer().uri());
			node().protocol().addMember(indirectProber.uri());
			cluster().until("the peer is probed", Duration.ofSeconds(5),
					() -> !peer().received(Message.Ping.class).isEmpty());
			node().protocol().undeliverable(peer().uri(), SendResult.UNRESOLVABLE);
			cluster().advance(MOMENT);
			assertThat(indirectProber.last(Message.Ping.class).data().target()).isEqualTo(peer().uri());
		}

		@Test
		void causesImmediateSuspicionWithoutIndirectProbers() {
			node().protocol().addMember(peer().uri());
			cluster().until("the peer is probed", Duration.ofSeconds(5),
					() -> !peer().received(Message.Ping.class).isEmpty());
			node().protocol().undeliverable(peer().uri(), SendResult.UNRESOLVABLE);
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void isIgnoredWithoutAnInflightProbe() {
			node().protocol().addMember(peer().uri());
			node().protocol().undeliverable(peer().uri(), SendResult.UNRESOLVABLE);
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.ALIVE);
		}

	}

	@Nested
	class Broadcast {

		@Test
		void goesToEveryNetwork() {
			node().environment().addNetwork(peer().uri());
			node().environment().addNetwork(uri(3));
			assertThat(node().protocol().broadcast(3301)).isEqualTo(2);
		}

		@Test
		void countsOnlySuccessfulSends() {
			node().environment().addNetwork(uri(9));
			cluster().setUnresolvable(uri(9));
			assertThat(node().protocol().broadcast(3301)).isZero();
		}

		@Test
		void probesTheBroadcasterItself() {
			node().environment().addNetwork(peer().uri());
			node().protocol().broadcast(3301);
			settle();
			assertThat(peer().last(Message.Ping.class).data()).extracting(ProbeData::source, ProbeData::target)
				.containsExactly(node().uri(), node().uri());
		}

		@Test
		void makesBothSidesKnowEachOther() {
			VirtualNode other = cluster().node(5).begin();
			MemberUri network = uri(255);
			cluster().alias(network, other);
			node().environment().addNetwork(network);
			node().protocol().broadcast(3301);
			settle();
			assertThat(List.of(node().statusOf(other), other.statusOf(node()))).containsOnly(MemberStatus.ALIVE);
		}

	}

	@Nested
	class Options {

		@Test
		void shorterPeriodAppliesFromTheNextPeriod() {
			set(MembershipOptions.REFERENCE.toBuilder().protocolPeriod(Duration.ofMillis(500)));
			cluster().advance(Duration.ofMillis(1100));
			int before = node().environment().counts().probed().size();
			cluster().advance(Duration.ofSeconds(5));
			assertThat(node().environment().counts().probed().size() - before).isEqualTo(10);
		}

		@Test
		void ackTimeoutAppliesToTheNextProbe() {
			List<ProbeResult> results = new ArrayList<>();
			set(MembershipOptions.REFERENCE.toBuilder().ackTimeout(Duration.ofMillis(700)));
			node().protocol().probe(uri(9), results::add);
			Duration elapsed = cluster().until("there is a result", Duration.ofSeconds(1), () -> !results.isEmpty());
			assertThat(elapsed).isEqualTo(Duration.ofMillis(700));
		}

		@Test
		void smallerPacketSizeAppliesToTheNextMessage() {
			for (int i = 10; i < 60; i++) {
				peer().gossip(node().uri(), alive(i));
			}
			settle();
			set(MembershipOptions.REFERENCE.toBuilder().maxPacketSize(300));
			peer().ping(node().uri());
			settle();
			assertThat(peer().sizes()).last().satisfies((size) -> assertThat(size).isBetween(286, 300));
		}

		@Test
		void packetSizeTooSmallForThePayloadIsRejected() {
			node().protocol().setPayload(Map.of("k", "x".repeat(500)));
			assertThatExceptionOfType(InvalidOptionException.class)
				.isThrownBy(() -> set(MembershipOptions.REFERENCE.toBuilder().maxPacketSize(512)))
				.satisfies((ex) -> assertThat(ex.option()).isEqualTo("maxPacketSize"));
		}

		@Test
		void thatAreRejectedChangeNothing() {
			node().protocol().setPayload(Map.of("k", "x".repeat(500)));
			MembershipOptions before = node().protocol().options();
			assertThatExceptionOfType(InvalidOptionException.class)
				.isThrownBy(() -> set(MembershipOptions.REFERENCE.toBuilder().maxPacketSize(512)));
			assertThat(node().protocol().options()).isEqualTo(before);
		}

		private void set(MembershipOptions.Builder options) {
			node().protocol().setOptions(options.build());
		}

	}

	@Nested
	class UnstartedNode {

		@Test
		void answersNothing() {
			cluster().node(5);
			peer().ping(uri(5));
			settle();
			assertThat(peer().received()).isEmpty();
		}

		@Test
		void ignoresRumors() {
			VirtualNode other = cluster().node(5);
			peer().gossip(other.uri(), alive(7));
			settle();
			assertThat(other.member(uri(7))).isNull();
		}

	}

	@Nested
	class StoppedNode {

		@BeforeEach
		void stop() {
			node().protocol().addMember(peer().uri());
			node().protocol().stop();
			settle();
			peer().clearReceived();
		}

		@Test
		void sendsNothing() {
			cluster().advance(Duration.ofMinutes(1));
			assertThat(peer().received()).isEmpty();
		}

		@Test
		void answersNothing() {
			peer().ping(node().uri());
			settle();
			assertThat(peer().received()).isEmpty();
		}

		@Test
		void ignoresRumors() {
			peer().gossip(node().uri(), alive(7));
			settle();
			assertThat(node().member(uri(7))).isNull();
		}

	}

	@Test
	void aPayloadThatChangesIsInTheNextPing() {
		this.node.protocol().addMember(this.peer.uri());
		this.node.protocol().setPayload(Map.of("k", "v"));
		this.cluster.advance(Duration.ofSeconds(2));
		assertThat(this.peer.last(Message.Ping.class).rumors().get(1).payload()).isEqualTo(payload("k", "v"));
	}

	@Test
	void aNodeThatCannotBeReachedByItselfDeclaresItselfDead() {
		this.cluster.cut(this.node.uri(), this.node.uri());
		this.cluster.advance(Duration.ofSeconds(6));
		assertThat(this.node.myself().status()).isEqualTo(MemberStatus.DEAD);
	}

	@Test
	void clocksAreComparedInBothDirections() {
		VirtualNode ahead = this.cluster.node(5);
		ahead.environment().setClockAhead(Duration.ofSeconds(3));
		ahead.begin(this.node);
		this.cluster.advance(Duration.ofSeconds(6));
		assertThat(List.of(this.node.member(ahead.uri()).clockDelta(), ahead.member(this.node.uri()).clockDelta()))
			.containsExactly(Duration.ofSeconds(3), Duration.ofSeconds(-3));
	}

	@ParameterizedTest
	@ValueSource(ints = { -3600, 3600 })
	void clockDeltaIsCorrectedByTheNextProbeAfterAClockJump(int seconds) {
		VirtualNode other = this.cluster.node(5).begin(this.node);
		this.cluster.advance(Duration.ofSeconds(6));
		this.node.environment().setClockAhead(Duration.ofSeconds(seconds));
		this.cluster.advance(Duration.ofSeconds(6));
		assertThat(List.of(this.node.member(other.uri()).clockDelta(), other.member(this.node.uri()).clockDelta()))
			.containsExactly(Duration.ofSeconds(-seconds), Duration.ofSeconds(seconds));
	}

	private ProbeData probe(Map<?, ?> extra) {
		return this.peer.data(this.peer.uri(), this.node.uri(), extra);
	}

	private void send(Message message) {
		this.peer.send(this.node.uri(), message);
		settle();
	}

	private List<DropReason> dropped() {
		return this.node.environment().counts().dropped();
	}

	private void settle() {
		this.cluster.advance(MOMENT);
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
