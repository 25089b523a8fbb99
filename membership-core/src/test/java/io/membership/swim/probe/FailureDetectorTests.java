package io.membership.swim.probe;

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
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.swim.FakePeer;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualNode;
import io.membership.swim.VirtualSwimCluster;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests direct probes, indirect probes and suspicion (SWIM §3.1 and §4.2).
 */
class FailureDetectorTests {

	private static final Duration PERIOD = Duration.ofSeconds(1);

	private static final Duration ACK_TIMEOUT = Duration.ofMillis(200);

	private static final Duration LATENCY = Duration.ofNanos(200_000);

	private static final Duration MOMENT = Duration.ofMillis(2);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(5);

	private final VirtualNode node = this.cluster.node(1);

	private final FakePeer target = this.cluster.peer(2);

	@Nested
	class ADirectProbe {

		@Test
		void isSentOncePerPeriod() {
			node().begin(target().answering());
			cluster().advance(Duration.ofMillis(19_900));
			assertThat(node().environment().counts().probed()).hasSize(20);
		}

		@Test
		void isSentAtStartup() {
			node().begin();
			cluster().advance(MOMENT);
			assertThat(node().environment().counts().probed()).containsExactly(ProbeOutcome.DIRECT);
		}

		@Test
		void goesToEveryMemberOncePerRound() {
			FakePeer other = cluster().peer(3).answering();
			node().begin(target().answering(), other);
			cluster().advance(Duration.ofMillis(30_500));
			assertThat(List.of(probesOf(target()), probesOf(other))).containsExactly(10, 10);
		}

