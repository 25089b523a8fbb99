package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;

import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberUri;
import io.membership.test.Conditions;
import io.membership.test.Outcome;
import io.membership.test.SimulatedMesh;

import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.LEFT;

/**
 * Compares the timings of this library, without protocol extensions, with timings that
 * were measured on real Tarantool nodes.
 * <p>
 * Tarantool's timings come from 16 to 20 kills for each cluster size, and from 5 to 10
 * runs of each other change. Two timings agree if their medians differ by no more than
 * 20% or 0.5 s, which is about the sampling error of so few runs.
 * <p>
 * Joins have a wider tolerance. A join may take up to 1 s longer, because Tarantool's
 * join times were measured in whole seconds. A join may also be faster, because this
 * library repeats a push-pull exchange sooner if the previous exchange brought updates.
 * <p>
 * The detail table gives minimum, mean and maximum in seconds.
 */
final class TarantoolParityExperiment implements SimulationExperiment {

	private static final List<Integer> SIZES = List.of(5, 10, 20);

	/**
	 * Tarantool's detection times after a kill, in seconds: minimum, median, mean and
	 * maximum.
	 */
	private static final Map<String, List<Double>> TARANTOOL_DETECTION = Map.ofEntries(
			Map.entry("5 suspect.first", List.of(1.02, 1.94, 2.33, 5.59)),
			Map.entry("5 suspect.all", List.of(1.09, 2.81, 2.91, 5.89)),
			Map.entry("5 dead.first", List.of(4.03, 4.95, 5.34, 8.59)),
			Map.entry("5 dead.all", List.of(4.09, 5.48, 5.78, 8.89)),
			Map.entry("10 suspect.first", List.of(1.09, 1.85, 2.13, 4.96)),
			Map.entry("10 suspect.all", List.of(2.24, 3.67, 3.59, 5.19)),
			Map.entry("10 dead.first", List.of(4.10, 4.86, 5.13, 7.96)),
			Map.entry("10 dead.all", List.of(4.30, 5.69, 5.85, 8.99)),
			Map.entry("20 suspect.first", List.of(1.07, 1.91, 2.36, 4.75)),
			Map.entry("20 suspect.all", List.of(2.72, 4.27, 4.53, 7.68)),
			Map.entry("20 dead.first", List.of(4.08, 4.91, 5.36, 7.75)),
			Map.entry("20 dead.all", List.of(5.14, 6.54, 6.79, 9.62)));

	/**
	 * Tarantool's median times in seconds for a payload change, a leave, and a join
	 * through one seed.
	 */
	private static final Map<String, Double> TARANTOOL_MEDIANS = Map.ofEntries(Map.entry("5 payload.first", 0.45),
			Map.entry("10 payload.first", 0.83), Map.entry("20 payload.first", 0.22),
			Map.entry("5 payload.median", 1.02), Map.entry("10 payload.median", 1.32),
			Map.entry("20 payload.median", 1.92), Map.entry("5 payload.all", 1.50), Map.entry("10 payload.all", 2.05),
			Map.entry("20 payload.all", 2.99), Map.entry("5 leave.all", 0.002), Map.entry("10 leave.all", 0.0035),
			Map.entry("20 leave.all", 0.0045), Map.entry("5 join.star", 2.0), Map.entry("10 join.star", 2.0),
			Map.entry("20 join.star", 3.0));

	/** The label in the report for each metric. */
	private static final Map<String, String> NAMES = names();

	private static final Duration LIMIT = Duration.ofMinutes(1);

	private static Map<String, String> names() {
		Map<String, String> names = new LinkedHashMap<>();
		names.put("suspect.first", "kill: suspect at the first");
		names.put("suspect.all", "kill: suspect at all");
		names.put("dead.first", "kill: dead at the first");
		names.put("dead.all", "kill: dead at all");
		names.put("payload.first", "payload change: the first");
		names.put("payload.median", "payload change: half of all");
		names.put("payload.all", "payload change: all");
		names.put("leave.all", "leave: all");
		names.put("join.star", "join: all know all");
		return names;
	}

