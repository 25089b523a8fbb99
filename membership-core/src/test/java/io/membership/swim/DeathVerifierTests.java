package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Payload;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a node does not declare an alive member dead on a rumor alone. The node
 * first pings the member with the rumor, so that the member can refute it.
 */
class DeathVerifierTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.DYNAMIC_SUSPICION))
		.build();

	private static final Duration WAY = Duration.ofNanos(200_000);

	private static final Duration A_MOMENT = Duration.ofMillis(2);

	private final VirtualMesh mesh = new VirtualMesh(71);

	private final VirtualNode node = this.mesh.node(1, OPTIONS);

	/** The peer that reports other members as dead. */
	private final FakePeer witness = this.mesh.peer(2).answering();

	private final FakePeer subject = this.mesh.peer(3);

	@Test
	void queuedRumorsAreLimitedInBytes() {
		List<FakePeer> subjects = IntStream.range(10, 130).mapToObj((n) -> this.mesh.peer(n).answering()).toList();
		begin(subjects.toArray(FakePeer[]::new));
		Payload large = Samples.payload("k", "x".repeat(60_000));
		for (int round = 0; round < 2; round++) {
			subjects.forEach(FakePeer::forget);
			subjects.forEach((each) -> this.node.protocol()
				.inbox()
				.receive(new Message.Leave(this.witness.uri(),
						List.of(Samples.rumor(each.uri(), MemberStatus.DEAD, 1, large)))));
			run(Duration.ofMillis(20));
			assertThat(subjects).filteredOn((each) -> !each.received(Message.Ping.class).isEmpty())
				.hasSize(DeathVerifier.MAX_CONCURRENT_PROBES + (4 << 20) / 60_000 + 1);
		}
	}

	@Nested
	class TheWordThatSomebodyAliveIsDead {

		@ParameterizedTest
		@EnumSource(names = { "DEAD", "NON_DECRYPTABLE" })
		void isNotApplied(MemberStatus status) {
			begin(subject().answering());
			say(status);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.ALIVE);
			run(Duration.ofSeconds(30));
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isNotGossiped() {
			begin(subject().answering());
			say(MemberStatus.DEAD);
			witness().ping(node().uri());
			run(A_MOMENT);
			assertThat(witness().last(Message.Ack.class).rumors()).isNotEmpty()
				.extracting(Rumor::status)
				.containsOnly(MemberStatus.ALIVE);
		}

		@Test
		void isSentToThatMemberImmediately() {
			begin(subject());
			subject().introduceTo(node());
			subject().forget();
			witness().tell(node().uri(), subject().rumor(MemberStatus.DEAD, 4));
			run(WAY.multipliedBy(2));
			Message.Ping ping = subject().last(Message.Ping.class);
			assertThat(ping.data().target()).isEqualTo(subject().uri());
			assertThat(ping.rumors()).first()
				.extracting(Rumor::uri, Rumor::status, Rumor::incarnation)
				.containsExactly(subject().uri(), MemberStatus.DEAD, 4L);
		}

		@Test
		void isSentToThatMemberOnceDespiteSeveralReports() {
			begin(subject());
			subject().forget();
			say(MemberStatus.DEAD);
			say(MemberStatus.NON_DECRYPTABLE);
			assertThat(subject().received(Message.Ping.class)).hasSize(1);
		}

		@Test
		void isRefutedByARunningMember() {
			VirtualNode living = mesh().node(4, OPTIONS).begin(node(), witness());
			node().begin(living, witness());
			witness().tell(node().uri(), new Rumor(living.uri(), MemberStatus.DEAD, 1, null, 0));
			run(WAY.multipliedBy(3));
			assertThat(node().member(living.uri()).incarnation()).isEqualTo(2);
			run(Duration.ofSeconds(10));
			assertThat(node().events()).extracting((event) -> event.member().status()).containsOnly(MemberStatus.ALIVE);
		}

		@Test
		void makesASilentMemberSuspect() {
			begin(subject());
			say(MemberStatus.DEAD);
			Duration suspected = mesh().until("suspect", OPTIONS.protocolPeriod(),
					() -> node().sees(subject(), MemberStatus.SUSPECT));
			assertThat(suspected).isGreaterThan(OPTIONS.ackTimeout().minus(A_MOMENT));
			assertThat(node().member(subject().uri()).evidence().cause()).isEqualTo(Cause.PROBE_FAILED);
		}

		@Test
		void isAppliedIfRepeatedAfterAFailedProbe() {
			begin(subject());
			say(MemberStatus.DEAD);
			mesh().until("suspect", OPTIONS.protocolPeriod(), () -> node().sees(subject(), MemberStatus.SUSPECT));
			run(OPTIONS.ackTimeout());
			say(MemberStatus.DEAD);
			assertDeadAfterTheFinalPing(node());
			assertThat(node().member(subject().uri()).evidence().reporter()).isEqualTo(witness().uri());
		}

		@Test
		void isAppliedIfRepeatedWhileSuspicionIsDisabled() {
			begin(subject());
			node().protocol().setOptions(OPTIONS.toBuilder().suspicionEnabled(false).build());
			say(MemberStatus.DEAD);
			run(Duration.ofSeconds(10));
			say(MemberStatus.DEAD);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.DEAD);
		}

	}

	@Nested
	class TheWordThatASuspectIsDead {

		@Test
		void isAppliedAfterTheSuspectHadTimeToRefute() {
			begin(subject());
			say(MemberStatus.SUSPECT);
			run(OPTIONS.ackTimeout());
			say(MemberStatus.DEAD);
			assertDeadAfterTheFinalPing(node());
		}

		@Test
		void isNotAppliedBeforeTheSuspectHadTimeToRefute() {
			begin(subject().answering());
			say(MemberStatus.SUSPECT);
			run(OPTIONS.ackTimeout().minus(A_MOMENT.multipliedBy(2)));
			say(MemberStatus.DEAD);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.SUSPECT);
			subject().tell(node().uri(), subject().alive(2));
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
	class TheWordThatSomebodyAccusedIsDead {

		private final VirtualNode node = mesh().node(5, MembershipOptions.DEFAULTS);

		@Test
		void isNotAppliedWhileTheSuspectAnswers() {
			accuse(List.of(uri(6)), List.of());
			subject().answering();
			sayDead();
			run(Duration.ofSeconds(1));
			assertThat(this.node.statusOf(subject())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void isAppliedAfterThisNodesProbeFails() {
			accuse(List.of(uri(6)), List.of());
			sayDead();
			assertThat(this.node.statusOf(subject())).isEqualTo(MemberStatus.SUSPECT);
			run(OPTIONS.protocolPeriod());
			assertThat(this.node.statusOf(subject())).isEqualTo(MemberStatus.DEAD);
			assertThat(this.node.member(subject().uri()).evidence().reporter()).isEqualTo(witness().uri());
		}

		@Test
		void isAppliedIfThisNodeAlsoSuspectsTheMember() {
			accuse(List.of(uri(6), this.node.uri()), List.of());
			sayDead();
			assertDeadAfterTheFinalPing(this.node);
		}

		@Test
		void isAppliedIfTwoMembersReportedARefusal() {
			accuse(List.of(uri(6), uri(7)), List.of(uri(6), uri(7)));
			sayDead();
			assertDeadAfterTheFinalPing(this.node);
		}

		private void accuse(List<MemberUri> accusers, List<MemberUri> refused) {
			this.node.begin(subject(), witness(), mesh().peer(6).answering(), mesh().peer(7).answering());
			run(A_MOMENT);
			witness().tell(this.node.uri(),
					subject().rumor(MemberStatus.SUSPECT, 1).with(Supplement.ofAccusers(accusers, refused)));
			run(OPTIONS.ackTimeout());
		}

		private void sayDead() {
			witness().tell(this.node.uri(), subject().rumor(MemberStatus.DEAD, 1));
			run(A_MOMENT);
		}

	}

	@Nested
	class OtherWords {

		@Test
		void leftRumorIsAppliedImmediately() {
			begin(subject().answering());
			say(MemberStatus.LEFT);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.LEFT);
		}

		@Test
		void suspectRumorIsAppliedImmediately() {
			begin(subject().answering());
			say(MemberStatus.SUSPECT);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.SUSPECT);
		}

		/** Such a rumor can be as old as its sender's last push-pull exchange. */

		@Test
		void deadRumorFromBeforeTheLastRefutationIsIgnored() {
			begin(subject().answering());
			subject().tell(node().uri(), subject().alive(2));
			run(A_MOMENT);
			subject().forget();
			say(MemberStatus.DEAD);
			assertThat(subject().received()).isEmpty();
		}

		@Test
		void deadRumorAboutAnUnknownMemberIsAppliedImmediately() {
			begin();
			say(MemberStatus.DEAD);
			assertThat(node().statusOf(subject())).isEqualTo(MemberStatus.DEAD);
		}

	}

	@Nested
	class ManyWords {

		private static final int MANY = 40;

		private static final int AT_ONCE = 16;

		private final List<FakePeer> subjects = IntStream.range(0, MANY).mapToObj((i) -> mesh().peer(100 + i)).toList();

		@Test
		void areVerifiedInBatches() {
			sayOfAll();
			assertThat(confronted()).hasSize(AT_ONCE);
			run(OPTIONS.protocolPeriod());
			assertThat(confronted()).hasSize(2 * AT_ONCE);
			run(OPTIONS.protocolPeriod());
			assertThat(confronted()).hasSize(MANY);
		}

		@Test
		void areVerifiedWithoutDelayWhenMembersAnswer() {
			this.subjects.forEach(FakePeer::answering);
			sayOfAll();
			run(OPTIONS.ackTimeout());
			assertThat(confronted()).hasSize(MANY);
		}

		/**
		 * A node that returns from a long network partition reports all other members as
		 * dead.
		 */
		@Test
		void fromAPartitionedNodeChangeNoStatus() {
			this.subjects.forEach(FakePeer::answering);
			sayOfAll();
			run(Duration.ofSeconds(30));
			assertThat(node().events()).extracting((event) -> event.member().status()).containsOnly(MemberStatus.ALIVE);
		}

		@Test
		void areDroppedWhenTheNodeStops() {
			sayOfAll();
			node().protocol().stop();
			run(Duration.ofSeconds(10));
			assertThat(confronted()).hasSize(AT_ONCE);
		}

		private void sayOfAll() {
			begin(this.subjects.toArray(FakePeer[]::new));
			node().protocol().setOptions(VirtualMesh.BARELY_EXTENDED);
			this.subjects.forEach((each) -> each.introduceTo(node()));
			tellFullState(this.subjects.stream().map((each) -> each.rumor(MemberStatus.DEAD, 1)).toList());
		}

		/** Returns the peers that received a PING with a DEAD rumor. */
		private List<FakePeer> confronted() {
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
		List<VirtualMesh.Endpoint> members = new ArrayList<>(List.of(others));
		members.add(this.witness);
		this.node.begin(members.toArray(VirtualMesh.Endpoint[]::new));
		run(A_MOMENT);
	}

	/**
	 * Sends a rumor about the subject that lists the node among the suspecting members.
	 */
	private void say(MemberStatus status) {
		this.witness.tell(this.node.uri(),
				this.subject.rumor(status, 1).with(Supplement.ofAccusers(List.of(this.node.uri()), List.of())));
		run(A_MOMENT);
	}

	private void tellFullState(List<Rumor> entries) {
		this.witness.send(this.node.uri(), new Message.SyncRequest(this.witness.uri(), entries, List.of()));
		run(A_MOMENT);
	}

	private void run(Duration duration) {
		this.mesh.advance(duration);
	}

	private VirtualMesh mesh() {
		return this.mesh;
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
