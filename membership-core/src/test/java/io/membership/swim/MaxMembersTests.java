package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberRemovedEvent;
import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Rumor;

import static io.membership.swim.Samples.alive;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the member limit. The node may hold ten members: itself, a peer that gossips
 * about other members, and eight of those members.
 */
class MaxMembersTests {

	private static final int MOST = 10;

	/** The number of the first member that the peer gossips about. */
	private static final int FIRST = 3;

	/** Options with periods so long that no member is probed or reaped during a test. */
	private static final MembershipOptions OPTIONS = MembershipOptions.builder()
		.protocolPeriod(Duration.ofHours(1))
		.antiEntropyPeriod(Duration.ofHours(1))
		.suspectTimeout(Duration.ofHours(1))
		.maxMembers(MOST)
		.build();

	/**
	 * Options with the default periods and a suspect timeout that outlasts every test.
	 */
	private static final MembershipOptions LIVELY = MembershipOptions.builder()
		.suspectTimeout(Duration.ofHours(1))
		.maxMembers(MOST)
		.build();

	private final VirtualMesh mesh = new VirtualMesh(11);

	private final VirtualNode node = this.mesh.node(1, OPTIONS).begin();

	private final FakePeer friend = this.mesh.peer(2).announcing(Ability.VIEW_DIGEST.bit());

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	@BeforeEach
	void listen() {
		this.log.start();
		logger().addAppender(this.log);
		tell(this.friend.alive(1));
	}

	@AfterEach
	void stopListening() {
		logger().detachAppender(this.log);
	}

	private static Logger logger() {
		return (Logger) LoggerFactory.getLogger(Admission.class);
	}

	@Nested
	class AStranger {

		@Test
		void isAddedWhileThereIsRoom() {
			tellOf(MemberStatus.ALIVE, FIRST, MOST);
			assertThat(size()).isEqualTo(MOST);
			assertThat(refusals()).isZero();
			assertThat(warnings()).isEmpty();
		}

		@ParameterizedTest
		@EnumSource
		void isNotAddedToAFullTable(MemberStatus status) {
			full(MemberStatus.ALIVE);
			tell(rumor(uri(99), status, 5));
			assertThat(status(99)).isNull();
			assertThat(refusals()).isEqualTo(1);
			assertThat(node().events()).extracting((event) -> event.member().uri()).doesNotContain(uri(99));
		}

		@Test
		void isNotGossiped() {
			full(MemberStatus.ALIVE);
			tell(alive(99));
			friend().ping(node().uri(), friend().alive(1));
			run();
			assertThat(friend().last(Message.Ack.class).rumors()).extracting(Rumor::uri)
				.contains(uri(MOST))
				.doesNotContain(uri(99));
		}

		@Test
		void isNotAddedByPushPull() {
			full(MemberStatus.ALIVE);
			friend().send(node().uri(), new Message.SyncAck(friend().uri(), List.of(alive(99)), List.of()));
			run();
			assertThat(status(99)).isNull();
			assertThat(refusals()).isEqualTo(1);
		}

		@Test
		void stillReceivesAcks() {
			full(MemberStatus.ALIVE);
			FakePeer stranger = mesh().peer(99);
			stranger.ping(node().uri(), stranger.alive(1));
			run();
			assertThat(stranger.received(Message.Ack.class)).hasSize(1);
		}

		@Test
		void isAddedAfterAMemberIsRemoved() {
			full(MemberStatus.ALIVE);
			tell(alive(99));
			node().protocol().removeMember(uri(FIRST));
			tell(alive(99));
			assertThat(status(99)).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isAddedAfterTheLimitIsRaised() {
			full(MemberStatus.ALIVE);
			tell(alive(99));
			node().protocol().setOptions(OPTIONS.toBuilder().maxMembers(MOST + 1).build());
			tell(alive(99));
			assertThat(status(99)).isEqualTo(MemberStatus.ALIVE);
		}

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "NON_DECRYPTABLE", "LEFT" })
		void isPingedAsSoonAsAMemberDeparts(MemberStatus status) {
			full(MemberStatus.ALIVE);
			FakePeer stranger = refusedPeer();
			friend().tellOfLoss(node().uri(), rumor(uri(FIRST), status, 1));
			run();
			assertThat(stranger.received(Message.Ping.class)).hasSize(1);
		}

		@Test
		void isPingedAsSoonAsTheLimitIsRaised() {
			full(MemberStatus.ALIVE);
			FakePeer stranger = refusedPeer();
			node().protocol().setOptions(OPTIONS.toBuilder().maxMembers(MOST + 1).build());
			run();
			assertThat(stranger.received(Message.Ping.class)).hasSize(1);
		}

