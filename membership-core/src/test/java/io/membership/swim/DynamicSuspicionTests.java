package io.membership.swim;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.state.Suspicion;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the suspicion timeout shrinks as more members confirm the suspicion
 * (Lifeguard §IV.B).
 */
class DynamicSuspicionTests {

	private static final MembershipOptions DYNAMIC = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.DYNAMIC_SUSPICION))
		.build();

	/** Options for a node that raises no suspicions of its own. */
	private static final MembershipOptions GOSSIP_ONLY = DYNAMIC.toBuilder().suspicionEnabled(false).build();

	private static final Duration MOMENT = Duration.ofMillis(2);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(41);

	private final VirtualNode node = this.cluster.node(1, DYNAMIC);

	private final FakePeer suspect = this.cluster.peer(2);

	private final List<FakePeer> others = Stream.of(3, 4, 5, 6, 7)
		.map((n) -> this.cluster.peer(n).answering())
		.toList();

	@Nested
	class GossipedSuspicion {

		@ParameterizedTest
		@CsvSource({ "1, 18000", "2, 10500", "3, 6113", "4, 3000", "5, 3000" })
		void timesOutSoonerWithMoreSuspectingMembers(int suspecters, int millis) {
			begin(GOSSIP_ONLY);
			receiveSuspicionsFrom(suspecters);
			assertThat(untilDead()).isCloseTo(Duration.ofMillis(millis), Duration.ofMillis(10));
		}

		@Test
		void withoutSuspectingMembersGetsTheMaximumTimeout() {
			begin(DYNAMIC);
			others().forEach((other) -> other.gossip(node().uri(), suspicion()));
			assertThat(untilDead()).isCloseTo(Duration.ofSeconds(18), Duration.ofMillis(10));
		}

		@Test
		void accumulatesConfirmations() {
			begin(DYNAMIC);
			receiveSuspicionsFrom(1);
			cluster().advance(Duration.ofSeconds(2));
			others().get(4).gossip(node().uri(), suspicion(uri(4)), suspicion(uri(5)), suspicion(uri(6)));
			assertThat(untilDead()).isCloseTo(Duration.ofSeconds(1), Duration.ofMillis(10));
		}

		@Test
		void confirmedLateLeavesOnlyTheFinalPing() {
			begin(DYNAMIC);
			receiveSuspicionsFrom(1);
			cluster().advance(Duration.ofSeconds(5));
			others().get(4).gossip(node().uri(), suspicion(uri(4), uri(5), uri(6)));
			assertThat(untilDead()).isCloseTo(DYNAMIC.ackTimeout(), MOMENT);
		}

		@Test
		void ofAnOlderIncarnationConfirmsNothing() {
			begin(DYNAMIC);
			suspect().gossip(node().uri(), suspect().alive(2));
			cluster().advance(MOMENT);
			gossip(suspicion(2, uri(3)), suspicion(1, uri(4), uri(5), uri(6)));
			assertThat(localSuspicion().suspectingMembers()).containsExactly(uri(3));
		}

		@Test
		void ofANewerIncarnationRestartsTheSuspicion() {
			begin(DYNAMIC);
			gossip(suspicion(1, uri(3), uri(4)), suspicion(2, uri(5)));
			assertThat(localSuspicion().suspectingMembers()).containsExactly(uri(5));
		}

		@Test
		void thatWasAlreadyRefutedIsIgnored() {
			begin(DYNAMIC);
			gossip(suspicion(1, uri(3)), suspect().alive(2), suspicion(1, uri(4)));
			assertThat(node().statusOf(suspect())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void thatOnlyAddsAConfirmationPublishesNoEvent() {
			begin(DYNAMIC);
			gossip(suspicion(uri(3)));
			int events = node().events().size();
			gossip(suspicion(uri(4)));
			assertThat(node().events()).hasSize(events);
		}

	}

	@Nested
	class Confirmation {

		@Test
		void isGossipedWithAllSuspectingMembers() {
			begin(DYNAMIC);
			gossip(suspicion(uri(3)));
			exhaustRumors();
			gossip(suspicion(uri(4)));
			assertThat(suspectersSentTo(others().get(2))).containsExactly(uri(3), uri(4));
		}

		@Test
		void thatIsAlreadyKnownIsNotGossiped() {
			begin(DYNAMIC);
			gossip(suspicion(uri(3)));
			exhaustRumors();
			gossip(suspicion(uri(3)));
			assertThat(node().protocol().state().pendingRumors()).isZero();
		}

		@Test
		void thatDoesNotShortenTheTimeoutIsNotGossiped() {
			begin(DYNAMIC);
			gossip(suspicion(uri(3), uri(4), uri(5), uri(6)));
			exhaustRumors();
			gossip(suspicion(uri(7)));
			assertThat(node().protocol().state().pendingRumors()).isZero();
		}

		@Test
		void isIgnoredWithoutTheExtension() {
			begin(MembershipOptions.REFERENCE.toBuilder().extensions(Set.of(MembershipExtension.GOSSIP)).build());
			gossip(suspicion(uri(3)));
			exhaustRumors();
			gossip(suspicion(uri(4)));
			assertThat(localSuspicion().suspectingMembers()).containsExactly(uri(3));
		}

		@Test
		void isAddedWhenThisNodesProbeFails() {
			begin(DYNAMIC);
			gossip(suspicion(uri(3)));
			cluster().until("this node confirms the suspicion", Duration.ofSeconds(17),
					() -> localSuspicion().suspectingMembers().contains(node().uri()));
			assertThat(localSuspicion().suspectingMembers()).containsExactly(uri(3), node().uri());
		}

	}

	@Nested
	class LocalSuspicion {

		@Test
		void namesThisNode() {
			begin(DYNAMIC);
			untilSuspect();
			assertThat(suspectersSentTo(others().get(0))).containsExactly(node().uri());
		}

		@Test
		void namesNoMemberWithoutTheExtension() {
			begin(MembershipOptions.REFERENCE);
			untilSuspect();
			cluster().advance(Duration.ofSeconds(2));
			assertThat(others())
				.allSatisfy((other) -> assertThat(other.received()).allSatisfy((message) -> assertThat(message.rumors())
					.allMatch((event) -> event.hasExtensionFields(RumorExtensionFields.NONE))));
		}

		@Test
		void ofThisNodeItselfNamesNoMember() {
			begin(DYNAMIC);
			node().declareSelf(MemberStatus.SUSPECT);
			assertThat(node().parts().capabilities().ownExtensionFields().suspectedBy()).isEmpty();
			assertThat(node().myself().status()).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void continuesWhenThisNodeChangesItsUri() {
			begin(GOSSIP_ONLY);
			gossip(suspicion(uri(3), uri(4), uri(5), uri(6)));
			node().moveTo(uri(20));
			assertThat(untilDead()).isCloseTo(Duration.ofSeconds(3), Duration.ofMillis(10));
		}

		@Test
		void expiresBetweenProtocolPeriods() {
			begin(DYNAMIC);
			cluster().advance(Duration.ofMillis(300));
			gossip(suspicion(uri(3), uri(4), uri(5), uri(6)));
			untilDead();
			assertThat(cluster().time().elapsed().toMillis() % 1000).isBetween(300L, 310L);
		}

	}

	@Nested
	class AckFromTheSuspect {

		@Test
		void restartsTheTimeoutAndKeepsTheConfirmations() {
			begin(GOSSIP_ONLY);
			suspect().answering();
			gossip(suspicion(uri(3)));
			cluster().advance(Duration.ofSeconds(40));
			assertThat(node().statusOf(suspect())).isEqualTo(MemberStatus.SUSPECT);
			assertThat(localSuspicion().suspectingMembers()).containsExactly(uri(3));
		}

	}

	@Nested
	class OptionChange {

		@Test
		void enablingTheExtensionExtendsTheTimeout() {
			begin(MembershipOptions.REFERENCE);
			gossip(suspicion(uri(3)));
			cluster().advance(Duration.ofSeconds(1));
			node().protocol().setOptions(DYNAMIC);
			assertThat(untilDead()).isBetween(Duration.ofSeconds(16), Duration.ofMillis(17_100));
		}

		@Test
		void disablingTheExtensionRestoresTheFixedTimeout() {
			begin(DYNAMIC);
			gossip(suspicion(uri(3)));
			cluster().advance(Duration.ofSeconds(1));
			node().protocol().setOptions(MembershipOptions.REFERENCE);
			assertThat(untilDead()).isBetween(Duration.ofMillis(1900), Duration.ofMillis(3000));
		}

	}

	@Nested
	class MixedCluster {

		/**
		 * Members without dynamic suspicion declare the suspect dead after their fixed
		 * timeout.
		 */
		@Test
		void detectsAFailureAsFastAsTarantool() {
			List<VirtualNode> nodes = Stream.of(11, 12, 13, 14, 15, 16)
				.map((n) -> cluster().node(n, (n % 2 == 0) ? DYNAMIC : MembershipOptions.REFERENCE))
				.toList();
			nodes.forEach((each) -> each.begin(nodes.toArray(VirtualNode[]::new)));
			cluster().advance(Duration.ofSeconds(10));
			VirtualNode victim = nodes.get(0);
			victim.crash();
			Duration dead = cluster().until("dead everywhere", Duration.ofSeconds(20),
					() -> nodes.stream().skip(1).allMatch((each) -> each.sees(victim, MemberStatus.DEAD)));
			assertThat(dead).as(cluster().toString()).isLessThan(Duration.ofSeconds(12));
		}

	}

	private VirtualSwimCluster cluster() {
		return this.cluster;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer suspect() {
		return this.suspect;
	}

	private List<FakePeer> others() {
		return this.others;
	}

	/**
	 * Starts the node with all peers as members. Every peer except the suspect answers.
	 */
	private void begin(MembershipOptions options) {
		this.node.begin(Stream.concat(Stream.of(this.suspect), this.others.stream()).toArray(FakePeer[]::new));
		this.node.protocol().setOptions(options);
	}

	private void receiveSuspicionsFrom(int suspecters) {
		this.others.stream().limit(suspecters).forEach((other) -> gossip(suspicion(other.uri())));
	}

	private void gossip(Rumor... rumors) {
		this.others.get(4).gossip(this.node.uri(), rumors);
		this.cluster.advance(MOMENT);
	}

	private Rumor suspicion(MemberUri... suspecters) {
		return suspicion(1, suspecters);
	}

	private Rumor suspicion(long incarnation, MemberUri... suspecters) {
		return new Rumor(this.suspect.uri(), MemberStatus.SUSPECT, incarnation, null, 0,
				RumorExtensionFields.ofSuspicion(Arrays.asList(suspecters), List.of()));
	}

	private Suspicion localSuspicion() {
		return this.node.parts().table().suspicionOf(this.suspect.uri());
	}

	private void untilSuspect() {
		this.cluster.until("suspect", Duration.ofSeconds(20), () -> this.node.sees(this.suspect, MemberStatus.SUSPECT));
	}

	private Duration untilDead() {
		return this.cluster.until("dead", Duration.ofSeconds(30),
				() -> this.node.sees(this.suspect, MemberStatus.DEAD));
	}

	/** Pings the node until its ACKs have carried all pending rumors. */
	private void exhaustRumors() {
		while (this.node.protocol().state().pendingRumors() > 0) {
			this.others.get(4).ping(this.node.uri());
			this.cluster.advance(MOMENT);
		}
	}

	/** Returns the suspecting members listed in the next rumor about the suspect. */
	private List<MemberUri> suspectersSentTo(FakePeer other) {
		other.clearReceived();
		other.ping(this.node.uri());
		this.cluster.advance(MOMENT);
		return other.last(Message.Ack.class)
			.rumors()
			.stream()
			.filter((event) -> event.uri().equals(this.suspect.uri()))
			.findFirst()
			.orElseThrow()
			.extensionFields()
			.suspectedBy();
	}

}
