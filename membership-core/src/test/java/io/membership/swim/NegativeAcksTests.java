package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests negative acknowledgments: an indirect prober sends a NACK if the target does not
 * answer it either (Lifeguard §IV.A).
 */
class NegativeAcksTests {

	private static final MembershipOptions WITH_NACK = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.NEGATIVE_ACKS, MembershipExtension.LOCAL_HEALTH,
				MembershipExtension.DYNAMIC_SUSPICION))
		.build();

	private static final Duration MOMENT = Duration.ofMillis(2);

	private static final Duration PERIOD = Duration.ofSeconds(1);

	private static final Duration NACK_DELAY = Duration.ofMillis(160);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(43);

	private final VirtualNode node = this.cluster.node(1, WITH_NACK);

	private final FakePeer target = this.cluster.peer(2);

	@Nested
	class IndirectProber {

		private final FakePeer prober = cluster().peer(3);

		@Test
		void sendsANackShortlyBeforeTheAckTimeout() {
			ProbeData probe = requestProbe();
			cluster().advance(NACK_DELAY);
			assertThat(nacks()).isEmpty();
			cluster().advance(MOMENT);
			assertThat(nacks()).extracting(Message.Nack::sender, Message.Nack::data, Message.Nack::refused)
				.containsExactly(tuple(node().uri(), probe, false));
		}

		@Test
		void forwardsTheProbe() {
			ProbeData probe = requestProbe();
			cluster().advance(MOMENT);
			assertThat(target().last(Message.Ping.class).data()).isEqualTo(probe);
		}

		@Test
		void sendsNoNackIfTheTargetAnswers() {
			ProbeData probe = requestProbe();
			cluster().advance(MOMENT);
			target().ack(node().uri(), probe);
			cluster().advance(PERIOD);
			assertThat(this.prober.received(Message.Ack.class)).hasSize(1);
			assertThat(nacks()).isEmpty();
		}

		@Test
		void sendsANackDespiteAnAckForAnotherProbe() {
			ProbeData probe = requestProbe();
			cluster().advance(MOMENT);
			target().ack(node().uri(), ProbeData.of(this.prober.uri(), target().uri(), probe.sentAt() + 1));
			cluster().advance(PERIOD);
			assertThat(nacks()).hasSize(1);
		}

		@Test
		void sendsOneNackForADuplicatedRequest() {
			ProbeData probe = requestProbe();
			cluster().advance(MOMENT);
			this.prober.send(node().uri(), new Message.Ping(this.prober.uri(), probe, List.of()));
			cluster().advance(PERIOD);
			assertThat(nacks()).hasSize(1);
		}

		@Test
		void sendsNoNackToAProberWithoutTheCapability() {
			begin(List.of(this.prober));
			ping(this.prober.uri());
			cluster().advance(PERIOD);
			assertThat(nacks()).isEmpty();
			assertThat(target().received(Message.Ping.class)).isNotEmpty();
		}

		@Test
		void sendsNoNackForARelayedRequest() {
			FakePeer other = cluster().peer(4);
			begin(List.of(capable(this.prober), other));
			ping(other.uri());
			cluster().advance(PERIOD);
			assertThat(nacks()).isEmpty();
			assertThat(other.received(Message.Nack.class)).isEmpty();
		}

		@Test
		void sendsNoNackAboutANonMember() {
			begin(List.of(capable(this.prober)));
			node().protocol().removeMember(target().uri());
			ping(this.prober.uri());
			cluster().advance(PERIOD);
			assertThat(nacks()).isEmpty();
		}

		@Test
		void sendsNoNackWithoutTheExtension() {
			begin(List.of(capable(this.prober)));
			node().protocol().setOptions(MembershipOptions.REFERENCE);
			ping(this.prober.uri());
			cluster().advance(PERIOD);
			assertThat(nacks()).isEmpty();
		}

		@Test
		void sendsNoNackAfterTheExtensionIsDisabled() {
			requestProbe();
			cluster().advance(MOMENT);
			node().protocol().setOptions(MembershipOptions.REFERENCE);
			cluster().advance(PERIOD);
			assertThat(nacks()).isEmpty();
		}

		@Test
		void sendsNoNackAfterLeaving() {
			requestProbe();
			cluster().advance(MOMENT);
			node().protocol().leave();
			cluster().advance(PERIOD);
			assertThat(nacks()).isEmpty();
		}

		@Test
		void limitsTheNumberOfPendingNacks() {
			List<FakePeer> probers = IntStream.range(0, 20).mapToObj((i) -> capable(cluster().peer(100 + i))).toList();
			begin(probers);
			for (FakePeer each : probers) {
				for (int i = 0; i < 64; i++) {
					each.send(node().uri(),
							new Message.Ping(each.uri(), ProbeData.of(each.uri(), target().uri(), i), List.of()));
				}
			}
			cluster().advance(PERIOD);
			assertThat(probers.stream().mapToInt((each) -> each.received(Message.Nack.class).size()).sum())
				.isEqualTo(1024);
		}

		/** Sends the node a request to probe the target. */
		private ProbeData requestProbe() {
			begin(List.of(capable(this.prober)));
			return ping(this.prober.uri());
		}

		private ProbeData ping(MemberUri sender) {
			ProbeData probe = this.prober.data(this.prober.uri(), target().uri(), Map.of());
			this.prober.send(node().uri(), new Message.Ping(sender, probe, List.of()));
			cluster().advance(Duration.ofNanos(200_000));
			return probe;
		}

		private List<Message.Nack> nacks() {
			return this.prober.received(Message.Nack.class);
		}

	}

	@Nested
	class Prober {

		@Test
		void prefersIndirectProbersThatSupportNacks() {
			List<FakePeer> others = peers(20);
			FakePeer capable = capable(others.get(7));
			begin(others);
			node().protocol().setOptions(WITH_NACK.toBuilder().indirectProbes(1).build());
			for (int i = 0; i < 5; i++) {
				awaitIndirectProbes(List.of(capable));
				assertThat(requests(capable)).as(cluster().toString()).hasSize(1);
				others.forEach(FakePeer::clearReceived);
				target().ack(node().uri(), target().last(Message.Ping.class).data());
				cluster().advance(MOMENT);
			}
		}

		@Test
		void suspectsImmediatelyWhenAllIndirectProbersSendNacks() {
			List<FakePeer> indirectProbers = beginWithCapable(3);
			awaitIndirectProbes(indirectProbers);
			indirectProbers.forEach(NegativeAcksTests.this::nack);
			cluster().advance(MOMENT);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void recordsNackSendersAsSuspectingMembers() {
			List<FakePeer> indirectProbers = beginWithCapable(2);
			awaitIndirectProbes(indirectProbers);
			indirectProbers.forEach(NegativeAcksTests.this::nack);
			cluster().advance(MOMENT);
			assertThat(node().parts().table().suspicionOf(target().uri()).suspectingMembers())
				.containsExactlyInAnyOrder(node().uri(), indirectProbers.get(0).uri(), indirectProbers.get(1).uri())
				.startsWith(node().uri());
		}

		@Test
		void waitsForThePeriodIfANackIsMissing() {
			List<FakePeer> indirectProbers = beginWithCapable(3);
			awaitIndirectProbes(indirectProbers);
			nack(indirectProbers.get(0));
			nack(indirectProbers.get(1));
			cluster().advance(Duration.ofMillis(700));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
			cluster().advance(PERIOD.multipliedBy(2));
			assertThat(node().parts().table().suspicionOf(target().uri()).suspectingMembers()).hasSize(3);
		}

		@Test
		void waitsForThePeriodIfAnIndirectProberLacksNackSupport() {
			List<FakePeer> indirectProbers = peers(2);
			capable(indirectProbers.get(0));
			begin(indirectProbers);
			awaitIndirectProbes(indirectProbers);
			nack(indirectProbers.get(0));
			cluster().advance(Duration.ofMillis(700));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
			cluster().until("suspect", PERIOD, () -> node().sees(target(), MemberStatus.SUSPECT));
		}

		@Test
		void ignoresAnUnsolicitedNack() {
			List<FakePeer> indirectProbers = beginWithCapable(1);
			FakePeer nonMember = cluster().peer(77);
			awaitIndirectProbes(indirectProbers);
			nonMember.send(node().uri(), new Message.Nack(nonMember.uri(),
					requests(indirectProbers.get(0)).get(0).data(), false, List.of()));
			cluster().advance(Duration.ofMillis(500));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void treatsALateAckAsASignOfLife() {
			List<FakePeer> indirectProbers = beginWithCapable(2);
			awaitIndirectProbes(indirectProbers);
			indirectProbers.forEach(NegativeAcksTests.this::nack);
			cluster().advance(Duration.ofMillis(100));
			Duration before = node().parts().table().suspicionOf(target().uri()).silence();
			target().ack(node().uri(), requests(indirectProbers.get(0)).get(0).data());
			cluster().advance(MOMENT);
			assertThat(node().environment().counts().probed()).last().isEqualTo(ProbeOutcome.INDIRECT);
			assertThat(node().parts().table().suspicionOf(target().uri()).silence())
				.isLessThan(before.plus(MOMENT).minusMillis(90));
		}

		/**
		 * NACKs that were queued during the pause are stale, and the ACK may be next in
		 * the queue.
		 */
		@Test
		void ignoresNacksQueuedDuringAPause() {
			List<FakePeer> indirectProbers = beginWithCapable(2);
			node().protocol().setOptions(WITH_NACK.toBuilder().extensions(MembershipOptions.ALL_EXTENSIONS).build());
			awaitIndirectProbes(indirectProbers);
			indirectProbers.forEach(NegativeAcksTests.this::nack);
			cluster().time().freeze(PERIOD.multipliedBy(5));
			target().ack(node().uri(), requests(indirectProbers.get(0)).get(0).data());
			cluster().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void suspectsOnlyOncePerProbe() {
			List<FakePeer> indirectProbers = beginWithCapable(2);
			awaitIndirectProbes(indirectProbers);
			indirectProbers.forEach(NegativeAcksTests.this::nack);
			cluster().advance(MOMENT);
			target().gossip(node().uri(), target().alive(2));
			cluster().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		/**
		 * Missing NACKs count against this node only after the target has refuted. Before
		 * that, they could mean that the target and the indirect probers have all failed.
		 */
		@ParameterizedTest
		@CsvSource({ "3, 0, 4", "3, 1, 3", "3, 2, 2", "3, 3, 1", "0, 0, 2" })
		void lowersLocalHealthForEachMissingNackWhenTheTargetRefutes(int capable, int nacks, int multiplier) {
			List<FakePeer> indirectProbers = peers(3);
			indirectProbers.stream().limit(capable).forEach(NegativeAcksTests.this::capable);
			begin(indirectProbers);
			awaitIndirectProbes(indirectProbers);
			assertThat(node().environment().counts().multiplier()).isEqualTo(1);
			indirectProbers.stream().limit(nacks).forEach(NegativeAcksTests.this::nack);
			cluster().until("the probe is over", PERIOD.multipliedBy(2),
					() -> node().environment().counts().probed().contains(ProbeOutcome.FAILED));
			assertThat(node().environment().counts().multiplier()).isEqualTo(1);
			target().gossip(node().uri(), target().alive(2));
			cluster().advance(PERIOD);
			assertThat(node().environment().counts().multiplier()).isEqualTo(multiplier);
		}

		/**
		 * If no indirect prober sends a NACK, the fault may be on this node instead of on
		 * the target.
		 */
		@Test
		void doesNotGossipASuspicionThatNoNackConfirms() {
			List<FakePeer> indirectProbers = beginWithCapable(3);
			awaitIndirectProbes(indirectProbers);
			cluster().until("suspect", PERIOD, () -> node().sees(target(), MemberStatus.SUSPECT));
			cluster().advance(MOMENT);
			assertThat(target().last(Message.Ping.class).rumors()).first()
				.extracting(Rumor::uri, Rumor::status)
				.containsExactly(target().uri(), MemberStatus.SUSPECT);
			assertThat(node().protocol().state().pendingRumors()).isZero();
		}

		@Test
		void gossipsASuspicionIfIndirectProbesAreDisabled() {
			beginWithCapable(3);
			node().protocol().setOptions(WITH_NACK.toBuilder().indirectProbes(0).build());
			cluster().until("suspect", PERIOD.multipliedBy(6), () -> node().sees(target(), MemberStatus.SUSPECT));
			assertThat(node().protocol().state().pendingRumors()).isEqualTo(1);
		}

		@Test
		void gossipsASuspicionThatANackConfirms() {
			List<FakePeer> indirectProbers = beginWithCapable(3);
			awaitIndirectProbes(indirectProbers);
			nack(indirectProbers.get(0));
			cluster().until("suspect", PERIOD, () -> node().sees(target(), MemberStatus.SUSPECT));
			assertThat(node().protocol().state().pendingRumors()).isEqualTo(1);
		}

		@Test
		void gossipsASuspicionOnceANackConfirmsALaterProbe() {
			List<FakePeer> indirectProbers = beginWithCapable(3);
			node().protocol().setOptions(WITH_NACK.toBuilder().suspectTimeout(Duration.ofMinutes(1)).build());
			awaitIndirectProbes(indirectProbers);
			cluster().until("suspect", PERIOD, () -> node().sees(target(), MemberStatus.SUSPECT));
			indirectProbers.forEach(FakePeer::clearReceived);
			awaitIndirectProbes(indirectProbers);
			nack(indirectProbers.get(0));
			cluster().advance(PERIOD);
			assertThat(node().protocol().state().pendingRumors()).isEqualTo(1);
			assertThat(node().parts().table().suspicionOf(target().uri()).suspectingMembers())
				.containsExactly(node().uri(), indirectProbers.get(0).uri());
		}

		@Test
		void dropsNacksWithoutTheExtension() {
			List<FakePeer> indirectProbers = beginWithCapable(2);
			node().protocol().setOptions(MembershipOptions.REFERENCE);
			awaitIndirectProbes(indirectProbers);
			indirectProbers.forEach(NegativeAcksTests.this::nack);
			cluster().advance(Duration.ofMillis(500));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
			assertThat(node().environment().counts().dropped()).containsOnly(DropReason.UNKNOWN_TYPE).hasSize(2);
		}

		private List<FakePeer> beginWithCapable(int count) {
			List<FakePeer> indirectProbers = peers(count);
			indirectProbers.forEach(NegativeAcksTests.this::capable);
			begin(indirectProbers);
			return indirectProbers;
		}

		private List<FakePeer> peers(int count) {
			return IntStream.range(0, count).mapToObj((i) -> cluster().peer(11 + i).answering()).toList();
		}

	}

	@Nested
	class MixedCluster {

		/**
		 * Tarantool nodes send no NACKs, so a prober must not wait for them or count them
		 * as missing.
		 */
		@Test
		void detectsACrashAsTarantoolDoes() {
			List<VirtualNode> nodes = new ArrayList<>();
			for (int i = 0; i < 10; i++) {
				nodes.add(cluster().node(11 + i, (i % 2 == 0) ? WITH_NACK : MembershipOptions.REFERENCE));
			}
			nodes.forEach((each) -> each.begin(nodes.toArray(VirtualNode[]::new)));
			cluster().advance(Duration.ofSeconds(20));
			assertThat(nodes).allMatch((each) -> each.environment().counts().multiplier() == 1);
			VirtualNode victim = nodes.get(1);
			victim.crash();
			Duration dead = cluster().until("dead everywhere", Duration.ofSeconds(20),
					() -> nodes.stream()
						.filter((each) -> each != victim)
						.allMatch((each) -> each.sees(victim, MemberStatus.DEAD)));
			assertThat(dead).as(cluster().toString()).isLessThan(Duration.ofSeconds(8));
			assertThat(nodes).as(cluster().toString())
				.noneMatch((each) -> each.environment().counts().dropped().contains(DropReason.UNKNOWN_TYPE));
		}

		@Test
		void suspectsSoonerIfAllMembersSupportNacks() {
			List<VirtualNode> nodes = cluster().star(5, WITH_NACK);
			cluster().advance(Duration.ofSeconds(30));
			VirtualNode victim = nodes.get(3);
			victim.crash();
			cluster().until("a node suspects the victim", Duration.ofSeconds(20),
					() -> nodes.stream().anyMatch((each) -> each.sees(victim, MemberStatus.SUSPECT)));
			VirtualNode first = nodes.stream()
				.filter((each) -> each.sees(victim, MemberStatus.SUSPECT))
				.findFirst()
				.get();
			assertThat(first.parts().table().suspicionOf(victim.uri()).suspectingMembers()).as(cluster().toString())
				.hasSize(4);
		}

	}

	private VirtualSwimCluster cluster() {
		return this.cluster;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer target() {
		return this.target;
	}

	private FakePeer capable(FakePeer peer) {
		return peer.announcing(Capability.NEGATIVE_ACKS.bit());
	}

	/**
	 * Starts the node with the target and with other members that have advertised their
	 * capabilities.
	 */
	private void begin(List<FakePeer> others) {
		this.node.begin(Stream.concat(Stream.of(this.target), others.stream()).toArray(FakePeer[]::new));
		others.forEach((other) -> other.gossip(this.node.uri(), other.alive(2)));
		this.cluster.advance(MOMENT);
	}

	/** Advances time until all indirect probers have a request to probe the target. */
	private void awaitIndirectProbes(List<FakePeer> indirectProbers) {
		this.cluster.until("indirect probes are requested", Duration.ofSeconds(60),
				() -> indirectProbers.stream().noneMatch((indirectProber) -> requests(indirectProber).isEmpty()));
	}

	private List<Message.Ping> requests(FakePeer indirectProber) {
		return indirectProber.received(Message.Ping.class)
			.stream()
			.filter((ping) -> this.target.uri().equals(ping.data().target()))
			.toList();
	}

	private void nack(FakePeer indirectProber) {
		ProbeData probe = requests(indirectProber).get(0).data();
		indirectProber.send(this.node.uri(), new Message.Nack(indirectProber.uri(), probe, false, List.of()));
	}

}
