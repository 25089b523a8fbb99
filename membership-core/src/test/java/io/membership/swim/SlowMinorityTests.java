package io.membership.swim;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.packet.ProbeData;
import io.membership.swim.probe.LateAckDetector;
import io.membership.swim.probe.Probe;
import io.membership.swim.state.LocalHealth;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.ScriptedCluster.MOMENT;
import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link LateAckDetector} tells a slow minority from an overload. Only beside a
 * slow minority does a quick ACK reset the local health multiplier.
 */
class SlowMinorityTests {

	private static final Duration PERIOD = ScriptedCluster.OPTIONS.protocolPeriod();

	private final ScriptedCluster cluster = new ScriptedCluster();

	private final LocalHealth health = this.cluster.parts.health();

	private final FakePeer quick = this.cluster.add(uri(2));

	private final FakePeer late = silentMember(3);

	private long incarnation = 1;

	@ParameterizedTest
	@CsvSource({ "29, false", "30, true" })
	void minorityIsSlowOnceItHasBeenLateForThirtyPeriods(int periods, boolean resets) {
		answerLate();
		stayLateFor(periods);
		assertThat(quickAckResetsTheMultiplier()).isEqualTo(resets);
	}

	@ParameterizedTest
	@CsvSource({ "ALIVE, false", "DEAD, false", "LEFT, true" })
	void memberThatDidNotAnswerCountsAsSlowUnlessItHasLeft(MemberStatus laterStatus, boolean resets) {
		FakePeer silent = silentMember(4);
		missProbe(silent);
		setStatus(silent, laterStatus);
		stayLateFor(40);
		assertThat(quickAckResetsTheMultiplier()).isEqualTo(resets);
	}

	@ParameterizedTest
	@CsvSource({ "89, false", "90, true" })
	void unansweredProbeCountsForNinetyPeriods(int periods, boolean resets) {
		FakePeer silent = silentMember(4);
		missProbe(silent);
		setStatus(silent, MemberStatus.DEAD);
		stayLateFor(periods);
		assertThat(quickAckResetsTheMultiplier()).isEqualTo(resets);
	}

	@Test
	void quickAckOfAMemberCancelsItsUnansweredProbe() {
		FakePeer recovered = silentMember(4);
		missProbe(recovered);
		probe(recovered.answering());
		stayLateFor(40);
		assertThat(quickAckResetsTheMultiplier()).isTrue();
	}

	@Test
	void unansweredProbeOfADeadMemberDoesNotCount() {
		FakePeer dead = silentMember(4);
		setStatus(dead, MemberStatus.DEAD);
		probe(dead);
		awaitTimeout(dead);
		stayLateFor(40);
		assertThat(quickAckResetsTheMultiplier()).isTrue();
	}

	/** Two slow members need three healthy ones, of which this node is one. */
	@ParameterizedTest
	@CsvSource({ "ALIVE, true", "SUSPECT, false", "DEAD, false" })
	void onlyAliveMembersCountAsHealthy(MemberStatus status, boolean resets) {
		missProbe(silentMember(4));
		stayLateFor(40);
		setStatus(this.cluster.add(uri(5)), status);
		assertThat(quickAckResetsTheMultiplier()).isEqualTo(resets);
	}

	private FakePeer silentMember(int number) {
		FakePeer peer = this.cluster.add(uri(number));
		peer.stopAnswering();
		return peer;
	}

	/** Advances the time, with late ACKs often enough to form one episode. */
	private void stayLateFor(int periods) {
		long end = this.cluster.network.time().nanoTime() + PERIOD.multipliedBy(periods).toNanos();
		for (int i = 0; i < periods / 20 + 1; i++) {
			this.cluster.advance(PERIOD.multipliedBy((i == 0) ? 0 : 15));
			answerLate();
		}
		this.cluster.advance(Duration.ofNanos(end - this.cluster.network.time().nanoTime()));
	}

	private void answerLate() {
		this.late.ack(uri(1), missProbe(this.late));
		this.cluster.advance(MOMENT);
	}

	/** Lets a probe time out, and refutes the suspicion as gossip would. */
	private ProbeData missProbe(FakePeer peer) {
		setMultiplier(1);
		ProbeData ping = probe(peer);
		awaitTimeout(peer);
		setStatus(peer, MemberStatus.ALIVE);
		return ping;
	}

	private ProbeData probe(FakePeer peer) {
		peer.clearReceived();
		this.cluster.parts.detector().probe(Probe.Trigger.CALL_FAILED, peer.uri());
		this.cluster.advance(MOMENT);
		return ScriptedCluster.pings(peer, peer).get(0);
	}

	private void awaitTimeout(FakePeer peer) {
		this.cluster.network.until("the end of the probe", PERIOD.multipliedBy(10),
				() -> this.cluster.parts.probes().pendingFor(peer.uri()).isEmpty());
	}

	private void setStatus(FakePeer peer, MemberStatus status) {
		this.incarnation++;
		this.cluster.parts.table().apply(peer.rumor(status, this.incarnation), EVIDENCE);
	}

	private void setMultiplier(int multiplier) {
		this.health.adjust(multiplier - this.health.multiplier());
	}

	private boolean quickAckResetsTheMultiplier() {
		setMultiplier(5);
		probe(this.quick);
		assertThat(this.health.multiplier()).isIn(1, 4);
		return this.health.multiplier() == 1;
	}

}
