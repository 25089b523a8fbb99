package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleFunction;

import io.membership.test.Conditions;
import io.membership.test.Invariant;
import io.membership.test.SimulatedMesh;

import static io.membership.MemberStatus.DEAD;

/**
 * Measures dissemination in a very large cluster, and the time and memory needed to
 * simulate it.
 * <p>
 * Idle traffic, time and memory are measured in a separate converged cluster of the same
 * size. That cluster runs for 120 s: each member announces itself, the cluster idles for
 * 30 s, a payload changes, and a host crashes. Higher loss rates are simulated only with
 * up to 1,000 members. At 30% loss, suspicions are gossiped continuously, so simulating
 * 10,000 members for 20 s takes more than five minutes.
 */
final class LargeClusterExperiment implements SimulationExperiment {

	private static final Duration IDLE = Duration.ofSeconds(30);

	/** The time in which every member announces itself once. */
	private static final Duration WARM_UP = Duration.ofSeconds(20);

	private static final Duration DURATION = Duration.ofMinutes(2);

	private static final List<Double> LOSSES = List.of(0.0, 0.1);

	/** The number of members that join during one round of measurements. */
	private static final int NEWCOMERS = 3;

	private static final String PRELOADED = "preloaded";

	private static final String JOINING = "joining";

	private static final String PAYLOAD = "payload";

	private static final String CRASH = "crash";

	private static final String JOIN = "join";

	private static final String WALL = "wall";

	private static final String MEMORY = "memory";

	@Override
	public String id() {
		return "large-mesh";
	}

	@Override
	public String title() {
		return "A large cluster";
	}

	@Override
	public boolean measuresRealTime() {
		return true;
	}

	private static int preloaded(ExperimentScale scale) {
		return scale.pick(1000, 10_000);
	}

	private static int joining(ExperimentScale scale) {
		return scale.pick(200, 1000);
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		jobs.add(new SimulationJob(PRELOADED, 1,
				(seed, recorder) -> measurePreloaded(preloaded(scale), seed, recorder)));
		for (double loss : LOSSES) {
			jobs.add(new SimulationJob(group(loss), 1,
					(seed, recorder) -> new DisseminationMeasurement(EngineConfiguration.ALL, preloaded(scale),
							NEWCOMERS, loss, seed, recorder)
						.measureAll()));
		}
		jobs.add(new SimulationJob(JOINING, 1, (seed, recorder) -> measureJoin(joining(scale), seed, recorder)));
		return jobs;
	}

	private static String group(double loss) {
		return "news/" + loss;
	}

	private static SimulatedMesh cluster(int size, long seed) {
		return SimulatedMesh.builder()
			.size(size)
			.seed(seed)
			.options(EngineConfiguration.ALL.options())
			.build()
			.allow(Invariant.NO_FALSE_DEATHS);
	}

	private static void measurePreloaded(int size, long seed, SimulationJob.Recorder recorder) {
		long before = usedBytes();
		long start = System.nanoTime();
		SimulatedMesh cluster = cluster(size, seed).startJoined();
		Duration joined = cluster.elapsed();
		cluster.run(WARM_UP);
		DisseminationMeasurement.recordTraffic(cluster.run(IDLE).traffic(), IDLE, size, recorder);
		Duration changed = cluster.elapsed();
		cluster.setPayload(7, "version", "2");
		recorder.add(PAYLOAD,
				MeasurementSupport.secondsUntil(cluster, Conditions.everyoneSeesPayload(7, "version", "2"), IDLE));
		cluster.run(IDLE.minus(cluster.elapsed().minus(changed)));
		CrashType.HOST.applyTo(cluster, 8);
		recorder.add(CRASH, MeasurementSupport.secondsUntil(cluster, Conditions.everyoneSees(8, DEAD), IDLE));
		cluster.run(DURATION.minus(cluster.elapsed().minus(joined)));
		recorder.add(WALL, (System.nanoTime() - start) / 1e9);
		recorder.count(MEMORY, usedBytes() - before);
		recorder.count("members", cluster.size());
	}

	private static void measureJoin(int size, long seed, SimulationJob.Recorder recorder) {
		long start = System.nanoTime();
		recorder.add(JOIN, MeasurementSupport.secondsUntil(cluster(size, seed).startAll(), Conditions.allSeeAll(),
				Duration.ofMinutes(10)));
		recorder.add(WALL, (System.nanoTime() - start) / 1e9);
		recorder.count("members", size);
	}

	@SuppressWarnings("ExplicitGC")
	private static long usedBytes() {
		System.gc();
		Runtime runtime = Runtime.getRuntime();
		return runtime.totalMemory() - runtime.freeMemory();
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"The table shows the seconds until an update reaches all %s members, and the bytes sent per member and second."
					.formatted(ReportNumberFormat.count(preloaded(scale))));
		section
			.goals(PerformanceGoal.atMost(
					"Idle at most 200 bytes per member and second, N = " + ReportNumberFormat.count(preloaded(scale))
							+ ", all on",
					200, results.sample(PRELOADED, DisseminationMeasurement.BYTES).mean(), "bytes"));
		List<String> header = new ArrayList<>(List.of(""));
		LOSSES.forEach((loss) -> header.add("loss " + ReportNumberFormat.percent(loss)));
		List<List<String>> rows = new ArrayList<>();
		DisseminationMeasurement.ALL.forEach((update) -> rows
			.add(row(update, (loss) -> ReportNumberFormat.seconds(results.sample(group(loss), update).median()))));
		rows.add(row("bytes per member and second during these updates", (loss) -> ReportNumberFormat
			.count(results.sample(group(loss), DisseminationMeasurement.BYTES).mean())));
		section.table(header, rows);
		section.paragraph("When " + ReportNumberFormat.count(joining(scale))
				+ " members start within one second with a single seed, the cluster converges after "
				+ ReportNumberFormat.seconds(results.sample(JOINING, JOIN).mean()) + " s.");
	}

	private static List<String> row(String label, DoubleFunction<String> cell) {
		List<String> row = new ArrayList<>(List.of(label));
		LOSSES.forEach((loss) -> row.add(cell.apply(loss)));
		return row;
	}

	@Override
	public void writeRealTimeResults(ExperimentResults results, MarkdownPageBuilder section) {
		if (results.isEmpty()) {
			return;
		}
		double size = results.sample(PRELOADED, "members").mean();
		double wall = results.sample(PRELOADED, WALL).mean();
		double memory = results.sample(PRELOADED, MEMORY).mean();
		double joinWall = results.sample(JOINING, WALL).mean();
		double speed = results.sample(JOINING, JOIN).mean() / joinWall;
		String members = ReportNumberFormat.count(size) + " members that know each other, " + DURATION.toSeconds()
				+ " s: ";
		section.goals(PerformanceGoal.atMost(members + "at most 15 minutes", 15 * 60, wall, "s"),
				PerformanceGoal.atMost(members + "at most 16 GB", 16, memory / 1e9, "GB after a collection"),
				PerformanceGoal.atMost(members + "at most 40 bytes per view entry", 40, memory / size / size, "bytes"),
				new PerformanceGoal(
						"Join of " + ReportNumberFormat.count(results.sample(JOINING, "members").mean())
								+ " faster than real time",
						ReportNumberFormat.count(joinWall) + " s, " + ReportNumberFormat.count(speed)
								+ " times as fast as real time",
						speed > 1));
	}

}
