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
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.Samples.payload;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests incarnations that arrive without their payload or boot ID. This happens if the
 * sender suspects the member, has no room in the packet, or lacks the data. The missing
 * part counts as an update when it arrives later.
 */
class UntoldTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.IDENTITY))
		.build();

	private static final Duration A_MOMENT = Duration.ofMillis(2);

	private static final long FIRST = 11;

	private static final long SECOND = 4_000_000_000L;

	private final VirtualMesh mesh = new VirtualMesh(73);

	private final VirtualNode node = this.mesh.node(1, OPTIONS);

	private final FakePeer teller = this.mesh.peer(2).answering();

	private final FakePeer owner = this.mesh.peer(3).answering();

	@Nested
	class APayloadThatIsMissing {

		@Test
		void isLearnedLater() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			assertThat(payloadOfOwner()).isEmpty();
			tell(rumorOfOwner(MemberStatus.ALIVE, 2, "new"));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "new"));
			assertThat(node().events()).last()
				.isInstanceOfSatisfying(MemberPayloadChangedEvent.class,
						(event) -> assertThat(event.previous()).isEmpty());
		}

		@Test
		void isGossipedWhenItIsLearned() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			run(Duration.ofSeconds(20));
			Rumor news = rumorOfOwner(MemberStatus.ALIVE, 2, "new").withTimeToLive(3);
			tell(news);
			assertThat(toldOfOwner()).isEqualTo(news.withTimeToLive(2));
		}

		@Test
		void isLearnedForASuspectWithoutEndingTheSuspicion() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			tell(rumorOfOwner(MemberStatus.SUSPECT, 2, null));
			tell(rumorOfOwner(MemberStatus.ALIVE, 2, "new"));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "new"));
			assertThat(node().statusOf(UntoldTests.this.owner)).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void isLearnedForAMemberThatWasAddedByUri() {
			begin();
			node().protocol().addMember(UntoldTests.this.owner.uri());
			tell(rumorOfOwner(MemberStatus.ALIVE, 1, "new"));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "new"));
		}

		@Test
		void isNotTakenFromAnotherIncarnation() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			tell(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			assertThat(payloadOfOwner()).isEmpty();
		}

		@Test
		void isLearnedOnce() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			tell(rumorOfOwner(MemberStatus.ALIVE, 2, "new"));
			tell(rumorOfOwner(MemberStatus.ALIVE, 2, "other"));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "new"));
		}

	}

	@Nested
	class ThePayloadBefore {

		@Test
		void isShownUntilTheNewOneArrives() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			tell(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			assertThat(payloadOfOwner()).isEqualTo(Map.of("k", "old"));
		}

		/**
		 * Nodes that have the new payload would ignore the old one, but all other nodes
		 * would keep it.
		 */
		@Test
		void isNotGossipedWithTheNewIncarnation() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			tell(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			run(Duration.ofSeconds(20));
			assertThat(toldOfOwner()).isEqualTo(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			teller().send(node().uri(), new Message.SyncRequest(teller().uri(), List.of(), List.of()));
			run(A_MOMENT);
			assertThat(teller().last(Message.SyncAck.class).entries())
				.contains(rumorOfOwner(MemberStatus.ALIVE, 2, null));
		}

		@Test
		void isKeptWhenTheMemberIsSuspectedOrLeaves() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, "old"));
			tell(rumorOfOwner(MemberStatus.SUSPECT, 1, null), rumorOfOwner(MemberStatus.LEFT, 1, null));
			run(Duration.ofSeconds(20));
			assertThat(toldOfOwner()).isEqualTo(rumorOfOwner(MemberStatus.LEFT, 1, "old"));
		}

	}

	@Nested
	class ABootIdThatIsMissing {

		@Test
		void revealsARestartWhenItArrives() {
			begin(process(1, FIRST));
			tell(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			tell(process(2, SECOND));
			assertThat(bootIdOfOwner()).isEqualTo(SECOND);
			assertThat(node().events()).last().isInstanceOfSatisfying(MemberIncarnationChangedEvent.class, (event) -> {
				assertThat(event.evidence().restarted()).isTrue();
				assertThat(event.previous()).isEqualTo(event.member().incarnation());
			});
			assertThat(toldOfOwner().bootId()).isEqualTo(SECOND);
		}

		@Test
		void publishesNoEventForTheSameProcess() {
			begin(process(1, FIRST));
			tell(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			int events = node().events().size();
			tell(process(2, FIRST));
			assertThat(node().events()).hasSize(events);
		}

		@Test
		void publishesNoEventIfItIsTheFirstBootId() {
			begin(rumorOfOwner(MemberStatus.ALIVE, 1, null));
			int events = node().events().size();
			tell(process(1, FIRST));
			assertThat(bootIdOfOwner()).isEqualTo(FIRST);
			assertThat(node().events()).hasSize(events);
		}

		@Test
		void isNotReplacedByThePreviousBootIdInGossip() {
			begin(process(1, FIRST));
			tell(rumorOfOwner(MemberStatus.ALIVE, 2, null));
			run(Duration.ofSeconds(20));
			assertThat(toldOfOwner().bootId()).isEqualTo(Supplement.UNKNOWN);
		}

		/**
		 * Otherwise two processes with the same URI and incarnation would cause updates
		 * indefinitely.
		 */
		@Test
		void isLearnedOnce() {
			begin(process(1, FIRST));
			tell(process(1, SECOND));
			assertThat(bootIdOfOwner()).isEqualTo(FIRST);
		}

	}

	@Nested
	class LargePayloads {

		/**
		 * A rumor about the recipient could fill the packet with the recipient's own
		 * payload.
		 */
		@ParameterizedTest
		@ValueSource(booleans = { true, false })
		void convergeQuicklyAfterAllMembersChangeThemAtOnce(boolean extended) {
			MembershipOptions options = extended ? MembershipOptions.DEFAULTS : MembershipOptions.REFERENCE;
			List<VirtualNode> nodes = new ArrayList<>();
			for (int i = 11; i <= 22; i++) {
				nodes.add(mesh().node(i, options));
			}
			nodes.forEach((each) -> each.begin(nodes.toArray(VirtualNode[]::new)));
			run(Duration.ofSeconds(5));
			nodes.forEach((each) -> each.protocol().setPayload(Map.of("k", "x".repeat(800))));
			mesh().until("all know all payloads", Duration.ofSeconds(extended ? 10 : 30),
					() -> nodes.stream()
						.allMatch((each) -> nodes.stream()
							.allMatch((other) -> each.member(other.uri()).payload().containsKey("k"))));
		}

	}

	private void begin(Rumor... known) {
		this.node.begin(this.teller);
		run(A_MOMENT);
		tell(known);
	}

	private void tell(Rumor... rumors) {
		this.teller.tell(this.node.uri(), rumors);
		run(A_MOMENT);
	}

	private void run(Duration duration) {
		this.mesh.advance(duration);
	}

	private Rumor rumorOfOwner(MemberStatus status, long incarnation, @Nullable String value) {
		return new Rumor(this.owner.uri(), status, incarnation, (value != null) ? payload("k", value) : null, 0);
	}

	private Rumor process(long incarnation, long bootId) {
		return rumorOfOwner(MemberStatus.ALIVE, incarnation, null).with(Supplement.ofSelf(0, bootId));
	}

	private @Nullable Long bootIdOfOwner() {
		return this.node.member(this.owner.uri()).bootId();
	}

	private Map<String, ?> payloadOfOwner() {
		return this.node.member(this.owner.uri()).payload();
	}

	/** Returns the rumor about the owner that the node sends to other members. */
	private Rumor toldOfOwner() {
		this.teller.ping(this.node.uri());
		run(A_MOMENT);
		return this.teller.last(Message.Ack.class)
			.rumors()
			.stream()
			.filter((event) -> event.uri().equals(this.owner.uri()))
			.findFirst()
			.orElseThrow();
	}

	private VirtualMesh mesh() {
		return this.mesh;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer teller() {
		return this.teller;
	}

}
