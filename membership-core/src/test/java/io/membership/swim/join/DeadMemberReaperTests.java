package io.membership.swim.join;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.Member;
import io.membership.MemberRemovedEvent;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.swim.FakePeer;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static io.membership.swim.SwimTestData.rumor;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when departed members are reaped, and how their tombstones block outdated rumors.
 */
class DeadMemberReaperTests {

	private static final Duration FORGET_AFTER = Duration.ofMinutes(10);

	/**
	 * The maximum delay between the moment a dead member becomes due for reaping and its
	 * actual removal.
	 */
	private static final Duration DELAY = Duration.ofMinutes(1);

	private static final MembershipOptions FORGETTING = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.FORGETTING))
		.forgetAfter(FORGET_AFTER)
		.build();

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(7);

	private final VirtualNode node = this.cluster.node(1, FORGETTING).begin();

	private final FakePeer peer = this.cluster.peer(2);

	private final FakePeer reporter = this.cluster.peer(3).answering();

	@Nested
	class Members {

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "NON_DECRYPTABLE", "LEFT" })
		void departedMemberIsReapedAfterTheRetentionTime(MemberStatus status) {
			departPeer(status, 5);
			run(FORGET_AFTER.minusSeconds(1));
			assertThat(statusOfPeer()).isEqualTo(status);
			run(DELAY);
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void reapingPublishesARemovedEvent() {
			reapPeer(MemberStatus.DEAD, 5);
			assertThat(lastEvent()).isInstanceOf(MemberRemovedEvent.class)
				.extracting("member.uri", "member.status", "evidence")
				.containsExactly(peerUri(), MemberStatus.DEAD, Evidence.own(Cause.FORGOTTEN));
		}

		@Test
		void aliveMemberIsNotReaped() {
			DeadMemberReaperTests.this.peer.answering();
			gossip(peerRumor(MemberStatus.ALIVE, 5));
			run(FORGET_AFTER.multipliedBy(3));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void eachDeathRestartsTheRetentionTime() {
			departPeer(MemberStatus.DEAD, 5);
			run(FORGET_AFTER.minusSeconds(10));
			departPeer(MemberStatus.DEAD, 6);
			run(FORGET_AFTER.minusSeconds(10));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void seedIsNeverReaped() {
			node().protocol().join(List.of(peerUri()), 0);
			departPeer(MemberStatus.LEFT, 5);
			run(FORGET_AFTER.multipliedBy(5));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void thisNodeIsNeverReaped() {
			node().declareSelf(MemberStatus.DEAD);
			run(FORGET_AFTER.multipliedBy(3));
			assertThat(node().myself().status()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void packetsFromANonDecryptableMemberPostponeReaping() {
			departPeer(MemberStatus.DEAD, 5);
			for (int minute = 0; minute < 30; minute++) {
				DeadMemberReaperTests.this.peer.sendGarbage(node().uri());
				run(Duration.ofMinutes(1));
			}
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.NON_DECRYPTABLE);
			run(FORGET_AFTER.plus(DELAY));
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void memberThatWasNeverSeenAliveIsReapedSooner() {
			gossip(peerRumor(MemberStatus.DEAD, 5));
			run(FORGET_AFTER.dividedBy(8).plus(DELAY));
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void noMemberIsReapedWithoutTheExtension() {
			assertDeadPeerStaysWithoutTheExtension();
		}

		private void assertDeadPeerStaysWithoutTheExtension() {
			node().protocol().setOptions(MembershipOptions.REFERENCE.toBuilder().forgetAfter(FORGET_AFTER).build());
			departPeer(MemberStatus.DEAD, 5);
			run(FORGET_AFTER.multipliedBy(3));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void enablingTheExtensionReapsOverdueMembersImmediately() {
			assertDeadPeerStaysWithoutTheExtension();
			node().protocol().setOptions(FORGETTING);
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void changedRetentionTimeAppliesImmediately() {
			departPeer(MemberStatus.DEAD, 5);
			run(Duration.ofMinutes(3));
			node().protocol().setOptions(FORGETTING.toBuilder().forgetAfter(Duration.ofMinutes(2)).build());
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void shortRetentionTimeIsAccurateToOnePeriod() {
			node().protocol().setOptions(FORGETTING.toBuilder().forgetAfter(Duration.ofSeconds(5)).build());
			departPeer(MemberStatus.DEAD, 5);
			run(Duration.ofMillis(6100));
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void stoppedNodeReapsNoMember() {
			departPeer(MemberStatus.DEAD, 5);
			node().protocol().stop();
			run(FORGET_AFTER.multipliedBy(2));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.DEAD);
		}

	}

	@Nested
	class OutdatedRumors {

		@ParameterizedTest
		@CsvSource({ "ALIVE, 5", "SUSPECT, 5", "DEAD, 5", "LEFT, 4", "ALIVE, 1" })
		void doNotRestoreAReapedMember(MemberStatus status, long incarnation) {
			reapPeer(MemberStatus.DEAD, 5);
			gossip(peerRumor(status, incarnation));
			assertThat(statusOfPeer()).isNull();
			assertThat(node().protocol().state().pendingRumors()).isZero();
		}

		@Test
		void doNotRestoreAReapedMemberThroughPushPull() {
			reapPeer(MemberStatus.DEAD, 5);
			sync(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isNull();
		}

		@ParameterizedTest
		@CsvSource({ "ALIVE, 6", "DEAD, 6", "LEFT, 6" })
		void areDistinguishedFromNewerRumors(MemberStatus status, long incarnation) {
			reapPeer(MemberStatus.DEAD, 5);
			gossip(peerRumor(status, incarnation));
			assertThat(statusOfPeer()).isEqualTo(status);
			assertThat(node().protocol().state().tombstones()).isZero();
		}

		@Test
		void areAcceptedAfterTheTombstoneExpires() {
			reapPeer(MemberStatus.DEAD, 5);
			run(FORGET_AFTER.plus(DELAY));
			gossip(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

		/**
		 * A Tarantool node never reaps members, so it repeats their state indefinitely.
		 */
		@Test
		void renewTheTombstoneWhenRepeated() {
			reapPeer(MemberStatus.DEAD, 5);
			int events = node().events().size();
			for (int minute = 0; minute < 200; minute++) {
				gossip(peerRumor(MemberStatus.DEAD, 5));
				run(Duration.ofMinutes(1));
			}
			assertThat(node().events()).hasSize(events);
		}

		@Test
		void areAcceptedAfterTheExtensionIsDisabled() {
			reapPeer(MemberStatus.DEAD, 5);
			node().protocol().setOptions(MembershipOptions.REFERENCE);
			gossip(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void areAcceptedAfterTheApplicationRemovesTheMember() {
			departPeer(MemberStatus.DEAD, 5);
			node().protocol().removeMember(peerUri());
			gossip(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void areAcceptedAfterTheApplicationRemovesTheTombstone() {
			reapPeer(MemberStatus.DEAD, 5);
			node().protocol().removeMember(peerUri());
			gossip(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

	}

	@Nested
	class ReapedMember {

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "LEFT" })
		void receivesADeadRumorInTheAckSoThatItRefutes(MemberStatus status) {
			reapPeer(status, 5);
			DeadMemberReaperTests.this.peer.ping(node().uri(), peerRumor(MemberStatus.ALIVE, 1));
			run(Duration.ofMillis(1));
			assertThat(DeadMemberReaperTests.this.peer.last(Message.Ack.class).rumors()).first()
				.isEqualTo(rumor(peerUri(), MemberStatus.DEAD, 5));
		}

		@Test
		void receivesADeadRumorWhenContacted() {
			reapPeer(MemberStatus.DEAD, 5);
			node().protocol().contact(peerUri());
			run(Duration.ofMillis(1));
			assertThat(DeadMemberReaperTests.this.peer.last(Message.Ping.class).rumors()).first()
				.isEqualTo(rumor(peerUri(), MemberStatus.DEAD, 5));
		}

		@ParameterizedTest
		@EnumSource(names = { "ALIVE", "SUSPECT" })
		void isProbedWhenGossipReportsItAliveOrSuspect(MemberStatus status) {
			reapPeer(MemberStatus.LEFT, 5);
			gossip(peerRumor(status, 5));
			run(Duration.ofMillis(210));
			assertThat(DeadMemberReaperTests.this.peer.last(Message.Ping.class).rumors()).first()
				.isEqualTo(rumor(peerUri(), MemberStatus.DEAD, 5));
		}

		@Test
		void isProbedWhenPushPullReportsItAlive() {
			reapPeer(MemberStatus.DEAD, 5);
			sync(peerRumor(MemberStatus.ALIVE, 4));
			run(Duration.ofMillis(210));
			assertThat(DeadMemberReaperTests.this.peer.received(Message.Ping.class)).hasSize(1);
		}

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "LEFT" })
		void isNotProbedWhenGossipReportsItDeparted(MemberStatus status) {
			reapPeer(MemberStatus.LEFT, 5);
			gossip(peerRumor(status, 5));
			run(Duration.ofSeconds(10));
			assertThat(DeadMemberReaperTests.this.peer.received()).isEmpty();
		}

		@Test
		void isNotProbedByAStoppedNode() {
			reapPeer(MemberStatus.DEAD, 5);
			gossip(peerRumor(MemberStatus.ALIVE, 5));
			node().protocol().stop();
			run(Duration.ofSeconds(10));
			assertThat(DeadMemberReaperTests.this.peer.received()).isEmpty();
		}

		/**
		 * The member may be alive, so the node probes it instead of reporting it as dead.
		 */
		@Test
		void isOmittedFromPushPullResponses() {
			reapPeer(MemberStatus.DEAD, 5);
			sync(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(reporter().last(Message.SyncAck.class).entries()).extracting(Rumor::uri)
				.doesNotContain(peerUri());
		}

		@Test
		void isRestoredWhenTheApplicationAddsIt() {
			reapPeer(MemberStatus.DEAD, 5);
			node().protocol().addMember(peerUri());
			assertThat(Objects.requireNonNull(node().member(peerUri()))).extracting(Member::status, Member::incarnation)
				.containsExactly(MemberStatus.ALIVE, 6L);
		}

		@Test
		void losesItsTombstoneWhenThisNodeTakesItsUri() {
			reapPeer(MemberStatus.DEAD, 5);
			cluster().remove(DeadMemberReaperTests.this.peer);
			node().moveTo(peerUri());
			assertThat(node().myself()).extracting(Member::status, Member::incarnation)
				.containsExactly(MemberStatus.ALIVE, 6L);
			assertThat(node().protocol().state().tombstones()).isZero();
		}

		@ParameterizedTest
		@CsvSource({ "true", "false" })
		void rejoinsAsANewProcessWithoutState(boolean alsoReaps) {
			reapPeer(MemberStatus.DEAD, 5);
			cluster().remove(DeadMemberReaperTests.this.peer);
			VirtualNode restarted = cluster().node(2, alsoReaps ? FORGETTING : MembershipOptions.REFERENCE).begin();
			restarted.protocol().join(List.of(node().uri()), 0);
			cluster().until("both know each other", Duration.ofSeconds(5),
					() -> node().sees(restarted, MemberStatus.ALIVE) && restarted.sees(node(), MemberStatus.ALIVE));
			assertThat(restarted.myself().incarnation()).isEqualTo(6);
		}

	}

	/** Adds the peer as alive, and then reports it with the given departed status. */
	private void departPeer(MemberStatus status, long incarnation) {
		gossip(peerRumor(MemberStatus.ALIVE, incarnation));
		this.reporter.reportDeparted(this.node.uri(), peerRumor(status, incarnation));
		run(Duration.ofMillis(1));
	}

	private void reapPeer(MemberStatus status, long incarnation) {
		departPeer(status, incarnation);
		this.peer.introduceTo(this.node);
		run(FORGET_AFTER.plus(DELAY));
		assertThat(statusOfPeer()).isNull();
		assertThat(this.node.protocol().state().tombstones()).isEqualTo(1);
		this.peer.clearReceived();
	}

	private void gossip(Rumor rumor) {
		this.reporter.gossip(this.node.uri(), rumor);
		run(Duration.ofMillis(1));
	}

	private void sync(Rumor entry) {
		this.reporter.send(this.node.uri(), new Message.SyncRequest(this.reporter.uri(), List.of(entry), List.of()));
		run(Duration.ofMillis(1));
	}

	private VirtualSwimCluster cluster() {
		return this.cluster;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer reporter() {
		return this.reporter;
	}

	private MemberUri peerUri() {
		return this.peer.uri();
	}

	private Rumor peerRumor(MemberStatus status, long incarnation) {
		return this.peer.rumor(status, incarnation);
	}

	private @Nullable MemberStatus statusOfPeer() {
		return this.node.statusOf(this.peer);
	}

	private Object lastEvent() {
		return this.node.events().get(this.node.events().size() - 1);
	}

	private void run(Duration duration) {
		this.cluster.advance(duration);
	}

}
