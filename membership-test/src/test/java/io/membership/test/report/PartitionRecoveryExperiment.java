package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.membership.test.Condition;
import io.membership.test.Conditions;
import io.membership.test.Invariant;
import io.membership.test.SimulatedMesh;
import io.membership.test.report.LinePlot.Point;

/**
 * Measures how quickly a cluster converges after a network partition and after a restart
 * of all members.
 * <p>
 * Member 1 is the seed node of all members. In a mass restart, all members are killed and
 * restarted within five seconds.
 */
final class PartitionRecoveryExperiment implements SimulationExperiment {

	private static final int SIZE = 64;

	private static final Duration LIMIT = Duration.ofMinutes(5);

	/**
	 * The time after which dead members are reaped. It is shorter than the default, so
	 * that a partition can outlast it.
	 */
	private static final Duration FORGET_AFTER = Duration.ofMinutes(5);

	private static final Duration LONGER_THAN_REAPING = Duration.ofMinutes(15);

	private static final List<Duration> DURATIONS = List.of(Duration.ofSeconds(10), Duration.ofMinutes(1),
			Duration.ofMinutes(10), LONGER_THAN_REAPING);

	private static final String EQUAL = "equal";

	private static final String RESTART = "mass restart";

	/**
	 * The ways to partition the cluster. The seed node always stays in the main
	 * partition.
	 */
	private enum Shape {

		HALVES("halves", 1, SIZE / 2), THIRDS("thirds", 2, SIZE / 3), ISLAND("one island of 6", 1, 6);

		private final String description;

		private final int partitionCount;

		private final int members;

		Shape(String description, int partitionCount, int members) {
			this.description = description;
			this.partitionCount = partitionCount;
			this.members = members;
		}

		void isolate(SimulatedMesh cluster, SplittableRandom random) {
			List<Integer> remaining = new ArrayList<>(IntStream.rangeClosed(2, SIZE).boxed().toList());
			for (int i = 0; i < this.partitionCount; i++) {
				List<Integer> partition = MeasurementSupport.sample(this.members, remaining, random);
				remaining.removeAll(partition);
				cluster.network().isolate(partition);
			}
		}

	}

	@Override
	public String id() {
		return "partitions";
	}

	@Override
	public String title() {
		return "Partitions and mass restart";
	}

	private static List<EngineConfiguration> settings() {
		return List.of(EngineConfiguration.OFF, EngineConfiguration.ALL);
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		List<Long> seeds = MeasurementSupport.seeds(scale.pick(1, 5));
		for (EngineConfiguration setting : settings()) {
			for (Shape shape : Shape.values()) {
				for (Duration duration : DURATIONS) {
					seeds.forEach((seed) -> jobs.add(new SimulationJob(group(setting, shape, duration), seed,
							(number, recorder) -> partition(setting, shape, duration, number, recorder))));
				}
			}
			MeasurementSupport.seeds(scale.pick(3, 20))
				.forEach((seed) -> jobs.add(new SimulationJob(setting.name() + "/" + RESTART, seed,
						(number, recorder) -> restart(setting, number, recorder))));
		}
		return jobs;
	}

	private static String group(EngineConfiguration setting, Shape shape, Duration duration) {
		return setting.name() + "/" + shape + "/" + duration.toSeconds();
	}

	private static SimulatedMesh cluster(EngineConfiguration setting, long seed) {
		SimulatedMesh cluster = SimulatedMesh.builder()
			.size(SIZE)
			.seed(seed)
			.options(setting.optionsWithForgetAfter(FORGET_AFTER))
			.build()
			.allow(Invariant.NO_FALSE_DEATHS)
			.startAll();
		cluster.runUntil(converged()).within(LIMIT);
		cluster.run(Duration.ofSeconds(20));
		return cluster;
	}

	private static Condition converged() {
		return Conditions.both(Conditions.allSeeAll(), Conditions.viewsAreEqual());
	}

	private static void partition(EngineConfiguration setting, Shape shape, Duration duration, long seed,
			SimulationJob.Recorder recorder) {
		SimulatedMesh cluster = cluster(setting, seed);
		shape.isolate(cluster, new SplittableRandom(seed));
		cluster.run(duration);
		cluster.network().heal();
		recorder.add(EQUAL, MeasurementSupport.secondsUntil(cluster, converged(), LIMIT));
	}

