package io.membership.swim;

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
import io.membership.message.Message;
import io.membership.message.Rumor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.Samples.payload;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests leaving gracefully and marking another member as left.
 */
class DepartureTests {

	private static final Duration A_MOMENT = Duration.ofMillis(2);

	private static final Map<String, String> LARGE = Map.of("k", "x".repeat(1200));

	private final VirtualMesh mesh = new VirtualMesh(4);

	private final VirtualNode node = this.mesh.node(1, VirtualMesh.BARELY_EXTENDED);

	private final FakePeer peer = this.mesh.peer(2);

	private final FakePeer other = this.mesh.peer(3);

	@BeforeEach
	void begin() {
		this.node.begin(this.peer.answering(), this.other.answering());
		this.node.protocol().setPayload(Map.of("k", "v"));
		this.mesh.advance(Duration.ofMillis(2500));
		this.peer.forget();
		this.other.forget();
	}

	@Nested
	class Leaving {

		@Test
		void isSentSeveralTimesInASmallCluster() {
			leave();
			assertThat(List.of(goodbyes(peer()), goodbyes(other()))).containsExactly(4, 4);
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
			List<FakePeer> javas = IntStream.range(10, 30).mapToObj(mesh()::peer).toList();
			javas.forEach((java) -> node().protocol().addMember(java.uri()));
			javas.forEach((java) -> java.introduceTo(node()));
			mesh().setLatency(Duration.ofMillis(1), Duration.ofMillis(1));
			node().protocol().leave();
			mesh().until("a Java member has the LEAVE", A_MOMENT,
					() -> javas.stream().anyMatch((java) -> goodbyes(java) > 0));
			assertThat(List.of(goodbyes(peer()), goodbyes(other()))).containsExactly(1, 1);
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
			VirtualNode leaver = mesh().node(5, options).begin();
			VirtualNode receiver = mesh().node(6, options).begin(leaver);
			mesh().advance(Duration.ofSeconds(10));
			leaver.protocol().setPayload(Map.of("state", "stopped"));
			leaver.protocol().leave();
			mesh().advance(A_MOMENT);
			assertThat(receiver.member(leaver.uri())).as("%s", mesh())
				.extracting("status", "payload")
				.containsExactly(MemberStatus.LEFT, Map.of("state", "stopped"));
		}

		@ParameterizedTest
		@EnumSource(names = { "ALIVE", "LEFT" }, mode = EnumSource.Mode.EXCLUDE)
		void isSentToSuspectAndUnreachableMembers(MemberStatus status) {
			other().tellOfLoss(node().uri(), other().rumor(status, 1));
			mesh().advance(A_MOMENT);
			leave();
			assertThat(goodbyes(other())).isPositive();
		}

		@Test
		void stopsAllTraffic() {
			leave();
			peer().forget();
			peer().ping(node().uri());
			mesh().advance(Duration.ofMinutes(1));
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
			peer().tell(node().uri(), rumor(node().uri(), MemberStatus.LEFT, 2));
			mesh().advance(A_MOMENT);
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
			VirtualNode mate = mesh().node(5).begin(node());
			mesh().advance(Duration.ofSeconds(10));
			leave();
			assertThat(mate.statusOf(node())).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void isGossipedToMembersThatMissedIt() {
			VirtualNode mate = mesh().node(5).begin(node());
			VirtualNode deaf = mesh().node(6).begin(mate);
			mesh().until("all know each other", Duration.ofSeconds(30),
					() -> deaf.sees(node(), MemberStatus.ALIVE) && node().sees(deaf, MemberStatus.ALIVE));
			mesh().setLoss(node().uri(), deaf.uri(), 1);
			leave();
			mesh().until("the member that missed the LEAVE sees LEFT", Duration.ofSeconds(20),
					() -> deaf.sees(node(), MemberStatus.LEFT));
			assertThat(deaf.statusOf(node())).isEqualTo(MemberStatus.LEFT);
		}

		private void leave() {
			node().protocol().leave();
			mesh().advance(A_MOMENT);
		}

	}

	@Nested
	class MarkingOthers {

		@Test
		void sendsALeaveOnBehalfOfTheMarkedMember() {
			markPeerLeft();
			assertThat(other().last(Message.Leave.class)).isEqualTo(new Message.Leave(peer().uri(),
					List.of(rumor(peer().uri(), MemberStatus.LEFT, 1).withTimeToLive(2))));
		}

		@Test
		void carriesThePayloadOfTheCurrentIncarnation() {
			tell(rumor(peer().uri(), MemberStatus.ALIVE, 2, payload("k", "v")));
			markPeerLeft();
			assertThat(payloadsSent(other())).containsOnly(true);
		}

