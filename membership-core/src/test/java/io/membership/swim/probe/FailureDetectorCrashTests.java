package io.membership.swim.probe;

import java.time.Duration;
import java.util.List;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.FakePeer;
import io.membership.swim.ScriptedCluster;
import io.membership.swim.VirtualNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when {@link FailureDetector} skips or shortens a suspicion, with random seed 40.
 */
class FailureDetectorCrashTests {

	private static final MembershipOptions OPTIONS = ScriptedCluster.OPTIONS;

	private static final Duration MOMENT = ScriptedCluster.MOMENT;

	private final ScriptedCluster cluster = new ScriptedCluster();

	private final VirtualNode node = this.cluster.node;

	private final FakePeer target = this.cluster.add(uri(2));

	private final FakePeer prober = this.cluster.add(uri(3));

	private final FakePeer proberOnOwnHost = this.cluster.add(uri(1, 1));

	/**
	 * Lets some time pass after the members have joined. For a member that has just
	 * joined, the last ping before it is declared dead would wait the full ACK timeout.
	 */
	@BeforeEach
	void waitAfterJoining() {
		this.cluster.advance(OPTIONS.ackTimeout());
	}

	@Test
	void aBrokenLifelineAndTwoRefusalsNeedNoSuspicion() {
		this.cluster.network.refuse(this.target);
		loseLifelines(this.target);
		nack(this.prober, true);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(ProbeRouting.MIN_FINAL_PING_TIMEOUT,
				MOMENT);
		assertThat(this.cluster.history(this.target)).containsExactly(MemberStatus.ALIVE, MemberStatus.DEAD);
		assertThat(evidence().cause()).isEqualTo(Cause.REFUSED);
		assertThat(evidence().refused()).containsExactly(this.node.uri(), this.prober.uri());
	}

	@Test
	void aBrokenLifelineAndAnIndirectProbersRefusalNeedOnlyTheFinalPing() {
		this.target.stopAnswering();
		loseLifelines(this.target);
		nack(this.prober, true);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(ProbeRouting.MIN_FINAL_PING_TIMEOUT,
				MOMENT);
		assertThat(evidence().refused()).containsExactly(this.prober.uri());
	}

	@Test
	void aMemberThatAnswersTheFinalPingSurvivesAProofOfCrash() {
		this.target.stopAnswering();
		loseLifelines(this.target);
		awaitRequest(this.prober);
		this.cluster.advance(MOMENT);
		this.target.answering();
		nack(this.prober, true);
		this.cluster.advance(Duration.ofMinutes(1));
		assertThat(this.cluster.history(this.target)).containsExactly(MemberStatus.ALIVE);
	}

	@Test
	void aBrokenLifelineWithoutARefusalLeadsToTheNormalTimeout() {
		this.target.stopAnswering();
		loseLifelines(this.target);
		nack(this.prober, false);
		nack(this.proberOnOwnHost, false);
		assertThat(this.node.statusOf(this.target)).isEqualTo(MemberStatus.SUSPECT);
		assertThat(evidence().cause()).isEqualTo(Cause.PROBE_FAILED);
		assertNormalTimeout();
	}

	@Test
	void refusalsOnThisNodesHostLeadToTheNormalTimeout() {
		this.cluster.network.refuse(this.target);
		loseLifelines(this.target);
		nack(this.proberOnOwnHost, true);
		assertThat(this.node.statusOf(this.target)).isEqualTo(MemberStatus.ALIVE);
		assertNormalTimeout();
	}

	@Test
	void twoRefusalsWithoutABrokenLifelineOnlyShortenTheSuspicion() {
		this.cluster.network.refuse(this.target);
		this.node.protocol().doubt(this.target.uri());
		nack(this.prober, true);
		assertThat(this.node.statusOf(this.target)).isEqualTo(MemberStatus.SUSPECT);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(OPTIONS.refusedTimeout(), MOMENT);
	}

	@Test
	void refusalsThatContradictAnIntactLifelineLeadToTheNormalTimeout() {
		this.cluster.openLifeline(this.target);
		this.cluster.network.refuse(this.target);
		this.node.protocol().doubt(this.target.uri());
		nack(this.prober, true);
		nack(this.proberOnOwnHost, true);
		assertNormalTimeout();
	}

	@Test
	void aBrokenLifelineShortensARunningSuspicionWithRefusals() {
		this.cluster.openLifeline(this.target);
		this.target.stopAnswering();
		this.prober.gossip(this.node.uri(), this.target.rumor(MemberStatus.SUSPECT, 1)
			.with(RumorExtensionFields.ofSuspicion(List.of(), List.of(this.prober.uri(), this.proberOnOwnHost.uri()))));
		this.cluster.advance(MOMENT);
		this.cluster.breakLifeline(this.target);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(OPTIONS.refusedTimeout(), MOMENT);
	}