	/** Kills all members within 2.5 s and restarts each within another 2.5 s. */
	private static void restart(EngineConfiguration setting, long seed, SimulationJob.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh cluster = cluster(setting, seed);
		for (int member = 1; member <= SIZE; member++) {
			int restarting = member;
			Duration killed = Duration.ofMillis(random.nextLong(2500));
			Duration back = killed.plusMillis(100 + random.nextLong(2400));
			cluster.after(killed, (now) -> CrashType.PROCESS.applyTo(now, restarting));
			cluster.after(back, (now) -> now.start(restarting, 1));
		}
		cluster.run(Duration.ofSeconds(5));
		recorder.add(EQUAL, MeasurementSupport.secondsUntil(cluster, converged(), LIMIT));
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"A cluster of 64 members is partitioned or restarted. The table shows the median seconds from the end of the fault until all member lists converge, with the maximum in parentheses. Dead members are removed from the member lists after 5 minutes.");
		double limit = 3 * Math.log(SIZE) / Math.log(2);
		section.goals(
				goal("Partitions: all views equal within 3 × log2(N) periods of healing, all on", limit,
						partitionGroups(EngineConfiguration.ALL), partitionGroups(EngineConfiguration.OFF), results),
				goal("Mass restart: all views equal within 3 × log2(N) periods, all on", limit,
						List.of(EngineConfiguration.ALL.name() + "/" + RESTART),
						List.of(EngineConfiguration.OFF.name() + "/" + RESTART), results));
		List<List<String>> rows = new ArrayList<>();
		for (Shape shape : Shape.values()) {
			for (Duration duration : DURATIONS) {
				rows.add(row(shape.description, duration.toSeconds() + " s",
						group(EngineConfiguration.OFF, shape, duration),
						group(EngineConfiguration.ALL, shape, duration), results));
			}
		}
		rows.add(row(RESTART, "", EngineConfiguration.OFF.name() + "/" + RESTART,
				EngineConfiguration.ALL.name() + "/" + RESTART, results));
		section.excerpt(id(), (cells) -> cells.contains("60 s") || cells.contains(RESTART),
				List.of("", "lasted", "off", "all on"), rows);
		LinePlot plot = new LinePlot("Time to converge after a partition", "duration of the partition in seconds",
				"seconds, median")
			.logarithmicX();
		for (EngineConfiguration setting : settings()) {
			for (Shape shape : Shape.values()) {
				plot.line(setting.name() + ", " + shape.description,
						DURATIONS.stream()
							.map((duration) -> new Point(duration.toSeconds(),
									results.sample(group(setting, shape, duration), EQUAL).median()))
							.toList());
			}
		}
		section.plot("partitions", plot.goal(limit));
	}

	private static List<String> row(String label, String duration, String off, String all, ExperimentResults results) {
		return List.of(label, duration, times(results.sample(off, EQUAL)), times(results.sample(all, EQUAL)));
	}

	private static String times(SampleDistribution sample) {
		return ReportNumberFormat.seconds(sample.median()) + " (" + ReportNumberFormat.seconds(sample.max()) + ")";
	}

	private static List<String> partitionGroups(EngineConfiguration setting) {
		List<String> groups = new ArrayList<>();
		for (Shape shape : Shape.values()) {
			DURATIONS.forEach((duration) -> groups.add(group(setting, shape, duration)));
		}
		return groups;
	}

	private static PerformanceGoal goal(String label, double limit, List<String> all, List<String> off,
			ExperimentResults results) {
		SampleDistribution times = results.sample(all, EQUAL);
		return new PerformanceGoal(label, "at most " + ReportNumberFormat.seconds(times.max()) + " s, "
				+ ReportNumberFormat.percent(times.shareUpTo(limit)) + " within " + ReportNumberFormat.seconds(limit)
				+ " s (off: " + ReportNumberFormat.percent(results.sample(off, EQUAL).shareUpTo(limit)) + ")",
				times.max() <= limit);
	}

}