	@Override
	public String id() {
		return "parity";
	}

	@Override
	public String title() {
		return "Parity with Tarantool";
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		for (int size : SIZES) {
			MeasurementSupport.seeds(scale.pick(60, 400)).forEach((seed) -> jobs.add(job(size, seed)));
		}
		return jobs;
	}

	static SimulationJob job(int size, long seed) {
		return new SimulationJob(String.valueOf(size), seed, (number, recorder) -> measure(size, number, recorder));
	}

	private static void measure(int size, long seed, SimulationJob.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh cluster = SimulatedMesh.builder()
			.size(size)
			.seed(seed)
			.options(EngineConfiguration.OFF.options())
			.build();
		recorder.add("join.star", join(cluster, random));
		MeasurementSupport.runWithJitter(cluster, Duration.ofSeconds(20), random);
		measurePayload(cluster, random.nextInt(1, size + 1), recorder);
		MeasurementSupport.runWithJitter(cluster, Duration.ofSeconds(10), random);
		int leaving = random.nextInt(2, size + 1);
		cluster.leave(leaving);
		recorder.add("leave.all",
				MeasurementSupport.secondsUntil(cluster, Conditions.everyoneSees(leaving, LEFT), LIMIT));
		cluster.start(leaving, 1);
		MeasurementSupport.runWithJitter(cluster, Duration.ofSeconds(30), random);
		measureKill(cluster, random.nextInt(2, size + 1), recorder);
	}

	/**
	 * Starts all members without seeds, and then measures how long they take to converge
	 * after all contact member 1 at once.
	 */
	private static double join(SimulatedMesh cluster, SplittableRandom random) {
		MemberUri seed = cluster.uri(1);
		for (int member = 1; member <= cluster.size(); member++) {
			int starting = member;
			cluster.after(Duration.ofNanos(random.nextLong(1_000_000_000L)), (now) -> now.start(starting));
		}
		cluster.run(Duration.ofSeconds(5));
		for (int member = 2; member <= cluster.size(); member++) {
			cluster.call(member, (protocol) -> protocol.greet(seed));
		}
		return MeasurementSupport.secondsUntil(cluster, Conditions.allSeeAll(), LIMIT);
	}

	private static void measurePayload(SimulatedMesh cluster, int changing, SimulationJob.Recorder recorder) {
		List<Double> seen = new ArrayList<>();
		Duration start = cluster.elapsed();
		MemberUri uri = cluster.uri(changing);
		cluster.listen((observer, event) -> {
			if (observer != changing && event instanceof MemberPayloadChangedEvent changed
					&& changed.member().uri().equals(uri)) {
				seen.add(MeasurementSupport.seconds(cluster.elapsed().minus(start)));
			}
		});
		cluster.setPayload(changing, "k", "v");
		cluster.runUntil(Conditions.everyoneSeesPayload(changing, "k", "v")).orAtMost(LIMIT);
		SampleDistribution times = SampleDistribution.of(seen);
		recorder.add("payload.first", times.min());
		recorder.add("payload.median", times.median());
		recorder.add("payload.all", (times.size() == cluster.size() - 1) ? times.max() : Double.POSITIVE_INFINITY);
	}

