package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.probe.FinalPingSender;
import io.membership.swim.probe.ProbeRouting;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link FinalPingSender} in a complete node, with random seed 40.
 * <p>
 * Without final pings, the deployment scenario {@code firewall} has false deaths, and
 * {@code pause} takes several times as long.
 */
class FinalPingSenderTests {

	private static final Duration MOMENT = ScriptedCluster.MOMENT;

	private static final Duration ACK_TIMEOUT = ScriptedCluster.OPTIONS.ackTimeout();

	private final ScriptedCluster cluster = new ScriptedCluster();

	private final FakePeer target = this.cluster.add(uri(2));

	private final FakePeer reporter = this.cluster.add(uri(3));

	private final FakePeer witness = this.cluster.add(uri(4));

	@Test
	void aMemberThatAnswersStaysAliveAlthoughTheReportIsConclusive() {
		reportCrash();
		this.cluster.advance(Duration.ofMinutes(1));
		assertThat(ScriptedCluster.pings(this.target, this.target)).hasSize(1);
		assertThat(this.cluster.history(this.target)).containsExactly(MemberStatus.ALIVE);
	}

	@Test
	void aSilentMemberDiesAfterTheShortTimeoutIfTheReportIsConclusive() {
		this.target.stopAnswering();
		reportCrash();
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isBetween(ProbeRouting.MIN_FINAL_PING_TIMEOUT,
				ProbeRouting.MIN_FINAL_PING_TIMEOUT.plus(MOMENT));
	}

	@Test
	void aReportAboutAHigherIncarnationGetsAPingOfItsOwn() {
		this.target.stopAnswering();
		reportCrash();
		this.cluster.advance(MOMENT);
		this.target.answering();
		List<MemberUri> witnesses = List.of(this.reporter.uri(), this.witness.uri());
		this.reporter.gossip(this.cluster.node.uri(),
				this.target.rumor(MemberStatus.DEAD, 99).with(RumorExtensionFields.ofSuspicion(witnesses, witnesses)));
		this.cluster.advance(Duration.ofMinutes(1));
		assertThat(this.cluster.history(this.target)).containsExactly(MemberStatus.ALIVE);
	}

	@Test
	void anAckToAnotherPingDisprovesTheReport() {
		this.target.stopAnswering();
		reportCrash();
		this.cluster.advance(MOMENT);
		this.target.answering();
		this.cluster.node.protocol().contact(this.target.uri());
		this.cluster.advance(Duration.ofMinutes(1));
		assertThat(this.cluster.history(this.target)).containsExactly(MemberStatus.ALIVE);
	}

	@Test
	void aPingThatThisNodeAbandonsIsSentAgain() {
		this.target.stopAnswering();
		reportCrash();
		this.cluster.advance(MOMENT);
		this.cluster.parts.probes().cancelAll();
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isEqualTo(ProbeRouting.MIN_FINAL_PING_TIMEOUT);
		assertThat(ScriptedCluster.pings(this.target, this.target)).hasSize(2);
	}

	@Test
	void aSilentMemberWithAnIntactLifelineOnlyBecomesSuspect() {
		this.cluster.openLifeline(this.target);
		this.cluster.network.refuse(this.target);
		reportCrash();
		this.cluster.advance(ScriptedCluster.OPTIONS.suspectTimeout());
		assertThat(this.cluster.history(this.target)).containsExactly(MemberStatus.ALIVE, MemberStatus.SUSPECT);
	}

