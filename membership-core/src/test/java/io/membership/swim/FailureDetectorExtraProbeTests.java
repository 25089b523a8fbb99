package io.membership.swim;

import java.util.function.BooleanSupplier;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.VirtualMesh.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when {@link FailureDetector} starts or drops probes outside the periodic
 * schedule, with seed 40.
 */
class FailureDetectorExtraProbeTests {

	private final ScriptedCluster cluster = new ScriptedCluster();

	private final FailureDetector detector = this.cluster.parts.detector();

	private final Probes probes = this.cluster.parts.probes();

	private final FakePeer target = this.cluster.add(uri(2));

	private final FakePeer helper = this.cluster.add(uri(3));

	@ParameterizedTest
	@CsvSource({ "1, 1", "3, 0" })
	void onlyAnAnswerFromAnotherMemberEndsASeriesOfTimeouts(int answering, int extraProbes) {
		reportSilence();
		this.detector.probe(Probe.Reason.DOUBT, uri(answering));
		this.cluster.advance(ScriptedCluster.MOMENT);
		reportSilence();
		assertThat(this.probes.count(Probe.Reason.HASTE)).isEqualTo(extraProbes);
	}

	@ParameterizedTest
	@CsvSource({ "1, 0", "0, 1" })
	void aLateAnswerPreventsExtraProbesForOneSuspectTimeout(int nanosEarlier, int extraProbes) {
		this.target.silent();
		this.detector.doubt(this.target.uri());
		await("an indirect probe", () -> !ScriptedCluster.pings(this.helper, this.target).isEmpty());
		this.target.ack(this.cluster.node.uri(), ScriptedCluster.pings(this.helper, this.target).get(0));
		await("the late answer", () -> this.probes.of(this.target.uri()).isEmpty());
		this.cluster.advance(ScriptedCluster.OPTIONS.suspectTimeout().minusNanos(nanosEarlier));
		reportSilence();
		reportSilence();
		assertThat(this.probes.count(Probe.Reason.HASTE)).isEqualTo(extraProbes);
	}

	@Test
	void restartingThePeriodsAbandonsTheProbesInFlight() {
		this.detector.doubt(this.target.uri());
		this.detector.begin();
		assertThat(this.probes.has(Probe.Reason.DOUBT, this.target.uri())).isFalse();
	}

	private void reportSilence() {
		this.detector.silent(this.probes.create(Probe.Reason.TURN, this.target.uri(), this.detector));
	}

	private void await(String what, BooleanSupplier condition) {
		this.cluster.network.until(what, ScriptedCluster.OPTIONS.protocolPeriod(), condition);
	}

}
