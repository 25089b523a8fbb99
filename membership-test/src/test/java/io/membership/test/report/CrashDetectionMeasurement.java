package io.membership.test.report;

import java.time.Duration;
import java.util.SplittableRandom;

import io.membership.test.Conditions;
import io.membership.test.Invariant;
import io.membership.test.Outcome;
import io.membership.test.SimulatedMesh;

import static io.membership.MemberStatus.DEAD;

/**
 * Measures how quickly an otherwise healthy cluster detects the failure of a host.
 */
final class CrashDetectionMeasurement {

	/**
	 * The number of crashes per run. It is small, so that the cluster size barely
	 * changes.
	 */
	private static final int CRASHES = 5;

	private static final Duration LIMIT = Duration.ofMinutes(2);

	private CrashDetectionMeasurement() {
	}

	static void measure(EngineConfiguration setting, int size, long seed, SimulationJob.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh cluster = SimulatedMesh.builder().size(size).seed(seed).options(setting.options()).build();
		cluster.allow(Invariant.NO_FALSE_DEATHS).startJoined();
		for (int crashing : MeasurementSupport.sample(CRASHES, MeasurementSupport.running(cluster), random)) {
			MeasurementSupport.runWithJitter(cluster, Duration.ofSeconds(5), random);
			CrashType.HOST.applyTo(cluster, crashing);
			Outcome outcome = cluster.runUntil(Conditions.everyoneSees(crashing, DEAD)).orAtMost(LIMIT);
			recorder.add("dead.first", MeasurementSupport.first(outcome, crashing, DEAD));
			recorder.add("dead.all", MeasurementSupport.secondsTaken(outcome, LIMIT));
			MeasurementSupport.removeEverywhere(cluster, crashing);
		}
	}

}