		@Test
		void isNotPingedWhileTheTableIsFull() {
			full(MemberStatus.ALIVE);
			FakePeer stranger = refusedPeer();
			tell(rumor(uri(FIRST), MemberStatus.SUSPECT, 1));
			run();
			assertThat(stranger.received()).isEmpty();
		}

		private FakePeer refusedPeer() {
			FakePeer stranger = mesh().peer(99);
			tell(stranger.alive(1));
			assertThat(node().statusOf(stranger)).isNull();
			return stranger;
		}

		@Test
		void isAddedIfItIsASeed() {
			full(MemberStatus.ALIVE);
			node().protocol().join(List.of(uri(99)), 0);
			tell(alive(99));
			assertThat(status(99)).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isAddedIfTheApplicationAddsIt() {
			full(MemberStatus.ALIVE);
			node().protocol().addMember(uri(99));
			assertThat(status(99)).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isAddedIfItIsRestoredFromSavedState() {
			full(MemberStatus.ALIVE);
			node().protocol().remember(List.of(alive(99)));
			assertThat(status(99)).isEqualTo(MemberStatus.ALIVE);
		}

	}

	@Nested
	class Members {

		@Test
		void areStillUpdatedInAFullTable() {
			full(MemberStatus.ALIVE);
			tell(alive(99));
			tell(rumor(uri(FIRST), MemberStatus.SUSPECT, 1), rumor(uri(FIRST + 1), MemberStatus.ALIVE, 7));
			assertThat(status(FIRST)).isEqualTo(MemberStatus.SUSPECT);
			assertThat(node().member(uri(FIRST + 1))).hasFieldOrPropertyWithValue("incarnation", 7L);
		}

		@Test
		void stayWhenTheLimitIsLowered() {
			full(MemberStatus.ALIVE);
			node().protocol().setOptions(OPTIONS.toBuilder().maxMembers(5).build());
			assertThat(size()).isEqualTo(MOST);
			node().protocol().removeMember(uri(FIRST));
			tell(alive(99));
			assertThat(status(99)).isNull();
		}

		@Test
		void mayMoveToAnotherUri() {
			full(MemberStatus.ALIVE);
			node().moveTo(uri(99));
			assertThat(node().myself().status()).isEqualTo(MemberStatus.ALIVE);
		}

	}

	@Nested
	class WhoIsGone {

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "NON_DECRYPTABLE", "LEFT" })
		void isEvictedForALiveMember(MemberStatus status) {
			full(status);
			tell(alive(98), rumor(uri(99), MemberStatus.SUSPECT, 1));
			assertThat(status(98)).isEqualTo(MemberStatus.ALIVE);
			assertThat(status(99)).isEqualTo(MemberStatus.SUSPECT);
			assertThat(size()).isEqualTo(MOST);
			assertThat(refusals()).isZero();
			assertThat(warnings()).isEmpty();
		}

