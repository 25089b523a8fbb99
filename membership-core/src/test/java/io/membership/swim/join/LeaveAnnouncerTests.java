package io.membership.swim.join;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.swim.FakePeer;
import io.membership.swim.SwimProtocol;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests leaving gracefully and marking another member as left.
 */
class LeaveAnnouncerTests {

	private static final Duration MOMENT = Duration.ofMillis(2);

	private static final Map<String, String> LARGE = Map.of("k", "x".repeat(1200));

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(4);

	private final VirtualNode node = this.cluster.node(1, VirtualSwimCluster.MINIMAL_EXTENSIONS);

	private final FakePeer peer = this.cluster.peer(2);

	private final FakePeer other = this.cluster.peer(3);

	@BeforeEach
	void begin() {
		this.node.begin(this.peer.answering(), this.other.answering());
		this.node.protocol().setPayload(Map.of("k", "v"));
		this.cluster.advance(Duration.ofMillis(2500));
		this.peer.clearReceived();
		this.other.clearReceived();
	}

	@Nested
	class Leaving {

		@Test
		void isSentSeveralTimesInASmallCluster() {
			leave();
			assertThat(List.of(leaveCount(peer()), leaveCount(other()))).containsExactly(4, 4);
		}

		@Test
		void isOneRumorWithThePayloadInTheSameIncarnation() {
			leave();
			assertThat(peer().last(Message.Leave.class)).isEqualTo(new Message.Leave(node().uri(),
					List.of(rumor(node().uri(), MemberStatus.LEFT, 2, payload("k", "v")).withTimeToLive(2))));
		}

		@Test
		void isOneMessageWithThePayloadWithExtensionsOff() {
			node().protocol().setOptions(MembershipOptions.REFERENCE);
			node().protocol().setPayload(LARGE);
			leave();
			assertThat(payloadsSent(peer())).containsExactly(true);
		}

		@Test
		void reachesTarantoolNodesBeforeJavaMembersCanRelayIt() {
			List<FakePeer> javaPeers = IntStream.range(10, 30).mapToObj(cluster()::peer).toList();
			javaPeers.forEach((java) -> node().protocol().addMember(java.uri()));
			javaPeers.forEach((java) -> java.introduceTo(node()));
			cluster().setLatency(Duration.ofMillis(1), Duration.ofMillis(1));
			node().protocol().leave();
			cluster().until("a Java member has the LEAVE", MOMENT,
					() -> javaPeers.stream().anyMatch((java) -> leaveCount(java) > 0));
			assertThat(List.of(leaveCount(peer()), leaveCount(other()))).containsExactly(1, 1);
		}

		@Test
		void isRepeatedWithoutALargePayloadThatAPathMayDrop() {
			node().protocol().setPayload(LARGE);
			leave();
			assertThat(payloadsSent(peer())).hasSize(8).filteredOn(Boolean::booleanValue).hasSize(4);
		}

		@ParameterizedTest
		@ValueSource(booleans = { true, false })
		void deliversAPayloadThatWasSetJustBefore(boolean extensions) {
			MembershipOptions options = extensions ? MembershipOptions.DEFAULTS : MembershipOptions.REFERENCE;
			VirtualNode leaver = cluster().node(5, options).begin();
			VirtualNode receiver = cluster().node(6, options).begin(leaver);
			cluster().advance(Duration.ofSeconds(10));
			leaver.protocol().setPayload(Map.of("state", "stopped"));
			leaver.protocol().leave();
			cluster().advance(MOMENT);
			assertThat(receiver.member(leaver.uri())).as("%s", cluster())
				.extracting("status", "payload")
				.containsExactly(MemberStatus.LEFT, Map.of("state", "stopped"));
		}

		@ParameterizedTest
		@EnumSource(names = { "ALIVE", "LEFT" }, mode = EnumSource.Mode.EXCLUDE)
		void isSentToSuspectAndUnreachableMembers(MemberStatus status) {
			other().reportDeparted(node().uri(), other().rumor(status, 1));
			cluster().advance(MOMENT);
			leave();
			assertThat(leaveCount(other())).isPositive();
		}

		@Test
		void stopsAllTraffic() {
			leave();
			peer().clearReceived();
			peer().ping(node().uri());
			cluster().advance(Duration.ofMinutes(1));
			assertThat(peer().received()).isEmpty();
		}

