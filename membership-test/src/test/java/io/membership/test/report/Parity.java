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
 * Compares the timings of the engine without extensions with timings that were measured
 * on Tarantool.
 * <p>
 * Tarantool's timings come from 16 to 20 kills for each N, and from 5 to 10 runs of each
 * other change. Two timings agree if their medians differ by no more than 20% or 0.5 s,
 * which is about the sampling error of so few runs. A join agrees if it takes up to 1 s
 * longer, because Tarantool's join times were measured in whole seconds. A join may be
 * faster, because this engine schedules the next push-pull sooner after one that brought
 * updates. The detail table gives minimum, mean and maximum in seconds.
 */
final class Parity implements Experiment {

	private static final List<Integer> SIZES = List.of(5, 10, 20);

	/**
	 * Tarantool's detection times after a kill, in seconds: minimum, median, mean and
	 * maximum.
	 */
	private static final Map<String, List<Double>> REFERENCE = Map.ofEntries(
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
	private static final Map<String, Double> REFERENCE_MEDIANS = Map.ofEntries(Map.entry("5 payload.first", 0.45),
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
	public List<Job> jobs(Scale scale) {
		List<Job> jobs = new ArrayList<>();
		for (int size : SIZES) {
			Measuring.seeds(scale.pick(60, 400)).forEach((seed) -> jobs.add(job(size, seed)));
		}
		return jobs;
	}

	static Job job(int size, long seed) {
		return new Job(String.valueOf(size), seed, (number, recorder) -> measure(size, number, recorder));
	}

	private static void measure(int size, long seed, Job.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh mesh = SimulatedMesh.builder().size(size).seed(seed).options(EngineSetting.OFF.options()).build();
		recorder.add("join.star", join(mesh, random));
		Measuring.pass(mesh, Duration.ofSeconds(20), random);
		measurePayload(mesh, random.nextInt(1, size + 1), recorder);
		Measuring.pass(mesh, Duration.ofSeconds(10), random);
		int leaving = random.nextInt(2, size + 1);
		mesh.leave(leaving);
		recorder.add("leave.all", Measuring.until(mesh, Conditions.everyoneSees(leaving, LEFT), LIMIT));
		mesh.start(leaving, 1);
		Measuring.pass(mesh, Duration.ofSeconds(30), random);
		measureKill(mesh, random.nextInt(2, size + 1), recorder);
	}

	/**
	 * Starts all members without seeds, and then measures how long they take to converge
	 * after all contact member 1 at once.
	 */
	private static double join(SimulatedMesh mesh, SplittableRandom random) {
		MemberUri seed = mesh.uri(1);
		for (int member = 1; member <= mesh.size(); member++) {
			int starting = member;
			mesh.after(Duration.ofNanos(random.nextLong(1_000_000_000L)), (now) -> now.start(starting));
		}
		mesh.run(Duration.ofSeconds(5));
		for (int member = 2; member <= mesh.size(); member++) {
			mesh.call(member, (protocol) -> protocol.greet(seed));
		}
		return Measuring.until(mesh, Conditions.allSeeAll(), LIMIT);
	}

	private static void measurePayload(SimulatedMesh mesh, int changing, Job.Recorder recorder) {
		List<Double> seen = new ArrayList<>();
		Duration begin = mesh.elapsed();
		MemberUri uri = mesh.uri(changing);
		mesh.listen((observer, event) -> {
			if (observer != changing && event instanceof MemberPayloadChangedEvent changed
					&& changed.member().uri().equals(uri)) {
				seen.add(Measuring.seconds(mesh.elapsed().minus(begin)));
			}
		});
		mesh.setPayload(changing, "k", "v");
		mesh.runUntil(Conditions.everyoneSeesPayload(changing, "k", "v")).orAtMost(LIMIT);
		Distribution times = Distribution.of(seen);
		recorder.add("payload.first", times.min());
		recorder.add("payload.median", times.median());
		recorder.add("payload.all", (times.size() == mesh.size() - 1) ? times.max() : Double.POSITIVE_INFINITY);
	}

	private static void measureKill(SimulatedMesh mesh, int killed, Job.Recorder recorder) {
		Crash.PROCESS.happenTo(mesh, killed);
		Outcome outcome = mesh.runUntil(Conditions.everyoneSees(killed, DEAD)).orAtMost(LIMIT);
		Map<Integer, Duration> suspected = Measuring.suspected(outcome, killed);
		recorder.add("suspect.first",
				suspected.values().stream().mapToDouble(Measuring::seconds).min().orElse(Double.POSITIVE_INFINITY));
		recorder.add("suspect.all", Measuring.last(suspected));
		recorder.add("dead.first", Measuring.first(outcome, killed, DEAD));
		recorder.add("dead.all", Measuring.took(outcome, LIMIT));
	}

	@Override
	public void write(Results results, Scale scale, Section section) {
		section.paragraph("With extensions off, a simulated cluster is as fast as a cluster of real Tarantool nodes.");
		Map<String, Double> detection = new TreeMap<>();
		REFERENCE.forEach((metric, figures) -> detection.put(metric, figures.get(1)));
		section.goals(agreement("Parity: detection as in the reference", detection, results),
				agreement("Parity: payload change, leave and join as in the reference", REFERENCE_MEDIANS, results));
		List<String> header = new ArrayList<>(List.of("median, seconds"));
		SIZES.forEach((size) -> header.addAll(List.of("N = " + size + ": Tarantool", "simulated")));
		Map<String, Double> medians = new TreeMap<>(REFERENCE_MEDIANS);
		medians.putAll(detection);
		section.excerpt(id(), (cells) -> cells.contains("kill: dead at all"), header,
				NAMES.entrySet().stream().map((metric) -> {
					List<String> row = new ArrayList<>(List.of(metric.getValue()));
					for (int size : SIZES) {
						row.add(Numbers.seconds(medians.getOrDefault(size + " " + metric.getKey(), Double.NaN)));
						row.add(Numbers.seconds(results.sample(String.valueOf(size), metric.getKey()).median()));
					}
					return row;
				}).toList());
		LinePlot plot = new LinePlot("Dead at all survivors, extensions off", "seconds after the kill", "% of runs");
		SIZES.forEach((size) -> plot.distribution("N=" + size, results.sample(String.valueOf(size), "dead.all")));
		section.plot("parity", plot);
	}

	@Override
	public void writeDetails(Results results, Scale scale, Section section) {
		List<String> header = new ArrayList<>(List.of(""));
		SIZES.forEach((size) -> header.add("N = " + size));
		List<List<String>> rows = new ArrayList<>();
		NAMES.forEach((metric, name) -> {
			if (REFERENCE.containsKey(SIZES.get(0) + " " + metric)) {
				rows.add(row(name + ", Tarantool", (size) -> {
					List<Double> figures = REFERENCE.getOrDefault(size + " " + metric, List.of());
					return range(figures.get(0), figures.get(2), figures.get(3));
				}));
			}
			rows.add(row(name + ", simulated", (size) -> {
				Distribution sample = results.sample(String.valueOf(size), metric);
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
		return String.join(" / ", Numbers.seconds(min), Numbers.seconds(mean), Numbers.seconds(max));
	}

	private static Goal agreement(String what, Map<String, Double> medians, Results results) {
		List<String> apart = new ArrayList<>();
		new TreeMap<>(medians).forEach((key, reference) -> {
			String[] parts = key.split(" ", 2);
			double measured = results.sample(parts[0], parts[1]).median();
			boolean agrees = key.endsWith("join.star") ? measured - reference <= 1
					: Math.abs(measured - reference) <= Math.max(0.5, reference * 0.2);
			if (!agrees) {
				apart.add("N=" + key + " " + Numbers.seconds(measured) + " s");
			}
		});
		String measured = (medians.size() - apart.size()) + " of " + medians.size() + " medians agree"
				+ (apart.isEmpty() ? "" : "; not " + String.join(", ", apart));
		return new Goal(what, measured, apart.isEmpty());
	}

}
