package io.membership.swim;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Supplement;

import static io.membership.swim.VirtualMesh.uri;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests when {@link FailureDetector} skips or shortens a suspicion, with seed 40. */
class FailureDetectorCrashTests {

	private static final MembershipOptions OPTIONS = ScriptedCluster.OPTIONS;

	private static final Duration MOMENT = ScriptedCluster.MOMENT;

	private final ScriptedCluster cluster = new ScriptedCluster();

	private final VirtualNode node = this.cluster.node;

	private final FakePeer target = this.cluster.add(uri(2));

	private final FakePeer helper = this.cluster.add(uri(3));

	private final FakePeer helperOnOwnHost = this.cluster.add(uri(1, 1));

	/** A member that has just joined would get the full timeout for its final ping. */
	@BeforeEach
	void waitAfterJoining() {
		this.cluster.advance(OPTIONS.ackTimeout());
	}

	@Test
	void aBrokenLifelineAndTwoRefusalsNeedNoSuspicion() {
		this.cluster.network.refuse(this.target);
		loseLifelines(this.target);
		nack(this.helper, true);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(Paths.MIN_FINAL_PING_TIMEOUT, MOMENT);
		assertThat(this.cluster.history(this.target)).containsExactly(MemberStatus.ALIVE, MemberStatus.DEAD);
		assertThat(evidence().cause()).isEqualTo(Cause.REFUSED);
		assertThat(evidence().refused()).containsExactly(this.node.uri(), this.helper.uri());
	}

	@Test
	void aBrokenLifelineAndAnIndirectProbersRefusalNeedOnlyTheFinalPing() {
		this.target.silent();
		loseLifelines(this.target);
		nack(this.helper, true);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(Paths.MIN_FINAL_PING_TIMEOUT, MOMENT);
		assertThat(evidence().refused()).containsExactly(this.helper.uri());
	}

	@Test
	void aMemberThatAnswersTheFinalPingSurvivesAProofOfCrash() {
		this.target.silent();
		loseLifelines(this.target);
		awaitRequest(this.helper);
		this.cluster.advance(MOMENT);
		this.target.answering();
		nack(this.helper, true);
		this.cluster.advance(Duration.ofMinutes(1));
		assertThat(this.cluster.history(this.target)).containsExactly(MemberStatus.ALIVE);
	}

	@Test
	void aBrokenLifelineWithoutARefusalLeadsToTheNormalTimeout() {
		this.target.silent();
		loseLifelines(this.target);
		nack(this.helper, false);
		nack(this.helperOnOwnHost, false);
		assertThat(this.node.statusOf(this.target)).isEqualTo(MemberStatus.SUSPECT);
		assertThat(evidence().cause()).isEqualTo(Cause.PROBE_FAILED);
		assertNormalTimeout();
	}

	@Test
	void refusalsOnThisNodesHostLeadToTheNormalTimeout() {
		this.cluster.network.refuse(this.target);
		loseLifelines(this.target);
		nack(this.helperOnOwnHost, true);
		assertThat(this.node.statusOf(this.target)).isEqualTo(MemberStatus.ALIVE);
		assertNormalTimeout();
	}

	@Test
	void twoRefusalsWithoutABrokenLifelineOnlyShortenTheSuspicion() {
		this.cluster.network.refuse(this.target);
		this.node.protocol().doubt(this.target.uri());
		nack(this.helper, true);
		assertThat(this.node.statusOf(this.target)).isEqualTo(MemberStatus.SUSPECT);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(OPTIONS.refusedTimeout(), MOMENT);
	}

	@Test
	void refusalsThatContradictAnIntactLifelineLeadToTheNormalTimeout() {
		this.cluster.openLifeline(this.target);
		this.cluster.network.refuse(this.target);
		this.node.protocol().doubt(this.target.uri());
		nack(this.helper, true);
		nack(this.helperOnOwnHost, true);
		assertNormalTimeout();
	}

	@Test
	void aBrokenLifelineShortensARunningSuspicionWithRefusals() {
		this.cluster.openLifeline(this.target);
		this.target.silent();
		this.helper.tell(this.node.uri(), this.target.rumor(MemberStatus.SUSPECT, 1)
			.with(Supplement.ofAccusers(List.of(), List.of(this.helper.uri(), this.helperOnOwnHost.uri()))));
		this.cluster.advance(MOMENT);
		this.cluster.breakLifeline(this.target);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(OPTIONS.refusedTimeout(), MOMENT);
	}

	@Test
	void aNodeThatLostThreeLifelinesAppliesTheNormalTimeout() {
		this.cluster.network.refuse(this.target);
		loseLifelines(this.helper, this.helperOnOwnHost, this.target);
		nack(this.helper, true);
		nack(this.helperOnOwnHost, true);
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
		nack(this.helper, true);
		nack(this.helperOnOwnHost, true);
		assertNormalTimeout();
	}

	@Test
	void aBrokenLifelineAddsTheCrashHint() {
		this.target.silent();
		loseLifelines(this.target);
		assertThat(awaitRequest(this.helper).extra().containsKey(ProbeData.CRASH_HINT)).isTrue();
	}

	@Test
	void aRefusalAddsTheCrashHint() {
		this.cluster.network.refuse(this.target);
		this.node.protocol().doubt(this.target.uri());
		assertThat(awaitRequest(this.helper).extra().containsKey(ProbeData.CRASH_HINT)).isTrue();
	}

	@Test
	void silenceAloneAddsNoCrashHint() {
		this.target.silent();
		this.node.protocol().doubt(this.target.uri());
		assertThat(awaitRequest(this.helper).extra().containsKey(ProbeData.CRASH_HINT)).isFalse();
	}

	@Test
	void aBrokenLifelineCountsWhileOtherLifelinesAreIntact() {
		this.cluster.openLifeline(this.helper);
		this.cluster.network.refuse(this.target);
		loseLifelines(this.target);
		nack(this.helper, true);
		assertThat(this.cluster.until(this.target, MemberStatus.DEAD)).isCloseTo(Paths.MIN_FINAL_PING_TIMEOUT, MOMENT);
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
		this.target.silent();
		this.node.protocol().doubt(this.target.uri());
		nack(this.helper, false);
		nack(this.helperOnOwnHost, false);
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
