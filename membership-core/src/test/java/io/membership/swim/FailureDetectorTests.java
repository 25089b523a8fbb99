package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipObserver.ProbeOutcome;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests direct probes, indirect probes and suspicion (SWIM §4.1 and §4.2).
 */
class FailureDetectorTests {

	private static final Duration PERIOD = Duration.ofSeconds(1);

	private static final Duration ACK_TIMEOUT = Duration.ofMillis(200);

	private static final Duration WAY = Duration.ofNanos(200_000);

	private static final Duration A_MOMENT = Duration.ofMillis(2);

	private final VirtualMesh mesh = new VirtualMesh(5);

	private final VirtualNode node = this.mesh.node(1);

	private final FakePeer target = this.mesh.peer(2);

	@Nested
	class ADirectProbe {

		@Test
		void isSentOncePerPeriod() {
			node().begin(target().answering());
			mesh().advance(Duration.ofMillis(19_900));
			assertThat(node().environment().counts().probed()).hasSize(20);
		}

		@Test
		void isSentAtStartup() {
			node().begin();
			mesh().advance(A_MOMENT);
			assertThat(node().environment().counts().probed()).containsExactly(ProbeOutcome.DIRECT);
		}

		@Test
		void goesToEveryMemberOncePerRound() {
			FakePeer other = mesh().peer(3).answering();
			node().begin(target().answering(), other);
			mesh().advance(Duration.ofMillis(30_500));
			assertThat(List.of(probesOf(target()), probesOf(other))).containsExactly(10, 10);
		}