	private static void measureKill(SimulatedMesh cluster, int killed, SimulationJob.Recorder recorder) {
		CrashType.PROCESS.applyTo(cluster, killed);
		Outcome outcome = cluster.runUntil(Conditions.everyoneSees(killed, DEAD)).orAtMost(LIMIT);
		Map<Integer, Duration> suspected = MeasurementSupport.suspicionTimes(outcome, killed);
		recorder.add("suspect.first",
				suspected.values()
					.stream()
					.mapToDouble(MeasurementSupport::seconds)
					.min()
					.orElse(Double.POSITIVE_INFINITY));
		recorder.add("suspect.all", MeasurementSupport.last(suspected));
		recorder.add("dead.first", MeasurementSupport.first(outcome, killed, DEAD));
		recorder.add("dead.all", MeasurementSupport.secondsTaken(outcome, LIMIT));
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"With extensions off, a simulated cluster is as fast as a cluster of real Tarantool nodes. The table shows the time from killing a member until all survivors have declared it dead.");
		Map<String, Double> detection = new TreeMap<>();
		TARANTOOL_DETECTION.forEach((metric, figures) -> detection.put(metric, figures.get(1)));
		section.goals(agreement("Parity: detection as in the reference", detection, results),
				agreement("Parity: payload change, leave and join as in the reference", TARANTOOL_MEDIANS, results));
		List<String> header = new ArrayList<>(List.of("median, seconds"));
		SIZES.forEach((size) -> header.addAll(List.of("N = " + size + ": Tarantool", "simulated")));
		Map<String, Double> medians = new TreeMap<>(TARANTOOL_MEDIANS);
		medians.putAll(detection);
		section.excerpt(id(), (cells) -> cells.contains("kill: dead at all"), header,
				NAMES.entrySet().stream().map((metric) -> {
					List<String> row = new ArrayList<>(List.of(metric.getValue()));
					for (int size : SIZES) {
						row.add(ReportNumberFormat
							.seconds(medians.getOrDefault(size + " " + metric.getKey(), Double.NaN)));
						row.add(ReportNumberFormat
							.seconds(results.sample(String.valueOf(size), metric.getKey()).median()));
					}
					return row;
				}).toList());
		LinePlot plot = new LinePlot("Time until all survivors detect a kill, extensions off", "seconds after the kill",
				"% of runs");
		SIZES.forEach((size) -> plot.distribution("N=" + size, results.sample(String.valueOf(size), "dead.all")));
		section.plot("parity", plot);
	}

	@Override
	public void writeDetails(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		List<String> header = new ArrayList<>(List.of(""));
		SIZES.forEach((size) -> header.add("N = " + size));
		List<List<String>> rows = new ArrayList<>();
		NAMES.forEach((metric, name) -> {
			if (TARANTOOL_DETECTION.containsKey(SIZES.get(0) + " " + metric)) {
				rows.add(row(name + ", Tarantool", (size) -> {
					List<Double> figures = TARANTOOL_DETECTION.getOrDefault(size + " " + metric, List.of());
					return range(figures.get(0), figures.get(2), figures.get(3));
				}));
			}
			rows.add(row(name + ", simulated", (size) -> {
				SampleDistribution sample = results.sample(String.valueOf(size), metric);
				return range(sample.min(), sample.mean(), sample.max());
			}));
		});
		section.file(id() + "-details", header, rows);
	}

	private static List<String> row(String name, IntFunction<String> cell) {
		List<String> row = new ArrayList<>(List.of(name));
		SIZES.forEach((size) -> row.add(cell.apply(size)));
		return row;
	}

	private static String range(double min, double mean, double max) {
		return String.join(" / ", ReportNumberFormat.seconds(min), ReportNumberFormat.seconds(mean),
				ReportNumberFormat.seconds(max));
	}

	private static PerformanceGoal agreement(String description, Map<String, Double> medians,
			ExperimentResults results) {
		List<String> deviations = new ArrayList<>();
		new TreeMap<>(medians).forEach((key, tarantool) -> {
			String[] parts = key.split(" ", 2);
			double measured = results.sample(parts[0], parts[1]).median();
			boolean agrees = key.endsWith("join.star") ? measured - tarantool <= 1
					: Math.abs(measured - tarantool) <= Math.max(0.5, tarantool * 0.2);
			if (!agrees) {
				deviations.add("N=" + key + " " + ReportNumberFormat.seconds(measured) + " s");
			}
		});
		String measured = (medians.size() - deviations.size()) + " of " + medians.size() + " medians agree"
				+ (deviations.isEmpty() ? "" : "; not " + String.join(", ", deviations));
		return new PerformanceGoal(description, measured, deviations.isEmpty());
	}

}