		@ParameterizedTest
		@ValueSource(booleans = { true, false })
		void omitsThePayloadOfAnEarlierIncarnation(boolean extensions) {
			node().protocol().setOptions(extensions ? VirtualMesh.BARELY_EXTENDED : MembershipOptions.REFERENCE);
			tell(rumor(peer().uri(), MemberStatus.ALIVE, 2, payload("k", "v")));
			tell(rumor(peer().uri(), MemberStatus.ALIVE, 3));
			markPeerLeft();
			assertThat(payloadsSent(other())).containsOnly(false);
		}

		@ParameterizedTest
		@ValueSource(booleans = { true, false })
		void omitsAPayloadThatExceedsThePacketSize(boolean extensions) {
			tell(rumor(peer().uri(), MemberStatus.ALIVE, 2, Samples.payloadOfSize(2000)));
			node().protocol().setOptions(extensions ? VirtualMesh.BARELY_EXTENDED : MembershipOptions.REFERENCE);
			markPeerLeft();
			assertThat(payloadsSent(other())).containsOnly(false);
		}

		@Test
		void isNotSentToTheMarkedMember() {
			markPeerLeft();
			assertThat(goodbyes(peer())).isZero();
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
			other().ping(node().uri());
			mesh().advance(A_MOMENT);
			assertThat(other().last(Message.Ack.class).rumors())
				.contains(rumor(peer().uri(), MemberStatus.LEFT, 1).withTimeToLive(1));
		}

		@Test
		void succeedsOnlyOnce() {
			assertThat(List.of(markPeerLeft(), markPeerLeft())).containsExactly(true, false);
		}

		@Test
		void succeedsForADeadMember() {
			peer().tell(node().uri(), peer().rumor(MemberStatus.DEAD, 1));
			mesh().advance(A_MOMENT);
			assertThat(markPeerLeft()).isTrue();
		}

		@Test
		void isSentToThisNodeItselfWithoutExtensions() {
			VirtualNode alone = mesh().node(7, MembershipOptions.REFERENCE).begin(peer());
			int before = mesh().datagrams();
			alone.protocol().markLeft(peer().uri());
			assertThat(mesh().datagrams()).isEqualTo(before + 1);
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
			VirtualNode mate = mesh().node(5).begin(node());
			mesh().until("they know each other", Duration.ofSeconds(10), () -> node().sees(mate, MemberStatus.ALIVE));
			node().protocol().markLeft(mate.uri());
			mesh().until("the marked member is alive again", Duration.ofSeconds(10),
					() -> node().sees(mate, MemberStatus.ALIVE));
			assertThat(node().member(mate.uri()).incarnation()).isEqualTo(2);
		}

		private void tell(Rumor rumor) {
			other().tell(node().uri(), rumor);
			mesh().advance(A_MOMENT);
		}

		private boolean markPeerLeft() {
			boolean marked = node().protocol().markLeft(peer().uri());
			mesh().advance(A_MOMENT);
			return marked;
		}

	}

	@Nested
	class WhoHasLeft {

		@BeforeEach
		void leave() {
			peer().tell(node().uri(), peer().rumor(MemberStatus.LEFT, 1));
			mesh().advance(A_MOMENT);
			peer().forget();
		}

		@Test
		void isNoLongerProbed() {
			mesh().advance(Duration.ofMinutes(1));
			assertThat(peer().received(Message.Ping.class)).isEmpty();
		}

		@ParameterizedTest
		@EnumSource
		void isNotRevivedInTheSameIncarnation(MemberStatus status) {
			other().tell(node().uri(), peer().rumor(status, 1));
			mesh().advance(A_MOMENT);
			assertThat(node().statusOf(peer())).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void isRevivedByAHigherIncarnation() {
			peer().tell(node().uri(), peer().alive(2));
			mesh().advance(A_MOMENT);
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
			other().tell(node().uri(), rumor(peer().uri(), MemberStatus.LEFT, 5, Samples.payload("k", "v")));
			mesh().advance(A_MOMENT);
			node().protocol().addMember(peer().uri());
			assertThat(node().member(peer().uri()).payload()).isEqualTo(Map.of("k", "v"));
		}

		@Test
		void staysLeftEvenIfItAnswers() {
			peer().answering();
			mesh().advance(Duration.ofSeconds(20));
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

	private static int goodbyes(FakePeer peer) {
		return peer.received(Message.Leave.class).size();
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

	private FakePeer other() {
		return this.other;
	}

}