		@Test
		void alsoGoesToThisNode() {
			mesh().cut(node().uri(), node().uri());
			node().begin(target().answering());
			mesh().advance(Duration.ofMillis(1500));
			assertThat(node().statusOf(node())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void namesSourceTargetAndTimeInMicroseconds() {
			ProbeData data = probeOfTarget().data();
			long sentAt = mesh().time().micros() - WAY.toNanos() / 1000;
			assertThat(data).isEqualTo(ProbeData.of(node().uri(), target().uri(), sentAt));
		}

		@Test
		void thatIsAnsweredInTimeNeedsNoIndirectProbe() {
			FakePeer helper = mesh().peer(3).answering();
			node().begin(target().answering(), helper);
			mesh().advance(Duration.ofSeconds(20));
			assertThat(helper.received(Message.Ping.class))
				.allMatch((ping) -> helper.uri().equals(ping.data().target()));
		}

		@Test
		void thatIsAnsweredMeasuresTheClockDelta() {
			Message.Ping ping = probeOfTarget();
			Duration ahead = Duration.ofSeconds(1);
			target().send(node().uri(), new Message.Ack(target().uri(),
					ping.data().answered(mesh().time().micros() + ahead.toNanos() / 1000), List.of()));
			mesh().advance(A_MOMENT);
			assertThat(node().member(target().uri()).clockDelta()).isEqualTo(ahead);
		}

		@Test
		void thatIsAnsweredRenewsTheTimestamp() {
			Message.Ping ping = probeOfTarget();
			long answered = mesh().time().micros();
			target().ack(node().uri(), ping.data());
			mesh().advance(A_MOMENT);
			assertThat(node().member(target().uri()).timestamp().toEpochMilli()).isEqualTo(answered / 1000);
		}

		@Test
		void thatIsAnsweredMeasuresTheRoundTripTime() {
			Message.Ping ping = probeOfTarget();
			mesh().advance(Duration.ofMillis(50));
			target().ack(node().uri(), ping.data());
			mesh().advance(A_MOMENT);
			assertThat(node().member(target().uri()).roundTripTime()).isEqualTo(WAY.multipliedBy(2).plusMillis(50));
		}

		@Test
		void thatIsNotAnsweredMarksTheAddressAsUnreliable() {
			probeOfTarget();
			mesh().advance(PERIOD);
			assertThat(node().environment().doubted()).containsOnly(target().uri());
		}

		@Test
		void thatIsAnsweredDoesNotMarkTheAddressAsUnreliable() {
			node().begin(target().answering());
			mesh().advance(PERIOD);
			assertThat(node().environment().doubted()).isEmpty();
		}

		@Test
		void thatIsAnsweredConfirmsTheAddress() {
			Message.Ping ping = probeOfTarget();
			node().environment().confirmed().clear();
			target().ack(node().uri(), ping.data());
			mesh().advance(A_MOMENT);
			assertThat(node().environment().confirmed()).containsExactly(target().uri());
		}

		/**
		 * Another node received the PING at the target's presumed address and relayed it.
		 */
		@Test
		void thatAnotherNodeAnswersMarksTheAddressAsUnreliable() {
			Message.Ping ping = probeOfTarget();
			mesh().peer(7).ack(node().uri(), ping.data());
			mesh().advance(A_MOMENT);
			assertThat(node().environment().doubted()).containsExactly(target().uri());
			assertThat(node().environment().confirmed()).doesNotContain(target().uri());
		}

		@Test
		void acceptsAnAckFromAnySender() {
			Message.Ping ping = probeOfTarget();
			FakePeer somebody = mesh().peer(9);
			somebody.ack(node().uri(), ping.data());
			mesh().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void ignoresAnAckWithAnotherTimestamp() {
			Message.Ping ping = probeOfTarget();
			target().ack(node().uri(), ProbeData.of(node().uri(), target().uri(), ping.data().sentAt() - 1));
			mesh().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void ignoresAnAckForAnotherTarget() {
			Message.Ping ping = probeOfTarget();
			target().ack(node().uri(), ProbeData.of(node().uri(), uri(9), ping.data().sentAt()));
			mesh().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.SUSPECT);
		}

	}

	@Nested
	class AnIndirectProbe {

		@Test
		void startsAfterTheAckTimeout() {
			List<FakePeer> helpers = helpers(1);
			begin(helpers);
			probeOfTarget();
			Duration asked = mesh().until("an indirect probe is requested", PERIOD, () -> asked(helpers) > 0);
			assertThat(asked).isEqualTo(ACK_TIMEOUT);
		}

		@Test
		void startsImmediatelyIfTheAckTimeoutIsZero() {
			List<FakePeer> helpers = helpers(1);
			begin(helpers);
			setOptions(MembershipOptions.REFERENCE.toBuilder().ackTimeout(Duration.ZERO));
			probeOfTarget();
			Duration asked = mesh().until("an indirect probe is requested", PERIOD, () -> asked(helpers) > 0);
			assertThat(asked).isZero();
		}

		@Test
		void reusesTheDataOfTheDirectProbe() {
			List<FakePeer> helpers = helpers(1);
			begin(helpers);
			Message.Ping direct = probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			assertThat(requests(helpers.get(0))).extracting(Message.Ping::data).containsExactly(direct.data());
		}

		@Test
		void usesNoMoreThanTheConfiguredNumberOfProbers() {
			List<FakePeer> helpers = helpers(8);
			begin(helpers);
			probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			assertThat(asked(helpers)).isEqualTo(3);
		}

		@Test
		void usesAllProbersIfFewerAreAvailable() {
			List<FakePeer> helpers = helpers(2);
			begin(helpers);
			probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			assertThat(asked(helpers)).isEqualTo(2);
		}

		@Test
		void usesDifferentProbersEachTime() {
			List<FakePeer> helpers = helpers(6);
			begin(helpers);
			Set<Set<MemberUri>> groups = new HashSet<>();
			for (int i = 0; i < 8; i++) {
				Message.Ping ping = probeOfTarget();
				mesh().advance(Duration.ofMillis(300));
				groups.add(groupAsked(helpers));
				target().ack(node().uri(), ping.data());
				helpers.forEach(FakePeer::forget);
			}
			assertThat(groups).hasSizeGreaterThan(1);
		}

		@ParameterizedTest
		@EnumSource(names = "ALIVE", mode = EnumSource.Mode.EXCLUDE)
		void usesOnlyAliveProbers(MemberStatus status) {
			List<FakePeer> helpers = helpers(2);
			begin(helpers);
			FakePeer unfit = helpers.get(0);
			unfit.silent();
			unfit.tell(node().uri(), unfit.rumor(status, 1));
			probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			assertThat(requests(unfit)).isEmpty();
		}

		@Test
		void withARelayedAckDoesNotConfirmTheAddress() {
			List<FakePeer> helpers = helpers(1);
			begin(helpers);
			Message.Ping ping = probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			helpers.get(0).ack(node().uri(), ping.data());
			mesh().advance(A_MOMENT);
			assertThat(node().environment().confirmed()).doesNotContain(target().uri());
		}

		@Test
		void doesNotGoToTheTargetAgain() {
			begin(helpers(2));
			probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			assertThat(requests(target())).hasSize(1);
		}

		@Test
		void thatIsAnsweredKeepsTheTargetAlive() {
			List<FakePeer> helpers = helpers(1);
			begin(helpers);
			probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			helpers.get(0).ack(node().uri(), requests(helpers.get(0)).get(0).data());
			mesh().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void thatIsAnsweredCountsAsIndirect() {
			List<FakePeer> helpers = helpers(1);
			begin(helpers);
			probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			helpers.get(0).ack(node().uri(), requests(helpers.get(0)).get(0).data());
			mesh().advance(A_MOMENT);
			assertThat(node().environment().counts().probed()).last().isEqualTo(ProbeOutcome.INDIRECT);
		}

		@Test
		void thatIsAnsweredMeasuresNoRoundTripTime() {
			begin(helpers(1));
			Message.Ping direct = probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			target().ack(node().uri(), direct.data());
			mesh().advance(A_MOMENT);
			assertThat(node().environment().counts().probed()).last().isEqualTo(ProbeOutcome.INDIRECT);
			assertThat(node().member(target().uri()).roundTripTime()).isNull();
		}

		@Test
		void stillAcceptsALateDirectAck() {
			begin(helpers(3));
			Message.Ping direct = probeOfTarget();
			mesh().advance(Duration.ofMillis(990));
			target().ack(node().uri(), direct.data());
			mesh().advance(Duration.ofMillis(100));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isSkippedForDeadMembers() {
			List<FakePeer> helpers = helpers(3);
			begin(helpers);
			target().tellOfLoss(node().uri(), target().rumor(MemberStatus.DEAD, 1));
			mesh().advance(A_MOMENT);
			helpers.forEach(FakePeer::forget);
			mesh().advance(Duration.ofSeconds(20));
			assertThat(asked(helpers)).isZero();
		}

		@Test
		void isUsedForSuspects() {
			List<FakePeer> helpers = helpers(3);
			begin(helpers);
			setOptions(MembershipOptions.REFERENCE.toBuilder().suspectTimeout(Duration.ofMinutes(1)));
			target().tell(node().uri(), target().rumor(MemberStatus.SUSPECT, 1));
			mesh().advance(A_MOMENT);
			probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			assertThat(asked(helpers)).isEqualTo(3);
		}

		@Test
		void usesAnotherProberIfOneIsUnresolvable() {
			List<FakePeer> helpers = helpers(4);
			begin(helpers);
			mesh().setUnresolvable(helpers.get(0).uri());
			mesh().setUnresolvable(helpers.get(1).uri());
			probeOfTarget();
			mesh().advance(Duration.ofMillis(300));
			assertThat(asked(helpers)).isEqualTo(2);
		}

	}

	@Nested
	class AFailedProbe {

		@Test
		void raisesASuspicionOnePeriodAfterItsStart() {
			begin(helpers(2));
			probeOfTarget();
			Duration suspected = untilTargetIs(MemberStatus.SUSPECT);
			assertThat(suspected).isEqualTo(PERIOD.minus(WAY));
		}

		@Test
		void raisesASuspicionAtTheAckTimeoutIfNoProberIsAvailable() {
			node().begin(target());
			probeOfTarget();
			Duration suspected = untilTargetIs(MemberStatus.SUSPECT);
			assertThat(suspected).isEqualTo(ACK_TIMEOUT.minus(WAY));
		}

		@Test
		void raisesASuspicionAtTheAckTimeoutIfIndirectProbesAreDisabled() {
			begin(helpers(2));
			setOptions(MembershipOptions.REFERENCE.toBuilder().indirectProbes(0));
			probeOfTarget();
			Duration suspected = untilTargetIs(MemberStatus.SUSPECT);
			assertThat(suspected).isEqualTo(ACK_TIMEOUT.minus(WAY));
		}

		@Test
		void raisesASuspicionImmediatelyIfUnsentAndNoProberIsAvailable() {
			mesh().setUnresolvable(target().uri());
			node().begin(target());
			mesh().until("suspect", PERIOD.multipliedBy(3), () -> node().sees(target(), MemberStatus.SUSPECT));
			assertThat(mesh().time().elapsed().toMillis() % 1000).isZero();
		}

		@Test
		void startsTheIndirectProbeImmediatelyIfUnsent() {
			mesh().setUnresolvable(target().uri());
			List<FakePeer> helpers = helpers(2);
			begin(helpers);
			mesh().until("an indirect probe is requested", PERIOD.multipliedBy(5), () -> asked(helpers) > 0);
			assertThat(mesh().time().elapsed().minus(WAY).toMillis() % 1000).isZero();
		}

		@Test
		void doesNotChangeTheIncarnation() {
			node().begin(target());
			target().tell(node().uri(), target().alive(7));
			untilTargetIs(MemberStatus.SUSPECT);
			assertThat(node().member(target().uri()).incarnation()).isEqualTo(7);
		}

		@Test
		void raisesNoSuspicionIfTheIncarnationRoseDuringTheProbe() {
			node().begin(target());
			node().protocol().setOptions(VirtualMesh.BARELY_EXTENDED);
			probeOfTarget();
			target().tell(node().uri(), target().alive(2));
			mesh().advance(PERIOD.minus(WAY.multipliedBy(3)));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
			probeOfTarget();
			assertThat(untilTargetIs(MemberStatus.SUSPECT)).isEqualTo(ACK_TIMEOUT.minus(WAY));
		}

		@Test
		void raisesNoSuspicionIfADeadTargetReturnedDuringTheProbe() {
			node().begin(target());
			node().protocol().setOptions(VirtualMesh.BARELY_EXTENDED);
			untilTargetIs(MemberStatus.DEAD);
			probeOfTarget();
			target().tell(node().uri(), target().alive(2));
			mesh().advance(PERIOD.minus(WAY.multipliedBy(3)));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void recordsTheNumberOfIndirectProbers() {
			begin(helpers(2));
			untilTargetIs(MemberStatus.SUSPECT);
			assertThat(lastStatusOf(target()).evidence()).isEqualTo(Evidence.ofProbe(Cause.PROBE_FAILED, 2, 0, 0));
		}

		@Test
		void raisesNoSuspicionWhileSuspicionIsDisabled() {
			node().begin(target());
			setOptions(MembershipOptions.REFERENCE.toBuilder().suspicionEnabled(false));
			mesh().advance(Duration.ofSeconds(20));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void raisesASuspicionOnceSuspicionIsEnabledAgain() {
			node().begin(target());
			setOptions(MembershipOptions.REFERENCE.toBuilder().suspicionEnabled(false));
			mesh().advance(Duration.ofSeconds(20));
			setOptions(MembershipOptions.REFERENCE.toBuilder());
			assertThat(untilTargetIs(MemberStatus.SUSPECT)).isLessThan(Duration.ofSeconds(3));
		}

		@Test
		void raisesNoSuspicionWhileThisNodeIsNotAlive() {
			mesh().setUnresolvable(node().uri());
			node().begin();
			mesh().until("the node suspects itself", PERIOD, () -> node().sees(node(), MemberStatus.SUSPECT));
			node().protocol().addMember(target().uri());
			mesh().advance(Duration.ofSeconds(20));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void doesNotMakeADeadMemberSuspect() {
			node().begin(target());
			target().tell(node().uri(), target().rumor(MemberStatus.DEAD, 1));
			mesh().advance(Duration.ofSeconds(20));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void isIgnoredIfTheTargetWasRemoved() {
			begin(helpers(1));
			probeOfTarget();
			node().protocol().removeMember(target().uri());
			mesh().advance(PERIOD);
			assertThat(node().statusOf(target())).isNull();
		}

		@Test
		void countsDespiteANewIncarnationWithoutExtensions() {
			begin(helpers(1));
			probeOfTarget();
			target().tell(node().uri(), target().alive(5));
			untilTargetIs(MemberStatus.SUSPECT);
			assertThat(node().member(target().uri()).incarnation()).isEqualTo(5);
		}

	}

	@Nested
	class ASuspect {

		@Test
		void isDeclaredDeadUnlessItRefutesInTime() {
			node().begin(target());
			untilTargetIs(MemberStatus.SUSPECT);
			assertThat(untilTargetIs(MemberStatus.DEAD)).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(4));
		}

		@Test
		void isDeclaredDeadAtTheStartOfAPeriod() {
			node().begin(target());
			untilTargetIs(MemberStatus.DEAD);
			assertThat(mesh().time().elapsed().toMillis() % 1000).isZero();
		}

		@Test
		void isDeclaredDeadExactlyAtTheTimeoutByTheSuspectingNode() {
			begin(helpers(2));
			untilTargetIs(MemberStatus.SUSPECT);
			assertThat(untilTargetIs(MemberStatus.DEAD)).isEqualTo(Duration.ofSeconds(3));
		}

		@Test
		void keepsItsIncarnationWhenDeclaredDead() {
			node().begin(target());
			target().tell(node().uri(), target().alive(7));
			untilTargetIs(MemberStatus.DEAD);
			assertThat(node().member(target().uri()).incarnation()).isEqualTo(7);
		}

		@Test
		void keepsItsPayloadWhenDeclaredDead() {
			node().begin(target());
			target().tell(node().uri(), rumor(target().uri(), MemberStatus.ALIVE, 2, Samples.payload("k", "v")));
			untilTargetIs(MemberStatus.DEAD);
			assertThat(node().member(target().uri()).payload()).isEqualTo(Map.of("k", "v"));
		}

		@Test
		void knownOnlyFromGossipIsAlsoDeclaredDead() {
			node().begin(target().answering());
			mesh().advance(Duration.ofSeconds(5));
			target().silent();
			mesh().peer(3).tell(node().uri(), target().rumor(MemberStatus.SUSPECT, 1));
			assertThat(untilTargetIs(MemberStatus.DEAD)).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(4));
		}

		@Test
		void isDeclaredDeadWithTheTimeoutAsEvidence() {
			node().begin(target());
			untilTargetIs(MemberStatus.DEAD);
			assertThat(lastStatusOf(target()).evidence())
				.isEqualTo(Evidence.own(Cause.SUSPICION_TIMED_OUT).after(Duration.ofMillis(3800)));
		}

		@Test
		void thatRefutesIsAliveAgain() {
			node().begin(target());
			untilTargetIs(MemberStatus.SUSPECT);
			target().tell(node().uri(), target().alive(2));
			mesh().advance(A_MOMENT);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void thatAnswersWithoutRefutingStaysASuspect() {
			node().begin(target());
			untilTargetIs(MemberStatus.SUSPECT);
			target().answering();
			mesh().advance(Duration.ofSeconds(30));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void isDeclaredDeadOneTimeoutAfterItsLastAck() {
			node().begin(target());
			untilTargetIs(MemberStatus.SUSPECT);
			target().answering();
			mesh().advance(Duration.ofSeconds(30));
			target().forget();
			probeOfTarget();
			target().silent();
			mesh().advance(A_MOMENT);
			assertThat(untilTargetIs(MemberStatus.DEAD)).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(4));
		}

		@Test
		void receivesTheSuspicionWithEveryPing() {
			node().begin(target());
			untilTargetIs(MemberStatus.SUSPECT);
			target().forget();
			Message.Ping ping = probeOfTarget();
			assertThat(ping.rumors().get(0)).extracting(Rumor::uri, Rumor::status)
				.containsExactly(target().uri(), MemberStatus.SUSPECT);
		}

		@Test
		void isDeclaredDeadSoonerIfTheTimeoutIsShortened() {
			node().begin(target());
			untilTargetIs(MemberStatus.SUSPECT);
			setOptions(MembershipOptions.REFERENCE.toBuilder().suspectTimeout(Duration.ofSeconds(1)));
			assertThat(untilTargetIs(MemberStatus.DEAD)).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(2));
		}

	}

	/** Consecutive timeouts suggest that many members failed together. */
	@Nested
	class OneSilenceAfterTheOther {

		private static final int MANY = 300;

		private final List<FakePeer> others = IntStream.range(0, MANY).mapToObj((i) -> mesh().peer(100 + i)).toList();

		@Test
		void startTheNextProbeImmediately() {
			begin(MembershipOptions.DEFAULTS);
			mesh().until("no other member is alive", PERIOD.multipliedBy(MANY / 10),
					() -> this.others.stream().noneMatch((other) -> node().sees(other, MemberStatus.ALIVE)));
		}

		@Test
		void startNoMoreThanSixteenExtraProbesAtATime() {
			begin(MembershipOptions.DEFAULTS);
			List<Long> probed = new ArrayList<>();
			for (int period = 0; period < 14; period++) {
				this.others.forEach(FakePeer::forget);
				mesh().advance(PERIOD);
				probed.add(this.others.stream().filter(FailureDetectorTests::isProbed).count());
			}
			assertThat(probed).allMatch((count) -> count <= 2 * 16 + 1).anyMatch((count) -> count > 16);
		}

		@Test
		void areNotCountedAcrossASuccessfulProbe() {
			this.others.stream().skip(1).forEach(FakePeer::answering);
			begin(MembershipOptions.DEFAULTS);
			mesh().advance(Duration.ofMillis(99_900));
			assertThat(node().environment().counts().probed()).hasSize(100);
		}

		@Test
		void startNoExtraProbesWithoutExtensions() {
			begin(MembershipOptions.REFERENCE);
			mesh().advance(Duration.ofMillis(19_900));
			assertThat(node().environment().counts().probed()).hasSizeLessThanOrEqualTo(20);
		}

		private void begin(MembershipOptions options) {
			node().begin(this.others.toArray(FakePeer[]::new));
			node().protocol().setOptions(options);
		}

	}

	@Nested
	class TheDead {

		@Test
		void areAllProbedImmediatelyWhenOneAnswers() {
			List<FakePeer> others = helpers(10);
			others.forEach(FakePeer::silent);
			begin(others);
			node().protocol().setOptions(MembershipOptions.DEFAULTS);
			mesh().until("all are dead", Duration.ofMinutes(2),
					() -> others.stream().allMatch((other) -> node().sees(other, MemberStatus.DEAD)));
			target().answering();
			others.forEach((other) -> other.answering().forget());
			mesh().until("a dead member is probed", Duration.ofMinutes(1),
					() -> others.stream().anyMatch((other) -> probesOf(other) > 0));
			mesh().advance(Duration.ofMillis(100));
			assertThat(others).allMatch((other) -> probesOf(other) > 0);
		}

		@Test
		void areStillProbedWithTheirDeadRumor() {
			node().begin(target());
			untilTargetIs(MemberStatus.DEAD);
			mesh().advance(Duration.ofMinutes(5));
			target().forget();
			Message.Ping ping = probeOfTarget();
			assertThat(ping.rumors().get(0)).isEqualTo(target().rumor(MemberStatus.DEAD, 1));
		}

		@Test
		void stayDeadIfTheyAnswerWithoutRefuting() {
			node().begin(target());
			untilTargetIs(MemberStatus.DEAD);
			target().answering();
			mesh().advance(Duration.ofSeconds(20));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void becomeAliveWithAHigherIncarnation() {
			node().begin(target());
			untilTargetIs(MemberStatus.DEAD);
			target().tell(node().uri(), target().alive(2));
			mesh().advance(A_MOMENT);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

	}

	@Nested
	class APause {

		@Test
		void doesNotTimeOutAProbeWhoseAckHasArrived() {
			Message.Ping ping = probeOfTarget();
			target().answering().ack(node().uri(), ping.data());
			mesh().time().freeze(Duration.ofSeconds(5));
			mesh().advance(Duration.ofSeconds(5));
			assertThat(statuses()).containsOnly(MemberStatus.ALIVE);
		}

		@ParameterizedTest
		@ValueSource(ints = { 100, 400, 499, 501, 600, 900, 999, 1000, 1001, 1400, 1600, 5000, 100_000 })
		void isFollowedByAPeriodThatLeavesTimeToAnswer(int millis) {
			node().begin(target().answering());
			mesh().advance(Duration.ofMillis(5900));
			mesh().time().freeze(Duration.ofMillis(millis));
			mesh().advance(Duration.ofSeconds(10));
			assertThat(statuses()).containsOnly(MemberStatus.ALIVE);
		}

		@Test
		void doesNotCatchUpOnMissedPeriods() {
			node().begin(target().answering());
			mesh().advance(Duration.ofMillis(5900));
			mesh().time().freeze(Duration.ofSeconds(60));
			int before = node().environment().counts().probed().size();
			mesh().advance(Duration.ofMillis(3500));
			assertThat(node().environment().counts().probed().size() - before).isEqualTo(4);
		}

	}

	private VirtualMesh mesh() {
		return this.mesh;
	}

	private VirtualNode node() {
		return this.node;
	}

	private FakePeer target() {
		return this.target;
	}

	private List<FakePeer> helpers(int count) {
		List<FakePeer> helpers = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			helpers.add(this.mesh.peer(11 + i).answering());
		}
		return helpers;
	}

	/** Starts the node with the target and the indirect probers as members. */
	private void begin(List<FakePeer> helpers) {
		this.node.begin(Stream.concat(Stream.of(this.target), helpers.stream()).toArray(FakePeer[]::new));
	}

	private void setOptions(MembershipOptions.Builder options) {
		this.node.protocol().setOptions(options.build());
	}

	/**
	 * Starts the node if necessary, and returns the next PING that the target receives.
	 */
	private Message.Ping probeOfTarget() {
		if (this.node.environment().view().isEmpty()) {
			this.node.begin(this.target);
		}
		int before = requests(this.target).size();
		this.mesh.until("the target is probed", PERIOD.multipliedBy(40), () -> requests(this.target).size() > before);
		return requests(this.target).get(before);
	}

	private Duration untilTargetIs(MemberStatus status) {
		return this.mesh.until("the target is " + status, Duration.ofSeconds(60),
				() -> this.node.sees(this.target, status));
	}

	/** Returns the PINGs for the target that the given peer received. */
	private List<Message.Ping> requests(FakePeer peer) {
		return peer.received(Message.Ping.class)
			.stream()
			.filter((ping) -> this.target.uri().equals(ping.data().target()))
			.toList();
	}

	private long asked(List<FakePeer> helpers) {
		return helpers.stream().filter((helper) -> !requests(helper).isEmpty()).count();
	}

	private Set<MemberUri> groupAsked(List<FakePeer> helpers) {
		Set<MemberUri> group = new HashSet<>();
		helpers.stream().filter((helper) -> !requests(helper).isEmpty()).forEach((helper) -> group.add(helper.uri()));
		return group;
	}

	private static boolean isProbed(FakePeer peer) {
		return peer.received(Message.Ping.class).stream().anyMatch((ping) -> peer.uri().equals(ping.data().target()));
	}

	private static int probesOf(FakePeer peer) {
		return (int) peer.received(Message.Ping.class).stream().map((ping) -> ping.data().sentAt()).distinct().count();
	}

	/** Returns the distinct statuses in all events that the node has published. */
	private List<MemberStatus> statuses() {
		return this.node.events().stream().map((event) -> event.member().status()).distinct().toList();
	}

	private MembershipEvent lastStatusOf(FakePeer peer) {
		List<MembershipEvent> events = this.node.events()
			.stream()
			.filter((event) -> event instanceof MemberStatusChangedEvent && event.member().uri().equals(peer.uri()))
			.toList();
		return events.get(events.size() - 1);
	}

}