		@Test
		void setsTheLocalStatusToLeft() {
			leave();
			assertThat(node().myself().status()).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void isNotRefutedByTheLeavingNode() {
			node().protocol().leave();
			peer().gossip(node().uri(), rumor(node().uri(), MemberStatus.LEFT, 2));
			cluster().advance(MOMENT);
			assertThat(node().myself().status()).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void endsProbesThatAreInFlight() {
			List<ProbeResult> results = new ArrayList<>();
			node().protocol().probe(uri(9), results::add);
			node().protocol().leave();
			assertThat(results).containsExactly(new ProbeResult.NoResponse());
		}

		@Test
		void rejectsLaterProbes() {
			leave();
			List<ProbeResult> results = new ArrayList<>();
			node().protocol().probe(peer().uri(), results::add);
			assertThat(results).containsExactly(SwimProtocol.NOT_RUNNING);
		}

		@Test
		void isAppliedImmediatelyByOtherMembers() {
			VirtualNode member = cluster().node(5).begin(node());
			cluster().advance(Duration.ofSeconds(10));
			leave();
			assertThat(member.statusOf(node())).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void isGossipedToMembersThatMissedIt() {
			VirtualNode member = cluster().node(5).begin(node());
			VirtualNode unreached = cluster().node(6).begin(member);
			cluster().until("all know each other", Duration.ofSeconds(30),
					() -> unreached.sees(node(), MemberStatus.ALIVE) && node().sees(unreached, MemberStatus.ALIVE));
			cluster().setLoss(node().uri(), unreached.uri(), 1);
			leave();
			cluster().until("the member that missed the LEAVE sees LEFT", Duration.ofSeconds(20),
					() -> unreached.sees(node(), MemberStatus.LEFT));
			assertThat(unreached.statusOf(node())).isEqualTo(MemberStatus.LEFT);
		}

		private void leave() {
			node().protocol().leave();
			cluster().advance(MOMENT);
		}

	}

	@Nested
	class MarkingAnotherMemberAsLeft {

		@Test
		void sendsALeaveOnBehalfOfTheMarkedMember() {
			markPeerLeft();
			assertThat(other().last(Message.Leave.class)).isEqualTo(new Message.Leave(peer().uri(),
					List.of(rumor(peer().uri(), MemberStatus.LEFT, 1).withTimeToLive(2))));
		}

		@Test
		void carriesThePayloadOfTheCurrentIncarnation() {
			gossip(rumor(peer().uri(), MemberStatus.ALIVE, 2, payload("k", "v")));
			markPeerLeft();
			assertThat(payloadsSent(other())).containsOnly(true);
		}

		@ParameterizedTest
		@ValueSource(booleans = { true, false })
		void omitsThePayloadOfAnEarlierIncarnation(boolean extensions) {
			node().protocol()
				.setOptions(extensions ? VirtualSwimCluster.MINIMAL_EXTENSIONS : MembershipOptions.REFERENCE);
			gossip(rumor(peer().uri(), MemberStatus.ALIVE, 2, payload("k", "v")));
			gossip(rumor(peer().uri(), MemberStatus.ALIVE, 3));
			markPeerLeft();
			assertThat(payloadsSent(other())).containsOnly(false);
		}

		@ParameterizedTest
		@ValueSource(booleans = { true, false })
		void omitsAPayloadThatExceedsThePacketSize(boolean extensions) {
			gossip(rumor(peer().uri(), MemberStatus.ALIVE, 2, SwimTestData.payloadOfSize(2000)));
			node().protocol()
				.setOptions(extensions ? VirtualSwimCluster.MINIMAL_EXTENSIONS : MembershipOptions.REFERENCE);
			markPeerLeft();
			assertThat(payloadsSent(other())).containsOnly(false);
		}

		@Test
		void isNotSentToTheMarkedMember() {
			markPeerLeft();
			assertThat(leaveCount(peer())).isZero();
		}

		@Test
		void isAppliedLocally() {
			markPeerLeft();
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void recordsTheRequestAsItsCause() {
			markPeerLeft();
			assertThat(node().events()).last().extracting("evidence").isEqualTo(Evidence.own(Cause.REQUESTED));
		}

		@Test
		void isGossiped() {
			markPeerLeft();
			peer().introduceTo(node());
			other().ping(node().uri());
			cluster().advance(MOMENT);
			assertThat(other().last(Message.Ack.class).rumors())
				.contains(rumor(peer().uri(), MemberStatus.LEFT, 1).withTimeToLive(1));
		}

		@Test
		void succeedsOnlyOnce() {
			assertThat(List.of(markPeerLeft(), markPeerLeft())).containsExactly(true, false);
		}

		@Test
		void succeedsForADeadMember() {
			peer().gossip(node().uri(), peer().rumor(MemberStatus.DEAD, 1));
			cluster().advance(MOMENT);
			assertThat(markPeerLeft()).isTrue();
		}

		@Test
		void isSentToThisNodeItselfWithoutExtensions() {
			VirtualNode alone = cluster().node(7, MembershipOptions.REFERENCE).begin(peer());
			int before = cluster().packetCount();
			alone.protocol().markLeft(peer().uri());
			assertThat(cluster().packetCount()).isEqualTo(before + 1);
		}

		@Test
		void failsForANonMember() {
			assertThat(node().protocol().markLeft(uri(9))).isFalse();
		}

		@Test
		void failsForThisNode() {
			assertThat(node().protocol().markLeft(node().uri())).isFalse();
		}

		@Test
		void isRefutedByARunningMember() {
			VirtualNode member = cluster().node(5).begin(node());
			cluster().until("they know each other", Duration.ofSeconds(10),
					() -> node().sees(member, MemberStatus.ALIVE));
			node().protocol().markLeft(member.uri());
			cluster().until("the marked member is alive again", Duration.ofSeconds(10),
					() -> node().sees(member, MemberStatus.ALIVE));
			assertThat(node().member(member.uri()).incarnation()).isEqualTo(2);
		}

		private void gossip(Rumor rumor) {
			other().gossip(node().uri(), rumor);
			cluster().advance(MOMENT);
		}

		private boolean markPeerLeft() {
			boolean marked = node().protocol().markLeft(peer().uri());
			cluster().advance(MOMENT);
			return marked;
		}

	}

	@Nested
	class LeftMember {

		@BeforeEach
		void leave() {
			peer().gossip(node().uri(), peer().rumor(MemberStatus.LEFT, 1));
			cluster().advance(MOMENT);
			peer().clearReceived();
		}

		@Test
		void isNoLongerProbed() {
			cluster().advance(Duration.ofMinutes(1));
			assertThat(peer().received(Message.Ping.class)).isEmpty();
		}

		@ParameterizedTest
		@EnumSource
		void isNotRevivedInTheSameIncarnation(MemberStatus status) {
			other().gossip(node().uri(), peer().rumor(status, 1));
			cluster().advance(MOMENT);
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void isRevivedByAHigherIncarnation() {
			peer().gossip(node().uri(), peer().alive(2));
			cluster().advance(MOMENT);
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isRevivedByBeingAddedWithTheNextIncarnation() {
			node().protocol().addMember(peer().uri());
			assertThat(node().member(peer().uri())).extracting("status", "incarnation")
				.containsExactly(MemberStatus.ALIVE, 2L);
		}

		@Test
		void keepsItsPayloadWhenItIsAdded() {
			other().gossip(node().uri(), rumor(peer().uri(), MemberStatus.LEFT, 5, SwimTestData.payload("k", "v")));
			cluster().advance(MOMENT);
			node().protocol().addMember(peer().uri());
			assertThat(node().member(peer().uri()).payload()).isEqualTo(Map.of("k", "v"));
		}

		@Test
		void staysLeftEvenIfItAnswers() {
			peer().answering();
			cluster().advance(Duration.ofSeconds(20));
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.LEFT);
		}

	}

	/**
	 * Returns one flag per LEAVE that the peer received: true if the LEAVE had a payload.
	 */
	private static List<Boolean> payloadsSent(FakePeer peer) {
		return peer.received(Message.Leave.class)
			.stream()
			.map((leave) -> leave.rumors().get(0).payload() != null)
			.toList();
	}

	private static int leaveCount(FakePeer peer) {
		return peer.received(Message.Leave.class).size();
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

	private FakePeer other() {
		return this.other;
	}

}