	@Test
	void aSuspicionDoesNotExpireWhileTheSuspectAnswers() {
		this.reporter.gossip(this.cluster.node.uri(), this.target.rumor(MemberStatus.SUSPECT, 1));
		this.cluster.advance(Duration.ofMinutes(1));
		assertThat(this.cluster.history(this.target)).containsExactly(MemberStatus.ALIVE, MemberStatus.SUSPECT);
		this.target.stopAnswering();
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD))
			.isLessThanOrEqualTo(ScriptedCluster.OPTIONS.suspectTimeout());
		assertThat(this.cluster.node.member(this.target.uri()).evidence().cause()).isEqualTo(Cause.SUSPICION_TIMED_OUT);
	}

	@Test
	void thePingCarriesTheDeadRumorWithoutItsWitnesses() {
		reportCrash();
		this.cluster.advance(MOMENT);
		Rumor first = this.target.last(Message.Ping.class).rumors().get(0);
		assertThat(first.withTimeToLive(0)).isEqualTo(this.target.rumor(MemberStatus.DEAD, 1));
	}

	@Test
	void aNodeThatReceivesNoPacketsOmitsTheDeadRumor() {
		this.cluster.advance(ScriptedCluster.OPTIONS.protocolPeriod().multipliedBy(3));
		send(this.target);
		this.cluster.advance(MOMENT);
		assertThat(this.target.last(Message.Ping.class).rumors()).noneMatch(Rumor::isGone);
	}

	@Test
	void aMemberHasOnePingInFlightAtATime() {
		this.target.stopAnswering();
		send(this.target);
		this.cluster.advance(ACK_TIMEOUT.minus(MOMENT));
		send(this.target);
		this.cluster.advance(MOMENT.multipliedBy(2));
		assertThat(this.target.received()).hasSize(1);
		send(this.target);
		this.cluster.advance(MOMENT);
		assertThat(this.target.received()).hasSize(2);
	}

	@Test
	void pingsAboveTheLimitWaitForAFreeSlot() {
		List<FakePeer> members = pingOneMoreThanTheLimit();
		assertThat(members).filteredOn((member) -> !member.received().isEmpty()).hasSize(FinalPingSender.MAX_IN_FLIGHT);
		this.cluster.advance(ACK_TIMEOUT);
		assertThat(members).allMatch((member) -> member.received().size() == 1);
	}

	@Test
	void aPingThatCannotBeSentCountsAsUnanswered() {
		this.cluster.network.setUnresolvable(this.target.uri());
		reportCrash();
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isLessThan(MOMENT);
	}

	@Test
	void aStoppedNodeSendsNoFurtherPing() {
		List<FakePeer> members = pingOneMoreThanTheLimit();
		members.forEach(FakePeer::clearReceived);
		this.cluster.node.protocol().stop();
		this.cluster.advance(ACK_TIMEOUT);
		assertThat(members).allMatch((member) -> member.received().isEmpty());
	}

	@Test
	void stoppingDuringThePingDeclaresNoDeath() {
		this.target.stopAnswering();
		this.cluster.parts.table().apply(this.target.rumor(MemberStatus.SUSPECT, 1), EVIDENCE);
		this.cluster.parts.health().adjust(2);
		this.cluster.advance(this.cluster.parts.table().suspicionOf(this.target.uri()).remaining().plus(MOMENT));
		this.cluster.node.protocol().stop();
		assertThat(this.cluster.node.statusOf(this.target)).isEqualTo(MemberStatus.SUSPECT);
	}

	private void reportCrash() {
		this.reporter.gossip(this.cluster.node.uri(), this.target.rumor(MemberStatus.DEAD, 1)
			.with(RumorExtensionFields.ofSuspicion(List.of(), List.of(this.reporter.uri(), this.witness.uri()))));
	}

	private List<FakePeer> pingOneMoreThanTheLimit() {
		List<FakePeer> members = IntStream.rangeClosed(100, 100 + FinalPingSender.MAX_IN_FLIGHT)
			.mapToObj((host) -> this.cluster.add(uri(host)))
			.toList();
		members.forEach(FakePeer::stopAnswering);
		members.forEach(this::send);
		this.cluster.advance(MOMENT);
		return members;
	}

	private void send(FakePeer member) {
		this.cluster.parts.finalPingSender().send(member.rumor(MemberStatus.DEAD, 1), false);
	}

}