		@Test
		void alsoGoesToThisNode() {
			cluster().cut(node().uri(), node().uri());
			node().begin(target().answering());
			cluster().advance(Duration.ofMillis(1500));
			assertThat(node().statusOf(node())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void namesSourceTargetAndTimeInMicroseconds() {
			ProbeData data = probeOfTarget().data();
			long sentAt = cluster().time().micros() - LATENCY.toNanos() / 1000;
			assertThat(data).isEqualTo(ProbeData.of(node().uri(), target().uri(), sentAt));
		}

		@Test
		void thatIsAnsweredInTimeNeedsNoIndirectProbe() {
			FakePeer prober = cluster().peer(3).answering();
			node().begin(target().answering(), prober);
			cluster().advance(Duration.ofSeconds(20));
			assertThat(prober.received(Message.Ping.class))
				.allMatch((ping) -> prober.uri().equals(ping.data().target()));
		}

		@Test
		void thatIsAnsweredMeasuresTheClockDelta() {
			Message.Ping ping = probeOfTarget();
			Duration ahead = Duration.ofSeconds(1);
			target().send(node().uri(), new Message.Ack(target().uri(),
					ping.data().withAnsweredAt(cluster().time().micros() + ahead.toNanos() / 1000), List.of()));
			cluster().advance(MOMENT);
			assertThat(node().member(target().uri()).clockDelta()).isEqualTo(ahead);
		}

		@Test
		void thatIsAnsweredRenewsTheTimestamp() {
			Message.Ping ping = probeOfTarget();
			long answered = cluster().time().micros();
			target().ack(node().uri(), ping.data());
			cluster().advance(MOMENT);
			assertThat(node().member(target().uri()).timestamp().toEpochMilli()).isEqualTo(answered / 1000);
		}

		@Test
		void thatIsAnsweredMeasuresTheRoundTripTime() {
			Message.Ping ping = probeOfTarget();
			cluster().advance(Duration.ofMillis(50));
			target().ack(node().uri(), ping.data());
			cluster().advance(MOMENT);
			assertThat(node().member(target().uri()).roundTripTime()).isEqualTo(LATENCY.multipliedBy(2).plusMillis(50));
		}

		@Test
		void thatIsNotAnsweredMarksTheAddressAsUnreliable() {
			probeOfTarget();
			cluster().advance(PERIOD);
			assertThat(node().environment().recheckedAddresses()).containsOnly(target().uri());
		}

		@Test
		void thatIsAnsweredDoesNotMarkTheAddressAsUnreliable() {
			node().begin(target().answering());
			cluster().advance(PERIOD);
			assertThat(node().environment().recheckedAddresses()).isEmpty();
		}

		@Test
		void thatIsAnsweredConfirmsTheAddress() {
			Message.Ping ping = probeOfTarget();
			node().environment().confirmedAddresses().clear();
			target().ack(node().uri(), ping.data());
			cluster().advance(MOMENT);
			assertThat(node().environment().confirmedAddresses()).containsExactly(target().uri());
		}

		/**
		 * The ACK comes from a different node, so the target's cached address may now
		 * belong to that node.
		 */
		@Test
		void thatAnotherNodeAnswersMarksTheAddressAsUnreliable() {
			Message.Ping ping = probeOfTarget();
			cluster().peer(7).ack(node().uri(), ping.data());
			cluster().advance(MOMENT);
			assertThat(node().environment().recheckedAddresses()).containsExactly(target().uri());
			assertThat(node().environment().confirmedAddresses()).doesNotContain(target().uri());
		}

		@Test
		void acceptsAnAckFromAnySender() {
			Message.Ping ping = probeOfTarget();
			FakePeer nonMember = cluster().peer(9);
			nonMember.ack(node().uri(), ping.data());
			cluster().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void ignoresAnAckWithAnotherTimestamp() {
			Message.Ping ping = probeOfTarget();
			target().ack(node().uri(), ProbeData.of(node().uri(), target().uri(), ping.data().sentAt() - 1));
			cluster().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void ignoresAnAckForAnotherTarget() {
			Message.Ping ping = probeOfTarget();
			target().ack(node().uri(), ProbeData.of(node().uri(), uri(9), ping.data().sentAt()));
			cluster().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.SUSPECT);
		}

	}

	@Nested
	class AnIndirectProbe {

		@Test
		void startsAfterTheAckTimeout() {
			List<FakePeer> probers = probers(1);
			begin(probers);
			probeOfTarget();
			Duration asked = cluster().until("an indirect probe is requested", PERIOD, () -> asked(probers) > 0);
			assertThat(asked).isEqualTo(ACK_TIMEOUT);
		}

		@Test
		void startsImmediatelyIfTheAckTimeoutIsZero() {
			List<FakePeer> probers = probers(1);
			begin(probers);
			setOptions(MembershipOptions.REFERENCE.toBuilder().ackTimeout(Duration.ZERO));
			probeOfTarget();
			Duration asked = cluster().until("an indirect probe is requested", PERIOD, () -> asked(probers) > 0);
			assertThat(asked).isZero();
		}

		@Test
		void reusesTheDataOfTheDirectProbe() {
			List<FakePeer> probers = probers(1);
			begin(probers);
			Message.Ping direct = probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			assertThat(requests(probers.get(0))).extracting(Message.Ping::data).containsExactly(direct.data());
		}

		@Test
		void usesNoMoreThanTheConfiguredNumberOfProbers() {
			List<FakePeer> probers = probers(8);
			begin(probers);
			probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			assertThat(asked(probers)).isEqualTo(3);
		}

		@Test
		void usesAllProbersIfFewerAreAvailable() {
			List<FakePeer> probers = probers(2);
			begin(probers);
			probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			assertThat(asked(probers)).isEqualTo(2);
		}

		@Test
		void usesDifferentProbersEachTime() {
			List<FakePeer> probers = probers(6);
			begin(probers);
			Set<Set<MemberUri>> groups = new HashSet<>();
			for (int i = 0; i < 8; i++) {
				Message.Ping ping = probeOfTarget();
				cluster().advance(Duration.ofMillis(300));
				groups.add(probersAsked(probers));
				target().ack(node().uri(), ping.data());
				probers.forEach(FakePeer::clearReceived);
			}
			assertThat(groups).hasSizeGreaterThan(1);
		}

		@ParameterizedTest
		@EnumSource(names = "ALIVE", mode = EnumSource.Mode.EXCLUDE)
		void usesOnlyAliveProbers(MemberStatus status) {
			List<FakePeer> probers = probers(2);
			begin(probers);
			FakePeer unfit = probers.get(0);
			unfit.stopAnswering();
			unfit.gossip(node().uri(), unfit.rumor(status, 1));
			probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			assertThat(requests(unfit)).isEmpty();
		}

		@Test
		void withARelayedAckDoesNotConfirmTheAddress() {
			List<FakePeer> probers = probers(1);
			begin(probers);
			Message.Ping ping = probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			probers.get(0).ack(node().uri(), ping.data());
			cluster().advance(MOMENT);
			assertThat(node().environment().confirmedAddresses()).doesNotContain(target().uri());
		}

		@Test
		void doesNotGoToTheTargetAgain() {
			begin(probers(2));
			probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			assertThat(requests(target())).hasSize(1);
		}

		@Test
		void thatIsAnsweredKeepsTheTargetAlive() {
			List<FakePeer> probers = probers(1);
			begin(probers);
			probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			probers.get(0).ack(node().uri(), requests(probers.get(0)).get(0).data());
			cluster().advance(PERIOD);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void thatIsAnsweredCountsAsIndirect() {
			List<FakePeer> probers = probers(1);
			begin(probers);
			probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			probers.get(0).ack(node().uri(), requests(probers.get(0)).get(0).data());
			cluster().advance(MOMENT);
			assertThat(node().environment().counts().probed()).last().isEqualTo(ProbeOutcome.INDIRECT);
		}

		@Test
		void thatIsAnsweredMeasuresNoRoundTripTime() {
			begin(probers(1));
			Message.Ping direct = probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			target().ack(node().uri(), direct.data());
			cluster().advance(MOMENT);
			assertThat(node().environment().counts().probed()).last().isEqualTo(ProbeOutcome.INDIRECT);
			assertThat(node().member(target().uri()).roundTripTime()).isNull();
		}

		@Test
		void stillAcceptsALateDirectAck() {
			begin(probers(3));
			Message.Ping direct = probeOfTarget();
			cluster().advance(Duration.ofMillis(990));
			target().ack(node().uri(), direct.data());
			cluster().advance(Duration.ofMillis(100));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void isSkippedForDeadMembers() {
			List<FakePeer> probers = probers(3);
			begin(probers);
			target().reportDeparted(node().uri(), target().rumor(MemberStatus.DEAD, 1));
			cluster().advance(MOMENT);
			probers.forEach(FakePeer::clearReceived);
			cluster().advance(Duration.ofSeconds(20));
			assertThat(asked(probers)).isZero();
		}

		@Test
		void isUsedForSuspects() {
			List<FakePeer> probers = probers(3);
			begin(probers);
			setOptions(MembershipOptions.REFERENCE.toBuilder().suspectTimeout(Duration.ofMinutes(1)));
			target().gossip(node().uri(), target().rumor(MemberStatus.SUSPECT, 1));
			cluster().advance(MOMENT);
			probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			assertThat(asked(probers)).isEqualTo(3);
		}

		@Test
		void usesAnotherProberIfOneIsUnresolvable() {
			List<FakePeer> probers = probers(4);
			begin(probers);
			cluster().setUnresolvable(probers.get(0).uri());
			cluster().setUnresolvable(probers.get(1).uri());
			probeOfTarget();
			cluster().advance(Duration.ofMillis(300));
			assertThat(asked(probers)).isEqualTo(2);
		}

	}

	@Nested
	class AFailedProbe {

		@Test
		void raisesASuspicionOnePeriodAfterItsStart() {
			begin(probers(2));
			probeOfTarget();
			Duration suspected = untilTargetIs(MemberStatus.SUSPECT);
			assertThat(suspected).isEqualTo(PERIOD.minus(LATENCY));
		}

		@Test
		void raisesASuspicionAtTheAckTimeoutIfNoProberIsAvailable() {
			node().begin(target());
			probeOfTarget();
			Duration suspected = untilTargetIs(MemberStatus.SUSPECT);
			assertThat(suspected).isEqualTo(ACK_TIMEOUT.minus(LATENCY));
		}

		@Test
		void raisesASuspicionAtTheAckTimeoutIfIndirectProbesAreDisabled() {
			begin(probers(2));
			setOptions(MembershipOptions.REFERENCE.toBuilder().indirectProbes(0));
			probeOfTarget();
			Duration suspected = untilTargetIs(MemberStatus.SUSPECT);
			assertThat(suspected).isEqualTo(ACK_TIMEOUT.minus(LATENCY));
		}

		@Test
		void raisesASuspicionImmediatelyIfUnsentAndNoProberIsAvailable() {
			cluster().setUnresolvable(target().uri());
			node().begin(target());
			cluster().until("suspect", PERIOD.multipliedBy(3), () -> node().sees(target(), MemberStatus.SUSPECT));
			assertThat(cluster().time().elapsed().toMillis() % 1000).isZero();
		}

		@Test
		void startsTheIndirectProbeImmediatelyIfUnsent() {
			cluster().setUnresolvable(target().uri());
			List<FakePeer> probers = probers(2);
			begin(probers);
			cluster().until("an indirect probe is requested", PERIOD.multipliedBy(5), () -> asked(probers) > 0);
			assertThat(cluster().time().elapsed().minus(LATENCY).toMillis() % 1000).isZero();
		}

		@Test
		void doesNotChangeTheIncarnation() {
			node().begin(target());
			target().gossip(node().uri(), target().alive(7));
			untilTargetIs(MemberStatus.SUSPECT);
			assertThat(node().member(target().uri()).incarnation()).isEqualTo(7);
		}

		@Test
		void raisesNoSuspicionIfTheIncarnationRoseDuringTheProbe() {
			node().begin(target());
			node().protocol().setOptions(VirtualSwimCluster.MINIMAL_EXTENSIONS);
			probeOfTarget();
			target().gossip(node().uri(), target().alive(2));
			cluster().advance(PERIOD.minus(LATENCY.multipliedBy(3)));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
			probeOfTarget();
			assertThat(untilTargetIs(MemberStatus.SUSPECT)).isEqualTo(ACK_TIMEOUT.minus(LATENCY));
		}

		@Test
		void raisesNoSuspicionIfADeadTargetReturnedDuringTheProbe() {
			node().begin(target());
			node().protocol().setOptions(VirtualSwimCluster.MINIMAL_EXTENSIONS);
			untilTargetIs(MemberStatus.DEAD);
			probeOfTarget();
			target().gossip(node().uri(), target().alive(2));
			cluster().advance(PERIOD.minus(LATENCY.multipliedBy(3)));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void recordsTheNumberOfIndirectProbers() {
			begin(probers(2));
			untilTargetIs(MemberStatus.SUSPECT);
			assertThat(lastStatusOf(target()).evidence()).isEqualTo(Evidence.ofProbe(Cause.PROBE_FAILED, 2, 0, 0));
		}

		@Test
		void raisesNoSuspicionWhileSuspicionIsDisabled() {
			node().begin(target());
			setOptions(MembershipOptions.REFERENCE.toBuilder().suspicionEnabled(false));
			cluster().advance(Duration.ofSeconds(20));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void raisesASuspicionOnceSuspicionIsEnabledAgain() {
			node().begin(target());
			setOptions(MembershipOptions.REFERENCE.toBuilder().suspicionEnabled(false));
			cluster().advance(Duration.ofSeconds(20));
			setOptions(MembershipOptions.REFERENCE.toBuilder());
			assertThat(untilTargetIs(MemberStatus.SUSPECT)).isLessThan(Duration.ofSeconds(3));
		}

		@Test
		void raisesNoSuspicionWhileThisNodeIsNotAlive() {
			cluster().setUnresolvable(node().uri());
			node().begin();
			cluster().until("the node suspects itself", PERIOD, () -> node().sees(node(), MemberStatus.SUSPECT));
			node().protocol().addMember(target().uri());
			cluster().advance(Duration.ofSeconds(20));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void doesNotMakeADeadMemberSuspect() {
			node().begin(target());
			target().gossip(node().uri(), target().rumor(MemberStatus.DEAD, 1));
			cluster().advance(Duration.ofSeconds(20));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void isIgnoredIfTheTargetWasRemoved() {
			begin(probers(1));
			probeOfTarget();
			node().protocol().removeMember(target().uri());
			cluster().advance(PERIOD);
			assertThat(node().statusOf(target())).isNull();
		}

		@Test
		void countsDespiteANewIncarnationWithoutExtensions() {
			begin(probers(1));
			probeOfTarget();
			target().gossip(node().uri(), target().alive(5));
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
			assertThat(cluster().time().elapsed().toMillis() % 1000).isZero();
		}

		@Test
		void isDeclaredDeadExactlyAtTheTimeoutByTheSuspectingNode() {
			begin(probers(2));
			untilTargetIs(MemberStatus.SUSPECT);
			assertThat(untilTargetIs(MemberStatus.DEAD)).isEqualTo(Duration.ofSeconds(3));
		}

		@Test
		void keepsItsIncarnationWhenDeclaredDead() {
			node().begin(target());
			target().gossip(node().uri(), target().alive(7));
			untilTargetIs(MemberStatus.DEAD);
			assertThat(node().member(target().uri()).incarnation()).isEqualTo(7);
		}

		@Test
		void keepsItsPayloadWhenDeclaredDead() {
			node().begin(target());
			target().gossip(node().uri(), rumor(target().uri(), MemberStatus.ALIVE, 2, SwimTestData.payload("k", "v")));
			untilTargetIs(MemberStatus.DEAD);
			assertThat(node().member(target().uri()).payload()).isEqualTo(Map.of("k", "v"));
		}

		@Test
		void knownOnlyFromGossipIsAlsoDeclaredDead() {
			node().begin(target().answering());
			cluster().advance(Duration.ofSeconds(5));
			target().stopAnswering();
			cluster().peer(3).gossip(node().uri(), target().rumor(MemberStatus.SUSPECT, 1));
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
			target().gossip(node().uri(), target().alive(2));
			cluster().advance(MOMENT);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

		@Test
		void thatAnswersWithoutRefutingStaysASuspect() {
			node().begin(target());
			untilTargetIs(MemberStatus.SUSPECT);
			target().answering();
			cluster().advance(Duration.ofSeconds(30));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.SUSPECT);
		}

		@Test
		void isDeclaredDeadOneTimeoutAfterItsLastAck() {
			node().begin(target());
			untilTargetIs(MemberStatus.SUSPECT);
			target().answering();
			cluster().advance(Duration.ofSeconds(30));
			target().clearReceived();
			probeOfTarget();
			target().stopAnswering();
			cluster().advance(MOMENT);
			assertThat(untilTargetIs(MemberStatus.DEAD)).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(4));
		}

		@Test
		void receivesTheSuspicionWithEveryPing() {
			node().begin(target());
			untilTargetIs(MemberStatus.SUSPECT);
			target().clearReceived();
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
	class ConsecutiveTimeouts {

		private static final int MANY = 300;

		private final List<FakePeer> others = IntStream.range(0, MANY)
			.mapToObj((i) -> cluster().peer(100 + i))
			.toList();

		@Test
		void startTheNextProbeImmediately() {
			begin(MembershipOptions.DEFAULTS);
			cluster().until("no other member is alive", PERIOD.multipliedBy(MANY / 10),
					() -> this.others.stream().noneMatch((other) -> node().sees(other, MemberStatus.ALIVE)));
		}

		@Test
		void startNoMoreThanSixteenExtraProbesAtATime() {
			begin(MembershipOptions.DEFAULTS);
			List<Long> probed = new ArrayList<>();
			for (int period = 0; period < 14; period++) {
				this.others.forEach(FakePeer::clearReceived);
				cluster().advance(PERIOD);
				probed.add(this.others.stream().filter(FailureDetectorTests::isProbed).count());
			}
			assertThat(probed).allMatch((count) -> count <= 2 * 16 + 1).anyMatch((count) -> count > 16);
		}

		@Test
		void areNotCountedAcrossASuccessfulProbe() {
			this.others.stream().skip(1).forEach(FakePeer::answering);
			begin(MembershipOptions.DEFAULTS);
			cluster().advance(Duration.ofMillis(99_900));
			assertThat(node().environment().counts().probed()).hasSize(100);
		}

		@Test
		void startNoExtraProbesWithoutExtensions() {
			begin(MembershipOptions.REFERENCE);
			cluster().advance(Duration.ofMillis(19_900));
			assertThat(node().environment().counts().probed()).hasSizeLessThanOrEqualTo(20);
		}

		private void begin(MembershipOptions options) {
			node().begin(this.others.toArray(FakePeer[]::new));
			node().protocol().setOptions(options);
		}

	}

	@Nested
	class DeadMembers {

		@Test
		void areAllProbedImmediatelyWhenOneAnswers() {
			List<FakePeer> others = probers(10);
			others.forEach(FakePeer::stopAnswering);
			begin(others);
			node().protocol().setOptions(MembershipOptions.DEFAULTS);
			cluster().until("all are dead", Duration.ofMinutes(2),
					() -> others.stream().allMatch((other) -> node().sees(other, MemberStatus.DEAD)));
			// Let the probes end that began while their targets were only suspect
			cluster().advance(PERIOD);
			target().answering();
			others.forEach((other) -> other.answering().clearReceived());
			cluster().until("a dead member is probed", Duration.ofMinutes(1),
					() -> others.stream().anyMatch((other) -> probesOf(other) > 0));
			cluster().advance(Duration.ofMillis(100));
			assertThat(others).allMatch((other) -> probesOf(other) > 0);
		}

		@Test
		void areStillProbedWithTheirDeadRumor() {
			node().begin(target());
			untilTargetIs(MemberStatus.DEAD);
			cluster().advance(Duration.ofMinutes(5));
			target().clearReceived();
			Message.Ping ping = probeOfTarget();
			assertThat(ping.rumors().get(0)).isEqualTo(target().rumor(MemberStatus.DEAD, 1));
		}

		@Test
		void stayDeadIfTheyAnswerWithoutRefuting() {
			node().begin(target());
			untilTargetIs(MemberStatus.DEAD);
			target().answering();
			cluster().advance(Duration.ofSeconds(20));
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.DEAD);
		}

		@Test
		void becomeAliveWithAHigherIncarnation() {
			node().begin(target());
			untilTargetIs(MemberStatus.DEAD);
			target().gossip(node().uri(), target().alive(2));
			cluster().advance(MOMENT);
			assertThat(node().statusOf(target())).isEqualTo(MemberStatus.ALIVE);
		}

	}

	@Nested
	class AProcessPause {

		@Test
		void doesNotTimeOutAProbeWhoseAckHasArrived() {
			Message.Ping ping = probeOfTarget();
			target().answering().ack(node().uri(), ping.data());
			cluster().time().freeze(Duration.ofSeconds(5));
			cluster().advance(Duration.ofSeconds(5));
			assertThat(statuses()).containsOnly(MemberStatus.ALIVE);
		}

		@ParameterizedTest
		@ValueSource(ints = { 100, 400, 499, 501, 600, 900, 999, 1000, 1001, 1400, 1600, 5000, 100_000 })
		void isFollowedByAPeriodThatLeavesTimeToAnswer(int millis) {
			node().begin(target().answering());
			cluster().advance(Duration.ofMillis(5900));
			cluster().time().freeze(Duration.ofMillis(millis));
			cluster().advance(Duration.ofSeconds(10));
			assertThat(statuses()).containsOnly(MemberStatus.ALIVE);
		}

		@Test
		void doesNotCatchUpOnMissedPeriods() {
			node().begin(target().answering());
			cluster().advance(Duration.ofMillis(5900));
			cluster().time().freeze(Duration.ofSeconds(60));
			int before = node().environment().counts().probed().size();
			cluster().advance(Duration.ofMillis(3500));
			assertThat(node().environment().counts().probed().size() - before).isEqualTo(4);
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

	private List<FakePeer> probers(int count) {
		List<FakePeer> probers = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			probers.add(this.cluster.peer(11 + i).answering());
		}
		return probers;
	}

	/** Starts the node with the target and the indirect probers as members. */
	private void begin(List<FakePeer> probers) {
		this.node.begin(Stream.concat(Stream.of(this.target), probers.stream()).toArray(FakePeer[]::new));
	}

	private void setOptions(MembershipOptions.Builder options) {
		this.node.protocol().setOptions(options.build());
	}

	/**
	 * Starts the node if necessary, and returns the next PING that the target receives.
	 */
	private Message.Ping probeOfTarget() {
		if (this.node.environment().members().isEmpty()) {
			this.node.begin(this.target);
		}
		int before = requests(this.target).size();
		this.cluster.until("the target is probed", PERIOD.multipliedBy(40),
				() -> requests(this.target).size() > before);
		return requests(this.target).get(before);
	}

	private Duration untilTargetIs(MemberStatus status) {
		return this.cluster.until("the target is " + status, Duration.ofSeconds(60),
				() -> this.node.sees(this.target, status));
	}

	/** Returns the PINGs for the target that the given peer received. */
	private List<Message.Ping> requests(FakePeer peer) {
		return peer.received(Message.Ping.class)
			.stream()
			.filter((ping) -> this.target.uri().equals(ping.data().target()))
			.toList();
	}

	private long asked(List<FakePeer> probers) {
		return probers.stream().filter((prober) -> !requests(prober).isEmpty()).count();
	}

	private Set<MemberUri> probersAsked(List<FakePeer> probers) {
		Set<MemberUri> group = new HashSet<>();
		probers.stream().filter((prober) -> !requests(prober).isEmpty()).forEach((prober) -> group.add(prober.uri()));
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
