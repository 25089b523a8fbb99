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
final class Detection {

	/** Few enough that the cluster size barely changes. */
	private static final int CRASHES = 5;

	private static final Duration LIMIT = Duration.ofMinutes(2);

	private Detection() {
	}

	static void measure(EngineSetting setting, int size, long seed, Job.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh mesh = SimulatedMesh.builder().size(size).seed(seed).options(setting.options()).build();
		mesh.allow(Invariant.NO_FALSE_DEATHS).startJoined();
		for (int crashing : Measuring.draw(CRASHES, Measuring.running(mesh), random)) {
			Measuring.pass(mesh, Duration.ofSeconds(5), random);
			Crash.HOST.happenTo(mesh, crashing);
			Outcome outcome = mesh.runUntil(Conditions.everyoneSees(crashing, DEAD)).orAtMost(LIMIT);
			recorder.add("dead.first", Measuring.first(outcome, crashing, DEAD));
			recorder.add("dead.all", Measuring.took(outcome, LIMIT));
			Measuring.forget(mesh, crashing);
		}
	}

}
