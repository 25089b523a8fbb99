package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the evidence that a member carries for its latest status change: the cause, the
 * reporter and the suspecting members.
 */
class StatusEvidenceTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.DYNAMIC_SUSPICION, MembershipExtension.NEGATIVE_ACKS))
		.build();

	private static final Duration MOMENT = Duration.ofMillis(2);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(47);

	private final VirtualNode node = this.cluster.node(1, OPTIONS);

	private final FakePeer subject = this.cluster.peer(2);

	private final List<FakePeer> others = Stream.of(3, 4, 5, 6).map((n) -> this.cluster.peer(n).answering()).toList();

	@BeforeEach
	void begin() {
		this.node.begin(Stream.concat(Stream.of(this.subject), this.others.stream()).toArray(FakePeer[]::new));
	}

	@Test
	void memberThatWasAlwaysAliveHasNoEvidence() {
		assertThat(this.node.member(this.subject.uri()).evidence()).isNull();
		assertThat(this.node.myself().evidence()).isNull();
	}

	@Test
	void localSuspicionRecordsTheResponsesOfIndirectProbers() {
		this.others.forEach((other) -> other.announcing(Capability.NEGATIVE_ACKS.bit()));
		this.others.forEach((other) -> other.gossip(this.node.uri(), other.alive(2)));
		this.cluster.until("an indirect probe is requested", Duration.ofSeconds(20), () -> !probersAsked().isEmpty());
		this.cluster.advance(MOMENT);
		FakePeer prober = probersAsked().get(0);
		ProbeData probe = requests(prober).get(0).data();
		prober.send(this.node.uri(), new Message.Nack(prober.uri(), probe, false, List.of()));
		untilSubjectIs(MemberStatus.SUSPECT);
		assertThat(evidence()).as(this.cluster.toString())
			.isEqualTo(Evidence.ofProbe(Cause.PROBE_FAILED, 3, 1, 2)
				.accusedBy(List.of(this.node.uri(), prober.uri()), List.of()));
	}

	@Test
	void gossipedSuspicionRecordsTheSuspectingMembers() {
		gossip(suspicion(uri(5), uri(6)));
		assertThat(evidence())
			.isEqualTo(Evidence.reported(Cause.RUMOR, uri(3)).accusedBy(List.of(uri(5), uri(6)), List.of()));
	}

	@Test
	void eventCarriesTheSameEvidenceAsTheMember() {
		gossip(suspicion(uri(5)));
		assertThat(this.node.events()).last()
			.isInstanceOfSatisfying(MemberStatusChangedEvent.class,
					(event) -> assertThat(event.evidence()).isEqualTo(event.member().evidence()).isEqualTo(evidence()));
	}

	@Test
	void deathRecordsTheSuspectingMembersAndTheSuspicionTime() {
		gossip(suspicion(uri(4)));
		this.cluster.advance(Duration.ofMillis(500));
		gossip(suspicion(uri(5), uri(6), uri(3)));
		untilSubjectIs(MemberStatus.DEAD);
		assertThat(evidence().cause()).isEqualTo(Cause.SUSPICION_TIMED_OUT);
		assertThat(evidence().accusers()).startsWith(uri(4), uri(5), uri(6), uri(3));
		assertThat(evidence().suspectedFor()).isEqualTo(Duration.ofSeconds(3));
	}

	@Test
	void gossipedDeathAlsoRecordsThePrecedingSuspicion() {
		gossip(suspicion(uri(4), this.node.uri()));
		this.cluster.advance(Duration.ofMillis(300));
		gossip(this.subject.rumor(MemberStatus.DEAD, 1));
		this.cluster.advance(Duration.ofMillis(200));
		assertThat(evidence().cause()).isEqualTo(Cause.RUMOR);
		assertThat(evidence().reporter()).isEqualTo(uri(3));
		assertThat(evidence().accusers()).containsExactly(uri(4), this.node.uri());
		assertThat(evidence().suspectedFor()).isCloseTo(Duration.ofMillis(500), Duration.ofMillis(5));
	}

	@Test
	void refutationRecordsTheSuspectingMembers() {
		gossip(suspicion(uri(4)));
		this.cluster.advance(Duration.ofMillis(100));
		gossip(this.subject.alive(2));
		assertThat(evidence().cause()).isEqualTo(Cause.REFUTATION);
		assertThat(evidence().accusers()).containsExactly(uri(4));
		assertThat(evidence().suspectedFor()).isNotNull();
	}

	@Test
	void returnOfADeadMemberIsARefutation() {
		this.others.get(0).reportDeparted(this.node.uri(), this.subject.rumor(MemberStatus.DEAD, 1));
		this.cluster.advance(MOMENT);
		assertThat(this.node.statusOf(this.subject)).isEqualTo(MemberStatus.DEAD);
		gossip(this.subject.alive(2));
		assertThat(evidence()).isEqualTo(Evidence.reported(Cause.REFUTATION, uri(3)));
	}

	@Test
	void returnOfALeftMemberIsNotARefutation() {
		gossip(this.subject.rumor(MemberStatus.LEFT, 1));
		gossip(this.subject.alive(2));
		assertThat(evidence()).isEqualTo(Evidence.reported(Cause.RUMOR, uri(3)));
	}

	@Test
	void gracefulLeaveAndMarkLeftHaveDifferentCauses() {
		this.subject.gossip(this.node.uri(), this.subject.rumor(MemberStatus.LEFT, 1));
		this.cluster.advance(MOMENT);
		assertThat(evidence()).isEqualTo(Evidence.reported(Cause.LEAVE, this.subject.uri()));
		this.node.protocol().markLeft(uri(4));
		assertThat(this.node.member(uri(4)).evidence()).isEqualTo(Evidence.own(Cause.REQUESTED));
	}

	@Test
	void refutingNodeRecordsTheMembersThatSuspectedIt() {
		gossip(new Rumor(this.node.uri(), MemberStatus.SUSPECT, 1, null, 0,
				RumorExtensionFields.ofSuspicion(List.of(uri(5)), List.of())));
		assertThat(this.node.events()).last()
			.extracting("evidence")
			.isEqualTo(Evidence.reported(Cause.REFUTED, uri(3)).accusedBy(List.of(uri(5)), List.of()));
	}

	@Test
	void updateWithoutAStatusChangeKeepsTheEvidence() {
		gossip(suspicion(uri(5)));
		Evidence before = evidence();
		gossip(new Rumor(this.subject.uri(), MemberStatus.SUSPECT, 2, SwimTestData.payload("k", "v"), 0));
		assertThat(this.node.member(this.subject.uri()).payload()).containsEntry("k", "v");
		assertThat(evidence()).isEqualTo(before);
	}

	@Test
	void memberFirstSeenAsDeadHasEvidence() {
		FakePeer unknown = this.cluster.peer(9);
		gossip(unknown.rumor(MemberStatus.DEAD, 1));
		assertThat(this.node.member(unknown.uri()).evidence()).isEqualTo(Evidence.reported(Cause.RUMOR, uri(3)));
	}

	@Test
	void removingAMemberClearsItsEvidence() {
		gossip(suspicion(uri(5)));
		this.node.protocol().removeMember(this.subject.uri());
		this.node.protocol().addMember(this.subject.uri());
		assertThat(evidence()).isNull();
	}

	private void gossip(Rumor... rumors) {
		this.others.get(0).gossip(this.node.uri(), rumors);
		this.cluster.advance(MOMENT);
	}

	private Rumor suspicion(MemberUri... suspecters) {
		return this.subject.rumor(MemberStatus.SUSPECT, 1)
			.with(RumorExtensionFields.ofSuspicion(List.of(suspecters), List.of()));
	}

	private Evidence evidence() {
		return this.node.member(this.subject.uri()).evidence();
	}

	private void untilSubjectIs(MemberStatus status) {
		this.cluster.until("the subject is " + status, Duration.ofSeconds(60),
				() -> this.node.sees(this.subject, status));
	}

	private List<FakePeer> probersAsked() {
		return this.others.stream().filter((other) -> !requests(other).isEmpty()).toList();
	}

	private List<Message.Ping> requests(FakePeer prober) {
		return prober.received(Message.Ping.class)
			.stream()
			.filter((ping) -> this.subject.uri().equals(ping.data().target()))
			.toList();
	}

}
