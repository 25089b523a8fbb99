package io.membership.swim.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.FakePeer;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import io.membership.swim.probe.FinalPingSender;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a node does not declare an alive member dead on a rumor alone. The node
 * first pings the member with the rumor, so that the member can refute it.
 * <p>
 * Without verification, members that reach each other see each other as dead in the
 * deployment scenario {@code partition}.
 */
class DeathVerifierTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.DYNAMIC_SUSPICION))
		.build();

	private static final Duration LATENCY = Duration.ofNanos(200_000);

	private static final Duration MOMENT = Duration.ofMillis(2);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(71);

	private final VirtualNode node = this.cluster.node(1, OPTIONS);

	/** The peer that reports other members as dead. */
	private final FakePeer witness = this.cluster.peer(2).answering();

	private final FakePeer subject = this.cluster.peer(3);

	@Nested
	class DeadRumorAboutAnAliveMember {

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "NON_DECRYPTABLE" })
		void isNotApplied(MemberStatus status) {
			begin(subject().answering());
			report(status);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.ALIVE);
			run(Duration.ofSeconds(30));
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isNotGossiped() {
			begin(subject().answering());
			report(MemberStatus.DEAD);
			witness().ping(node().uri());
			run(MOMENT);
			assertThat(witness().last(Message.Ack.class).rumors()).isNotEmpty()
				.extracting(Rumor::status)
				.containsOnly(MemberStatus.ALIVE);
		}

		@Test
		void isSentToThatMemberImmediately() {
			begin(subject());
			subject().introduceTo(node());
			subject().clearReceived();
			witness().gossip(node().uri(), subject().rumor(MemberStatus.DEAD, 4));
			run(LATENCY.multipliedBy(2));
			Message.Ping ping = subject().last(Message.Ping.class);
			assertThat(ping.data().target()).isEqualTo(subject().uri());
			assertThat(ping.rumors()).first()
				.extracting(Rumor::uri, Rumor::status, Rumor::incarnation)
				.containsExactly(subject().uri(), MemberStatus.DEAD, 4L);
		}

		@Test
		void isSentToThatMemberOnceDespiteSeveralReports() {
			begin(subject());
			subject().clearReceived();
			report(MemberStatus.DEAD);
			report(MemberStatus.NON_DECRYPTABLE);
			assertThat(subject().received(Message.Ping.class)).hasSize(1);
		}

		@Test
		void isRefutedByARunningMember() {
			VirtualNode living = cluster().node(4, OPTIONS).begin(node(), witness());
			node().begin(living, witness());
			witness().gossip(node().uri(), new Rumor(living.uri(), MemberStatus.DEAD, 1, null, 0));
			run(LATENCY.multipliedBy(3));
			assertThat(node().member(living.uri()).incarnation()).isEqualTo(2);
			run(Duration.ofSeconds(10));
			assertThat(node().events()).extracting((event) -> event.member().status()).containsOnly(MemberStatus.ALIVE);
		}

		@Test
		void makesASilentMemberSuspect() {
			begin(subject());
			report(MemberStatus.DEAD);
			Duration suspected = cluster().until("suspect", OPTIONS.protocolPeriod(),
					() -> node().sees(subject(), MemberStatus.SUSPECT));
			assertThat(suspected).isGreaterThan(OPTIONS.ackTimeout().minus(MOMENT));
			assertThat(node().member(subject().uri()).evidence().cause()).isEqualTo(Cause.PROBE_FAILED);
		}

		@Test
		void makesASilentMemberDeadAfterTheSuspectTimeout() {
			begin(subject());
			report(MemberStatus.DEAD);
			cluster().until("suspect", OPTIONS.protocolPeriod(), () -> node().sees(subject(), MemberStatus.SUSPECT));
			run(OPTIONS.suspectTimeout());
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void isAppliedIfRepeatedWhileSuspicionIsDisabled() {
			begin(subject());
			node().protocol().setOptions(OPTIONS.toBuilder().suspicionEnabled(false).build());
			report(MemberStatus.DEAD);
			run(Duration.ofSeconds(10));
			report(MemberStatus.DEAD);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.DEAD);
		}

	}

	@Nested
	class DeadRumorAboutASuspect {

		@Test
		void isAppliedAfterTheSuspectHadTimeToRefute() {
			begin(subject());
			report(MemberStatus.SUSPECT);
			run(OPTIONS.ackTimeout());
			report(MemberStatus.DEAD);
			assertDeadAfterTheFinalPing(node());
		}

		@Test
		void isNotAppliedBeforeTheSuspectHadTimeToRefute() {
			begin(subject().answering());
			report(MemberStatus.SUSPECT);
			run(OPTIONS.ackTimeout().minus(MOMENT.multipliedBy(2)));
			report(MemberStatus.DEAD);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.SUSPECT);
			subject().gossip(node().uri(), subject().alive(2));
			run(Duration.ofSeconds(10));
			assertThat(node().events()).extracting((event) -> event.member().status())
				.doesNotContain(MemberStatus.DEAD);
		}

	}

	/**
	 * Other members' suspicions are weak evidence, because a node that receives no
	 * packets suspects every member.
	 */
	@Nested
	class DeadRumorAboutAMemberSuspectedByOthers {

		private final VirtualNode node = cluster().node(5, MembershipOptions.DEFAULTS);

		@Test
		void isNotAppliedWhileTheSuspectAnswers() {
			reportSuspect(List.of(uri(6)), List.of());
			subject().answering();
			reportDead();
			run(Duration.ofSeconds(1));
			assertThat(this.node.statusOf(subject())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void shortensTheSuspicionToTheSuspectTimeout() {
			reportSuspect(List.of(uri(6)), List.of());
			reportDead();
			assertThat(this.node.statusOf(subject())).isEqualTo(MemberStatus.SUSPECT);
			run(OPTIONS.suspectTimeout().minus(OPTIONS.ackTimeout()));
			assertThat(this.node.statusOf(subject())).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void isAppliedIfThisNodeAlsoSuspectsTheMember() {
			reportSuspect(List.of(uri(6), this.node.uri()), List.of());
			reportDead();
			assertDeadAfterTheFinalPing(this.node);
		}

		@Test
		void isAppliedIfTwoMembersReportedARefusal() {
			reportSuspect(List.of(uri(6), uri(7)), List.of(uri(6), uri(7)));
			reportDead();
			assertDeadAfterTheFinalPing(this.node);
		}

		private void reportSuspect(List<MemberUri> suspecters, List<MemberUri> refused) {
			this.node.begin(subject(), witness(), cluster().peer(6).answering(), cluster().peer(7).answering());
			run(MOMENT);
			witness().gossip(this.node.uri(), subject().rumor(MemberStatus.SUSPECT, 1)
				.with(RumorExtensionFields.ofSuspicion(suspecters, refused)));
			run(OPTIONS.ackTimeout());
		}

		private void reportDead() {
			witness().gossip(this.node.uri(), subject().rumor(MemberStatus.DEAD, 1));
			run(MOMENT);
		}

	}

	@Nested
	class OtherRumors {

		@Test
		void leftRumorIsAppliedImmediately() {
			begin(subject().answering());
			report(MemberStatus.LEFT);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void suspectRumorIsAppliedImmediately() {
			begin(subject().answering());
			report(MemberStatus.SUSPECT);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.SUSPECT);
		}

		/**
		 * An outdated DEAD rumor is realistic: its sender may not have heard of the
		 * refutation since its last push-pull exchange.
		 */

		@Test
		void deadRumorFromBeforeTheLastRefutationIsIgnored() {
			begin(subject().answering());
			subject().gossip(node().uri(), subject().alive(2));
			run(MOMENT);
			subject().clearReceived();
			report(MemberStatus.DEAD);
			assertThat(subject().received()).isEmpty();
		}

		@Test
		void deadRumorAboutAnUnknownMemberIsAppliedImmediately() {
			begin();
			report(MemberStatus.DEAD);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.DEAD);
		}

	}

	@Nested
	class ManyDeadRumors {

		private static final int MANY = 150;

		private static final int BATCH_SIZE = FinalPingSender.MAX_IN_FLIGHT;

		private final List<FakePeer> subjects = IntStream.range(0, MANY)
			.mapToObj((i) -> cluster().peer(100 + i))
			.toList();

		@Test
		void areVerifiedInBatches() {
			reportAllDead(true);
			assertThat(pingedWithDeadRumor()).hasSize(BATCH_SIZE);
			run(OPTIONS.ackTimeout());
			assertThat(pingedWithDeadRumor()).hasSize(2 * BATCH_SIZE);
			run(OPTIONS.ackTimeout());
			assertThat(pingedWithDeadRumor()).hasSize(MANY);
		}

		@Test
		void areVerifiedWithoutDelayWhenMembersAnswer() {
			this.subjects.forEach(FakePeer::answering);
			reportAllDead(true);
			run(OPTIONS.ackTimeout());
			assertThat(pingedWithDeadRumor()).hasSize(MANY);
		}

		/**
		 * A node that returns from a long network partition reports all other members as
		 * dead.
		 */
		@Test
		void fromAPartitionedNodeChangeNoStatus() {
			this.subjects.forEach(FakePeer::answering);
			reportAllDead(false);
			run(Duration.ofSeconds(30));
			assertThat(node().events()).extracting((event) -> event.member().status()).containsOnly(MemberStatus.ALIVE);
		}

		@Test
		void areDroppedWhenTheNodeStops() {
			reportAllDead(true);
			node().protocol().stop();
			run(Duration.ofSeconds(10));
			assertThat(pingedWithDeadRumor()).hasSize(BATCH_SIZE);
		}

		private void reportAllDead(boolean areSuspect) {
			begin(this.subjects.toArray(FakePeer[]::new));
			node().protocol().setOptions(VirtualSwimCluster.MINIMAL_EXTENSIONS);
			this.subjects.forEach((each) -> each.introduceTo(node()));
			if (areSuspect) {
				sendFullState(this.subjects.stream().map((each) -> each.rumor(MemberStatus.SUSPECT, 1)).toList());
				run(OPTIONS.ackTimeout());
			}
			sendFullState(this.subjects.stream().map((each) -> each.rumor(MemberStatus.DEAD, 1)).toList());
		}

		/** Returns the peers that received a PING with a DEAD rumor. */
		private List<FakePeer> pingedWithDeadRumor() {
			return this.subjects.stream()
				.filter((each) -> each.received(Message.Ping.class)
					.stream()
					.anyMatch((ping) -> ping.rumors().get(0).status() == MemberStatus.DEAD))
				.toList();
		}

	}

	private void assertDeadAfterTheFinalPing(VirtualNode observer) {
		assertThat(observer.statusOf(this.subject)).isEqualTo(MemberStatus.SUSPECT);
		run(OPTIONS.ackTimeout());
		assertThat(observer.statusOf(this.subject)).isEqualTo(MemberStatus.DEAD);
	}

	/** Starts the node with the given alive members, and waits for its first probe. */
	private void begin(FakePeer... others) {
		List<VirtualSwimCluster.Endpoint> members = new ArrayList<>(List.of(others));
		members.add(this.witness);
		this.node.begin(members.toArray(VirtualSwimCluster.Endpoint[]::new));
		run(MOMENT);
	}

	/**
	 * Sends a rumor about the subject that lists the node among the suspecting members.
	 */
	private void report(MemberStatus status) {
		this.witness.gossip(this.node.uri(), this.subject.rumor(status, 1)
			.with(RumorExtensionFields.ofSuspicion(List.of(this.node.uri()), List.of())));
		run(MOMENT);
	}

	private void sendFullState(List<Rumor> entries) {
		this.witness.send(this.node.uri(), new Message.SyncRequest(this.witness.uri(), entries, List.of()));
		run(MOMENT);
	}

	private void run(Duration duration) {
		this.cluster.advance(duration);
	}

	private VirtualSwimCluster cluster() {
		return this.cluster;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer witness() {
		return this.witness;
	}

	private FakePeer subject() {
		return this.subject;
	}

}
