package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.MemberIncarnationChangedEvent;
import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.payload;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests incarnations that arrive without their payload or their boot ID (the ID that
 * distinguishes a member's processes). This happens if the sender suspects the member,
 * has no room in the packet, or lacks the data. The missing part counts as an update when
 * it arrives later.
 */
class MissingPayloadAndBootIdTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.IDENTITY))
		.build();

	private static final Duration MOMENT = Duration.ofMillis(2);

	private static final long FIRST_BOOT_ID = 11;

	private static final long SECOND_BOOT_ID = 4_000_000_000L;

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(73);

	private final VirtualNode node = this.cluster.node(1, OPTIONS);

	private final FakePeer gossiper = this.cluster.peer(2).answering();

	private final FakePeer owner = this.cluster.peer(3).answering();

	@Nested
	class MissingPayload {

		@Test
		void isLearnedLater() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			assertThat(payloadOfOwner()).isEmpty();
			gossip(rumorOfOwner(MemberStatus.ALIVE, 2, "new"));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "new"));
			assertThat(node().events()).last()
				.isInstanceOfSatisfying(MemberPayloadChangedEvent.class,
						(event) -> assertThat(event.previous()).isEmpty());
		}

		@Test
		void isGossipedWhenItIsLearned() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			run(Duration.ofSeconds(20));
			Rumor update = rumorOfOwner(MemberStatus.ALIVE, 2, "new").withTimeToLive(3);
			gossip(update);
			assertThat(gossipedRumorOfOwner()).isEqualTo(update.withTimeToLive(2));
		}

		@Test
		void isLearnedForASuspectWithoutEndingTheSuspicion() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			gossip(rumorOfOwner(MemberStatus.SUSPECT, 2, null));
			gossip(rumorOfOwner(MemberStatus.ALIVE, 2, "new"));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "new"));
			assertThat(node().statusOf(MissingPayloadAndBootIdTests.this.owner)).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void isLearnedForAMemberThatWasAddedByUri() {
			begin();
			node().protocol().addMember(MissingPayloadAndBootIdTests.this.owner.uri());
			gossip(rumorOfOwner(MemberStatus.ALIVE, 1, "new"));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "new"));
		}

		@Test
		void isNotTakenFromAnotherIncarnation() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			gossip(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			assertThat(payloadOfOwner()).isEmpty();
		}

		@Test
		void isLearnedOnce() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			gossip(rumorOfOwner(MemberStatus.ALIVE, 2, "new"));
			gossip(rumorOfOwner(MemberStatus.ALIVE, 2, "other"));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "new"));
		}

	}

	@Nested
	class PreviousPayload {

		@Test
		void isShownUntilTheNewOneArrives() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			gossip(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "old"));
		}

		/**
		 * The old payload must not be gossiped with the new incarnation. Nodes that do
		 * not have the new payload yet would take the old one as current and keep it.
		 */
		@Test
		void isNotGossipedWithTheNewIncarnation() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			gossip(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			run(Duration.ofSeconds(20));
			assertThat(gossipedRumorOfOwner()).isEqualTo(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			gossiper().send(node().uri(), new Message.SyncRequest(gossiper().uri(), List.of(), List.of()));
			run(MOMENT);
			assertThat(gossiper().last(Message.SyncAck.class).entries())
				.contains(rumorOfOwner(MemberStatus.ALIVE, 2, null));
		}

		@Test
		void isKeptWhenTheMemberIsSuspectedOrLeaves() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			gossip(rumorOfOwner(MemberStatus.SUSPECT, 1, null), rumorOfOwner(MemberStatus.LEFT, 1, null));
			run(Duration.ofSeconds(20));
			assertThat(gossipedRumorOfOwner()).isEqualTo(rumorOfOwner(MemberStatus.LEFT, 1, "old"));
		}

	}

	@Nested
	class MissingBootId {

		@Test
		void revealsARestartWhenItArrives() {
			begin(rumorWithBootId(1, FIRST_BOOT_ID));
			gossip(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			gossip(rumorWithBootId(2, SECOND_BOOT_ID));
			assertThat(bootIdOfOwner()).isEqualTo(SECOND_BOOT_ID);
			assertThat(node().events()).last().isInstanceOfSatisfying(MemberIncarnationChangedEvent.class, (event) -> {
				assertThat(event.evidence().restarted()).isTrue();
				assertThat(event.previous()).isEqualTo(event.member().incarnation());
			});
			assertThat(gossipedRumorOfOwner().bootId()).isEqualTo(SECOND_BOOT_ID);
		}

		@Test
		void publishesNoEventForTheSameProcess() {
			begin(rumorWithBootId(1, FIRST_BOOT_ID));
			gossip(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			int events = node().events().size();
			gossip(rumorWithBootId(2, FIRST_BOOT_ID));
			assertThat(node().events()).hasSize(events);
		}

		@Test
		void publishesNoEventIfItIsTheFirstBootId() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, null));
			int events = node().events().size();
			gossip(rumorWithBootId(1, FIRST_BOOT_ID));
			assertThat(bootIdOfOwner()).isEqualTo(FIRST_BOOT_ID);
			assertThat(node().events()).hasSize(events);
		}

		@Test
		void isNotReplacedByThePreviousBootIdInGossip() {
			begin(rumorWithBootId(1, FIRST_BOOT_ID));
			gossip(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			run(Duration.ofSeconds(20));
			assertThat(gossipedRumorOfOwner().bootId()).isEqualTo(RumorExtensionFields.UNKNOWN);
		}

		/**
		 * A node learns the boot ID of an incarnation only once. Otherwise, two processes
		 * with the same URI and incarnation would overwrite each other's boot ID
		 * indefinitely.
		 */
		@Test
		void isLearnedOnce() {
			begin(rumorWithBootId(1, FIRST_BOOT_ID));
			gossip(rumorWithBootId(1, SECOND_BOOT_ID));
			assertThat(bootIdOfOwner()).isEqualTo(FIRST_BOOT_ID);
		}

	}

	@Nested
	class LargePayloads {

		/**
		 * Convergence would be slow if senders filled their packets with the recipient's
		 * own payload, which the recipient already has.
		 */
		@ParameterizedTest
		@ValueSource(booleans = { true, false })
		void convergeQuicklyAfterAllMembersChangeThemAtOnce(boolean extended) {
			MembershipOptions options = extended ? MembershipOptions.DEFAULTS : MembershipOptions.REFERENCE;
			List<VirtualNode> nodes = new ArrayList<>();
			for (int i = 11; i <= 22; i++) {
				nodes.add(cluster().node(i, options));
			}
			nodes.forEach((each) -> each.begin(nodes.toArray(VirtualNode[]::new)));
			run(Duration.ofSeconds(5));
			nodes.forEach((each) -> each.protocol().setPayload(Map.of("k", "x".repeat(800))));
			cluster().until("all know all payloads", Duration.ofSeconds(extended ? 10 : 30),
					() -> nodes.stream()
						.allMatch((each) -> nodes.stream()
							.allMatch((other) -> each.member(other.uri()).payload().containsKey("k"))));
		}

	}

	private void begin(Rumor... known) {
		this.node.begin(this.gossiper);
		run(MOMENT);
		gossip(known);
	}

	private void gossip(Rumor... rumors) {
		this.gossiper.gossip(this.node.uri(), rumors);
		run(MOMENT);
	}

	private void run(Duration duration) {
		this.cluster.advance(duration);
	}

	private Rumor rumorOfOwner(MemberStatus status, long incarnation, @Nullable String value) {
		return new Rumor(this.owner.uri(), status, incarnation, (value != null) ? payload("k", value) : null, 0);
	}

	private Rumor rumorWithBootId(long incarnation, long bootId) {
		return rumorOfOwner(MemberStatus.ALIVE, incarnation, null).with(RumorExtensionFields.ofSelf(0, bootId));
	}

	private @Nullable Long bootIdOfOwner() {
		return this.node.member(this.owner.uri()).bootId();
	}

	private Map<String, ?> payloadOfOwner() {
		return this.node.member(this.owner.uri()).payload();
	}

	/** Returns the rumor about the owner that the node sends to other members. */
	private Rumor gossipedRumorOfOwner() {
		this.gossiper.introduceTo(this.node);
		this.gossiper.ping(this.node.uri());
		run(MOMENT);
		return this.gossiper.last(Message.Ack.class)
			.rumors()
			.stream()
			.filter((event) -> event.uri().equals(this.owner.uri()))
			.findFirst()
			.orElseThrow();
	}

	private VirtualSwimCluster cluster() {
		return this.cluster;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer gossiper() {
		return this.gossiper;
	}

}
