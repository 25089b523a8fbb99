package io.membership.swim;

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
import io.membership.message.Message;
import io.membership.message.Rumor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static io.membership.swim.Samples.rumor;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when departed members are reaped, and how their tombstones block outdated rumors.
 */
class ForgettingTests {

	private static final Duration FORGET_AFTER = Duration.ofMinutes(10);

	/** The maximum delay between the end of the retention time and the reaping. */
	private static final Duration DELAY = Duration.ofMinutes(1);

	private static final MembershipOptions FORGETTING = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.FORGETTING))
		.forgetAfter(FORGET_AFTER)
		.build();

	private final VirtualMesh mesh = new VirtualMesh(7);

	private final VirtualNode node = this.mesh.node(1, FORGETTING).begin();

	private final FakePeer peer = this.mesh.peer(2);

	private final FakePeer friend = this.mesh.peer(3).answering();

	@Nested
	class Members {

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "NON_DECRYPTABLE", "LEFT" })
		void departedMemberIsReapedAfterTheRetentionTime(MemberStatus status) {
			lost(status, 5);
			run(FORGET_AFTER.minusSeconds(1));
			assertThat(statusOfPeer()).isEqualTo(status);
			run(DELAY);
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void reapingPublishesARemovedEvent() {
			forgotten(MemberStatus.DEAD, 5);
			assertThat(lastEvent()).isInstanceOf(MemberRemovedEvent.class)
				.extracting("member.uri", "member.status", "evidence")
				.containsExactly(peerUri(), MemberStatus.DEAD, Evidence.own(Cause.FORGOTTEN));
		}

		@Test
		void aliveMemberIsNotReaped() {
			ForgettingTests.this.peer.answering();
			tell(peerRumor(MemberStatus.ALIVE, 5));
			run(FORGET_AFTER.multipliedBy(3));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void eachDeathRestartsTheRetentionTime() {
			lost(MemberStatus.DEAD, 5);
			run(FORGET_AFTER.minusSeconds(10));
			lost(MemberStatus.DEAD, 6);
			run(FORGET_AFTER.minusSeconds(10));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void seedIsNeverReaped() {
			node().protocol().join(List.of(peerUri()), 0);
			lost(MemberStatus.LEFT, 5);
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
			lost(MemberStatus.DEAD, 5);
			for (int minute = 0; minute < 30; minute++) {
				ForgettingTests.this.peer.sendGarbage(node().uri());
				run(Duration.ofMinutes(1));
			}
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.NON_DECRYPTABLE);
			run(FORGET_AFTER.plus(DELAY));
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void memberThatWasNeverSeenAliveIsReapedSooner() {
			tell(peerRumor(MemberStatus.DEAD, 5));
			run(FORGET_AFTER.dividedBy(8).plus(DELAY));
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void noMemberIsReapedWithoutTheExtension() {
			node().protocol().setOptions(MembershipOptions.REFERENCE.toBuilder().forgetAfter(FORGET_AFTER).build());
			lost(MemberStatus.DEAD, 5);
			run(FORGET_AFTER.multipliedBy(3));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void enablingTheExtensionReapsOverdueMembersImmediately() {
			noMemberIsReapedWithoutTheExtension();
			node().protocol().setOptions(FORGETTING);
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void changedRetentionTimeAppliesImmediately() {
			lost(MemberStatus.DEAD, 5);
			run(Duration.ofMinutes(3));
			node().protocol().setOptions(FORGETTING.toBuilder().forgetAfter(Duration.ofMinutes(2)).build());
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void shortRetentionTimeIsAccurateToOnePeriod() {
			node().protocol().setOptions(FORGETTING.toBuilder().forgetAfter(Duration.ofSeconds(5)).build());
			lost(MemberStatus.DEAD, 5);
			run(Duration.ofMillis(6100));
			assertThat(statusOfPeer()).isNull();
		}

		@Test
		void stoppedNodeReapsNoMember() {
			lost(MemberStatus.DEAD, 5);
			node().protocol().stop();
			run(FORGET_AFTER.multipliedBy(2));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.DEAD);
		}

	}

	@Nested
	class OldRumors {

		@ParameterizedTest
		@CsvSource({ "ALIVE, 5", "SUSPECT, 5", "DEAD, 5", "LEFT, 4", "ALIVE, 1" })
		void doNotRestoreAReapedMember(MemberStatus status, long incarnation) {
			forgotten(MemberStatus.DEAD, 5);
			tell(peerRumor(status, incarnation));
			assertThat(statusOfPeer()).isNull();
			assertThat(node().protocol().state().pendingRumors()).isZero();
		}

		@Test
		void doNotRestoreAReapedMemberThroughPushPull() {
			forgotten(MemberStatus.DEAD, 5);
			sync(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isNull();
		}

		@ParameterizedTest
		@CsvSource({ "ALIVE, 6", "DEAD, 6", "LEFT, 5" })
		void areDistinguishedFromNewerRumors(MemberStatus status, long incarnation) {
			forgotten(MemberStatus.DEAD, 5);
			tell(peerRumor(status, incarnation));
			assertThat(statusOfPeer()).isEqualTo(status);
			assertThat(node().protocol().state().tombstones()).isZero();
		}

		@Test
		void areAcceptedAfterTheTombstoneExpires() {
			forgotten(MemberStatus.DEAD, 5);
			run(FORGET_AFTER.plus(DELAY));
			tell(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

		/**
		 * A Tarantool node never reaps members, so it repeats their state indefinitely.
		 */
		@Test
		void renewTheTombstoneWhenRepeated() {
			forgotten(MemberStatus.DEAD, 5);
			int events = node().events().size();
			for (int minute = 0; minute < 200; minute++) {
				tell(peerRumor(MemberStatus.DEAD, 5));
				run(Duration.ofMinutes(1));
			}
			assertThat(node().events()).hasSize(events);
		}

		@Test
		void areAcceptedAfterTheExtensionIsDisabled() {
			forgotten(MemberStatus.DEAD, 5);
			node().protocol().setOptions(MembershipOptions.REFERENCE);
			tell(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void areAcceptedAfterTheApplicationRemovesTheMember() {
			lost(MemberStatus.DEAD, 5);
			node().protocol().removeMember(peerUri());
			tell(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void areAcceptedAfterTheApplicationRemovesTheTombstone() {
			forgotten(MemberStatus.DEAD, 5);
			node().protocol().removeMember(peerUri());
			tell(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(statusOfPeer()).isEqualTo(MemberStatus.ALIVE);
		}

	}

	@Nested
	class TheForgotten {

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "LEFT" })
		void receivesADeadRumorInTheAckSoThatItRefutes(MemberStatus status) {
			forgotten(status, 5);
			ForgettingTests.this.peer.ping(node().uri(), peerRumor(MemberStatus.ALIVE, 1));
			run(Duration.ofMillis(1));
			assertThat(ForgettingTests.this.peer.last(Message.Ack.class).rumors()).first()
				.isEqualTo(rumor(peerUri(), MemberStatus.DEAD, 5));
		}

		@Test
		void receivesADeadRumorWhenContacted() {
			forgotten(MemberStatus.DEAD, 5);
			node().protocol().greet(peerUri());
			run(Duration.ofMillis(1));
			assertThat(ForgettingTests.this.peer.last(Message.Ping.class).rumors()).first()
				.isEqualTo(rumor(peerUri(), MemberStatus.DEAD, 5));
		}

		@ParameterizedTest
		@EnumSource(names = { "ALIVE", "SUSPECT" })
		void isProbedWhenGossipReportsItAliveOrSuspect(MemberStatus status) {
			forgotten(MemberStatus.LEFT, 5);
			tell(peerRumor(status, 5));
			run(Duration.ofMillis(210));
			assertThat(ForgettingTests.this.peer.last(Message.Ping.class).rumors()).first()
				.isEqualTo(rumor(peerUri(), MemberStatus.DEAD, 5));
		}

		@Test
		void isProbedWhenPushPullReportsItAlive() {
			forgotten(MemberStatus.DEAD, 5);
			sync(peerRumor(MemberStatus.ALIVE, 4));
			run(Duration.ofMillis(210));
			assertThat(ForgettingTests.this.peer.received(Message.Ping.class)).hasSize(1);
		}

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "LEFT" })
		void isNotProbedWhenGossipReportsItDeparted(MemberStatus status) {
			forgotten(MemberStatus.LEFT, 5);
			tell(peerRumor(status, 5));
			run(Duration.ofSeconds(10));
			assertThat(ForgettingTests.this.peer.received()).isEmpty();
		}

		@Test
		void isNotProbedByAStoppedNode() {
			forgotten(MemberStatus.DEAD, 5);
			tell(peerRumor(MemberStatus.ALIVE, 5));
			node().protocol().stop();
			run(Duration.ofSeconds(10));
			assertThat(ForgettingTests.this.peer.received()).isEmpty();
		}

		/**
		 * The member may be alive, so the node probes it instead of reporting it as dead.
		 */
		@Test
		void isOmittedFromPushPullResponses() {
			forgotten(MemberStatus.DEAD, 5);
			sync(peerRumor(MemberStatus.ALIVE, 5));
			assertThat(friend().last(Message.SyncAck.class).entries()).extracting(Rumor::uri).doesNotContain(peerUri());
		}

		@Test
		void isRestoredWhenTheApplicationAddsIt() {
			forgotten(MemberStatus.DEAD, 5);
			node().protocol().addMember(peerUri());
			assertThat(Objects.requireNonNull(node().member(peerUri()))).extracting(Member::status, Member::incarnation)
				.containsExactly(MemberStatus.ALIVE, 6L);
		}

		@Test
		void losesItsTombstoneWhenThisNodeTakesItsUri() {
			forgotten(MemberStatus.DEAD, 5);
			mesh().remove(ForgettingTests.this.peer);
			node().moveTo(peerUri());
			assertThat(node().myself()).extracting(Member::status, Member::incarnation)
				.containsExactly(MemberStatus.ALIVE, 6L);
			assertThat(node().protocol().state().tombstones()).isZero();
		}

		@ParameterizedTest
		@CsvSource({ "true", "false" })
		void rejoinsAsANewProcessWithoutState(boolean alsoForgets) {
			forgotten(MemberStatus.DEAD, 5);
			mesh().remove(ForgettingTests.this.peer);
			VirtualNode reborn = mesh().node(2, alsoForgets ? FORGETTING : MembershipOptions.REFERENCE).begin();
			reborn.protocol().join(List.of(node().uri()), 0);
			mesh().until("both know each other", Duration.ofSeconds(5),
					() -> node().sees(reborn, MemberStatus.ALIVE) && reborn.sees(node(), MemberStatus.ALIVE));
			assertThat(reborn.myself().incarnation()).isEqualTo(6);
		}

	}

	/** Adds the peer as alive, and then reports it with the given departed status. */
	private void lost(MemberStatus status, long incarnation) {
		tell(peerRumor(MemberStatus.ALIVE, incarnation));
		this.friend.tellOfLoss(this.node.uri(), peerRumor(status, incarnation));
		run(Duration.ofMillis(1));
	}

	private void forgotten(MemberStatus status, long incarnation) {
		lost(status, incarnation);
		this.peer.introduceTo(this.node);
		run(FORGET_AFTER.plus(DELAY));
		assertThat(statusOfPeer()).isNull();
		assertThat(this.node.protocol().state().tombstones()).isEqualTo(1);
		this.peer.forget();
	}

	private void tell(Rumor rumor) {
		this.friend.tell(this.node.uri(), rumor);
		run(Duration.ofMillis(1));
	}

	private void sync(Rumor entry) {
		this.friend.send(this.node.uri(), new Message.SyncRequest(this.friend.uri(), List.of(entry), List.of()));
		run(Duration.ofMillis(1));
	}

	private VirtualMesh mesh() {
		return this.mesh;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer friend() {
		return this.friend;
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
		this.mesh.advance(duration);
	}

}