	@Test
	void aNodeThatLostThreeLifelinesAppliesTheNormalTimeout() {
		this.cluster.network.refuse(this.target);
		loseLifelines(this.prober, this.proberOnOwnHost, this.target);
		nack(this.prober, true);
		nack(this.proberOnOwnHost, true);
		assertNormalTimeout();
	}

	@Test
	void aNodeThatWasRefusedByThreeHostsAppliesTheNormalTimeout() {
		for (FakePeer other : List.of(this.cluster.add(uri(4)), this.cluster.add(uri(5)))) {
			this.cluster.network.refuse(other);
			this.node.protocol().doubt(other.uri());
			this.cluster.advance(MOMENT);
			this.node.protocol().removeMember(other.uri());
		}
		this.cluster.network.refuse(this.target);
		loseLifelines(this.target);
		nack(this.prober, true);
		nack(this.proberOnOwnHost, true);
		assertNormalTimeout();
	}

	@Test
	void aBrokenLifelineAddsTheCrashHint() {
		this.target.stopAnswering();
		loseLifelines(this.target);
		assertThat(awaitRequest(this.prober).extra().containsKey(ProbeData.CRASH_HINT)).isTrue();
	}

	@Test
	void aRefusalAddsTheCrashHint() {
		this.cluster.network.refuse(this.target);
		this.node.protocol().doubt(this.target.uri());
		assertThat(awaitRequest(this.prober).extra().containsKey(ProbeData.CRASH_HINT)).isTrue();
	}

	@Test
	void silenceAloneAddsNoCrashHint() {
		this.target.stopAnswering();
		this.node.protocol().doubt(this.target.uri());
		assertThat(awaitRequest(this.prober).extra().containsKey(ProbeData.CRASH_HINT)).isFalse();
	}

	@Test
	void aBrokenLifelineCountsWhileOtherLifelinesAreIntact() {
		this.cluster.openLifeline(this.prober);
		this.cluster.network.refuse(this.target);
		loseLifelines(this.target);
		nack(this.prober, true);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(ProbeRouting.MIN_FINAL_PING_TIMEOUT,
				MOMENT);
	}

	@ParameterizedTest
	@CsvSource({ "false, 1", "true, 0" })
	void aRefusalLeadsToAProbeOfTheSameHostUnlessALifelineBroke(boolean lifelineBroke, int probes) {
		FakePeer onTargetsHost = this.cluster.add(uri(2, 1));
		this.cluster.network.refuse(this.target);
		if (lifelineBroke) {
			loseLifelines(this.target);
		}
		else {
			this.node.protocol().doubt(this.target.uri());
		}
		this.cluster.advance(MOMENT);
		assertThat(ScriptedCluster.pings(onTargetsHost, onTargetsHost)).hasSize(probes);
	}

	@Test
	void aNackFromEveryIndirectProberLeadsToAProbeOfTheSameHost() {
		FakePeer onTargetsHost = this.cluster.add(uri(2, 1));
		this.target.stopAnswering();
		this.node.protocol().doubt(this.target.uri());
		nack(this.prober, false);
		nack(this.proberOnOwnHost, false);
		assertThat(ScriptedCluster.pings(onTargetsHost, onTargetsHost)).isEmpty();
		nack(onTargetsHost, false);
		assertThat(ScriptedCluster.pings(onTargetsHost, onTargetsHost)).hasSize(1);
	}

	private void loseLifelines(FakePeer... peers) {
		List.of(peers).forEach(this.cluster::openLifeline);
		List.of(peers).forEach(this.cluster::breakLifeline);
	}

	private ProbeData awaitRequest(FakePeer peer) {
		this.cluster.network.until("an indirect probe", OPTIONS.protocolPeriod(),
				() -> !ScriptedCluster.pings(peer, this.target).isEmpty());
		return ScriptedCluster.pings(peer, this.target).get(0);
	}

	private void nack(FakePeer peer, boolean refused) {
		peer.send(this.node.uri(), new Message.Nack(peer.uri(), awaitRequest(peer), refused, List.of()));
		this.cluster.advance(MOMENT);
	}

	private void assertNormalTimeout() {
		this.cluster.until(this.target, MemberStatus.SUSPECT);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(OPTIONS.suspectTimeout(), MOMENT);
	}

	private Evidence evidence() {
		return this.node.member(this.target.uri()).evidence();
	}

}