		@Test
		void isEvictedInOrderOfDepartureWithNeverSeenMembersFirst() {
			tell(alive(FIRST), alive(FIRST + 1));
			lose(FIRST + 1);
			lose(FIRST);
			tellOf(MemberStatus.DEAD, FIRST + 2, MOST);
			tellOf(MemberStatus.ALIVE, 91, 96);
			assertThat(size()).isEqualTo(MOST);
			assertThat(status(FIRST + 1)).isEqualTo(MemberStatus.DEAD);
			tell(alive(97));
			assertThat(status(FIRST + 1)).isNull();
			assertThat(status(FIRST)).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void isNotEvictedForAnotherDepartedMember() {
			full(MemberStatus.LEFT);
			tell(rumor(uri(99), MemberStatus.DEAD, 5));
			assertThat(status(99)).isNull();
			assertThat(refusals()).isEqualTo(1);
		}

		@Test
		void evictionPublishesARemovedEvent() {
			full(MemberStatus.DEAD);
			tell(alive(99));
			assertThat(node().events()).filteredOn(MemberRemovedEvent.class::isInstance)
				.singleElement()
				.extracting("member.uri", "evidence")
				.containsExactly(uri(FIRST), Evidence.own(Cause.DISPLACED));
		}

		@Test
		void leavesATombstone() {
			full(MemberStatus.DEAD);
			tell(alive(99));
			assertThat(node().protocol().state().tombstones()).isEqualTo(1);
			node().protocol().removeMember(uri(99));
			tell(alive(FIRST));
			assertThat(status(FIRST)).isNull();
		}

		/**
		 * Without a tombstone, nodes with full tables would keep reviving the member for
		 * each other.
		 */
		@Test
		void leavesATombstoneWithoutTheExtensionToo() {
			node().protocol().setOptions(MembershipOptions.REFERENCE.toBuilder().maxMembers(MOST).build());
			full(MemberStatus.DEAD);
			tell(alive(99));
			node().protocol().removeMember(uri(99));
			tell(alive(FIRST));
			assertThat(status(FIRST)).isNull();
		}

		@Test
		void leavesATombstoneIfItWasNeverAdmitted() {
			full(MemberStatus.ALIVE);
			tell(rumor(uri(99), MemberStatus.DEAD, 1));
			node().protocol().removeMember(uri(FIRST));
			tell(alive(99));
			assertThat(status(99)).isNull();
		}

		/** The node keeps contacting an evicted seed while the seed is missing. */
		@Test
		void isEvictedEvenIfItIsASeed() {
			node().protocol().join(List.of(uri(FIRST)), 0);
			full(MemberStatus.DEAD);
			tellOf(MemberStatus.ALIVE, 91, 97);
			assertThat(status(FIRST)).isEqualTo(MemberStatus.DEAD);
			tell(alive(98));
			assertThat(status(FIRST)).isNull();
			assertThat(status(98)).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isNotAddedToAFullTableEvenIfItIsASeed() {
			node().protocol().join(List.of(uri(99)), 0);
			full(MemberStatus.ALIVE);
			tell(rumor(uri(99), MemberStatus.LEFT, 1));
			assertThat(status(99)).isNull();
		}

		@Test
		void staysIfItIsThisNode() {
			ProtocolFixture context = Unwired.context(VirtualEnvironment.lonely(), () -> OPTIONS, uri(1));
			MemberTable table = context.table();
			Admission admission = Samples.admission(context, (uri, whenDone) -> {
			});
			table.adopt(rumor(uri(1), MemberStatus.DEAD, 1), Samples.EVIDENCE);
			for (int number = 2; number <= MOST + 1; number++) {
				Evidence evidence = Evidence.reported(Cause.RUMOR, uri(2));
				if (admission.admits(alive(number), evidence)) {
					table.adopt(alive(number), evidence);
				}
			}
			assertThat(table.self().status()).isEqualTo(MemberStatus.DEAD);
			assertThat(table.size()).isEqualTo(MOST);
		}

	}

	@Nested
	class TheWarning {

		@Test
		void isLoggedOnceForManyRejections() {
			full(MemberStatus.ALIVE);
			tellOf(MemberStatus.ALIVE, 1000, 11_000);
			tellOf(MemberStatus.DEAD, 1000, 1100);
			assertThat(refusals()).isEqualTo(10_001 + 101);
			assertThat(warnings()).singleElement().asString().contains("m1000:3301", "maxMembers=10");
		}

		@Test
		void isLoggedAgainAfterTheTableHadRoom() {
			full(MemberStatus.ALIVE);
			tell(alive(99));
			node().protocol().removeMember(uri(FIRST));
			tell(alive(98), alive(99));
			assertThat(warnings()).hasSize(2);
		}

		@Test
		void isNotLoggedAgainAfterAnEviction() {
			full(MemberStatus.ALIVE);
			tell(alive(99));
			lose(FIRST);
			tell(alive(98), alive(99));
			assertThat(status(98)).isEqualTo(MemberStatus.ALIVE);
			assertThat(warnings()).hasSize(1);
		}

	}

	@Nested
	class TheViewDigest {

		@Test
		void isAdvertisedWhileAFullTableRejectsNoMember() {
			full(MemberStatus.ALIVE);
			assertThat(compares()).isTrue();
		}

		@Test
		void isWithdrawnWhenALiveMemberIsRejected() {
			full(MemberStatus.ALIVE);
			tell(alive(99));
			assertThat(compares()).isFalse();
		}

		@Test
		void isKeptWhenOnlyADeadMemberIsRejected() {
			full(MemberStatus.ALIVE);
			tell(rumor(uri(99), MemberStatus.DEAD, 1));
			assertThat(compares()).isTrue();
		}

		@Test
		void isRestoredWhenThereIsRoom() {
			full(MemberStatus.ALIVE);
			tell(alive(99));
			node().protocol().removeMember(uri(FIRST));
			run();
			assertThat(compares()).isTrue();
		}

		@Test
		void isRestoredWhenTheLimitIsRaised() {
			full(MemberStatus.ALIVE);
			tell(alive(99));
			node().protocol().setOptions(OPTIONS.toBuilder().maxMembers(2 * MOST).build());
			assertThat(compares()).isTrue();
		}

		@Test
		void isNotRestoredWhileTheTableIsNearlyFull() {
			node().protocol().setOptions(OPTIONS.toBuilder().maxMembers(80).build());
			tellOf(MemberStatus.ALIVE, FIRST, 81);
			IntStream.range(FIRST, FIRST + 9).forEach((number) -> node().protocol().removeMember(uri(number)));
			run();
			assertThat(size()).isEqualTo(71);
			assertThat(compares()).isFalse();
			node().protocol().removeMember(uri(FIRST + 9));
			run();
			assertThat(compares()).isTrue();
		}

		/** The node can detect the end of the rejections only by waiting. */
		@Test
		void isRestoredWhenAFullTableStopsRejectingMembers() {
			node().protocol().setOptions(LIVELY);
			FakePeer stranger = mesh().peer(99).answering();
			tellOf(MemberStatus.ALIVE, FIRST, MOST);
			tell(stranger.alive(1));
			friend().answering();
			mesh().advance(LIVELY.antiEntropyPeriod().multipliedBy(2));
			assertThat(compares()).isTrue();
		}

		@Test
		void isNotRestoredWhileARejectedMemberIsAlive() {
			node().protocol().setOptions(LIVELY);
			FakePeer stranger = mesh().peer(99);
			tellOf(MemberStatus.ALIVE, FIRST, MOST);
			tell(stranger.alive(1));
			for (int second = 0; second < 60; second++) {
				stranger.received(Message.Ping.class)
					.forEach((ping) -> stranger.ack(node().uri(), ping.data(), stranger.alive(1)));
				stranger.forget();
				mesh().advance(Duration.ofSeconds(1));
			}
			assertThat(compares()).isFalse();
		}

		@Test
		void isNotChangedAfterTheNodeStops() {
			full(MemberStatus.ALIVE);
			friend().tell(node().uri(), alive(99));
			mesh().advance(Duration.ofNanos(200_000));
			long incarnation = node().myself().incarnation();
			node().protocol().stop();
			run();
			assertThat(node().myself().incarnation()).isEqualTo(incarnation);
		}

		/**
		 * Returns whether the node compares digests, and asserts that its own rumor
		 * advertises the same.
		 */
		private boolean compares() {
			friend().forget();
			friend().ping(node().uri());
			run();
			boolean digest = node().parts().abilities().digest() != null;
			Rumor self = friend().last(Message.Ack.class)
				.rumors()
				.stream()
				.filter((event) -> event.uri().equals(node().uri()))
				.findFirst()
				.orElseThrow();
			assertThat(Ability.VIEW_DIGEST.isIn(self.supplement().abilities())).isEqualTo(digest);
			return digest;
		}

	}

	/** Fills the table with members that all have the given status. */
	private void full(MemberStatus status) {
		tellOf(status, FIRST, MOST);
		assertThat(size()).isEqualTo(MOST);
	}

	private void tellOf(MemberStatus status, int first, int last) {
		for (int number = first; number <= last; number += 20) {
			tell(IntStream.rangeClosed(number, Math.min(number + 19, last))
				.mapToObj((each) -> rumor(uri(each), status, 1))
				.toArray(Rumor[]::new));
		}
	}

	private void tell(Rumor... rumors) {
		this.friend.tell(this.node.uri(), rumors);
		run();
	}

	/** Reports the death of an alive member to the node. */
	private void lose(int number) {
		this.friend.tellOfLoss(this.node.uri(), rumor(uri(number), MemberStatus.DEAD, 1));
		run();
	}

	private void run() {
		this.mesh.advance(Duration.ofMillis(1));
	}

	private int size() {
		return this.node.environment().view().size();
	}

	private @Nullable MemberStatus status(int number) {
		return this.node.statusOf(this.mesh.peer(number));
	}

	private long refusals() {
		return this.node.environment()
			.counts()
			.dropped()
			.stream()
			.filter((reason) -> reason == DropReason.TOO_MANY_MEMBERS)
			.count();
	}

	private List<String> warnings() {
		return this.log.list.stream()
			.filter((event) -> event.getLevel() == Level.WARN)
			.map(ILoggingEvent::getFormattedMessage)
			.toList();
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

}
