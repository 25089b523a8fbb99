package io.membership.test.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

import io.membership.test.report.LinePlot.Point;

/**
 * Measures how long an update takes to reach all members, and how much traffic it causes.
 * <p>
 * The cluster starts converged. A new member has three random seed nodes. It counts as
 * joined when it knows all members and all members know it. A stopped member is removed
 * from all member lists before the next change. An update that has not reached all
 * members after 60 s counts as never delivered.
 * <p>
 * The report gives times as medians in seconds, with the 99th percentile in parentheses
 * (the maximum, if there are fewer than 100 samples). It gives bytes and packets per
 * member and second, including IP and UDP headers.
 */
final class DisseminationExperiment implements SimulationExperiment {

	private static final List<Double> LOSSES = List.of(0.0, 0.1, 0.3);

	private static final List<Integer> URI_LENGTHS = List.of(14, 43);

	private static final int LARGE = 1000;

	/** The cluster size at which each extension is also measured alone. */
	private static final int MEDIUM = 100;

	private static final double MAX_IDLE_BYTES = 200;

	@Override
	public String id() {
		return "knowledge";
	}

	@Override
	public String title() {
		return "Dissemination time and traffic";
	}

	private static List<Integer> sizes(ExperimentScale scale) {
		return scale.pick(List.of(10, MEDIUM), List.of(10, MEDIUM, LARGE));
	}

	private static List<EngineConfiguration> settings() {
		return List.of(EngineConfiguration.OFF, EngineConfiguration.ALL);
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		for (EngineConfiguration setting : EngineConfiguration.allVariants()) {
			for (int size : sizes(scale)) {
				if (setting.isMain() || size == MEDIUM) {
					(setting.isMain() ? LOSSES : List.of(0.0))
						.forEach((loss) -> addJobs(jobs, setting, size, loss, scale));
					(setting.isMain() ? URI_LENGTHS : URI_LENGTHS.subList(0, 1))
						.forEach((length) -> jobs.add(new SimulationJob(idle(setting, size, length), 1,
								(seed, recorder) -> DisseminationMeasurement.measureIdle(setting, size, length, seed,
										recorder))));
				}
			}
		}
		return jobs;
	}

	private static void addJobs(List<SimulationJob> jobs, EngineConfiguration setting, int size, double loss,
			ExperimentScale scale) {
		int rounds = scale.pick(2, (size < LARGE) ? Math.min(10, size / 3) : largeRounds(setting, loss));
		int runs = scale.pick(1, (size < LARGE) ? 5 : 1);
		MeasurementSupport.seeds(runs)
			.forEach((seed) -> jobs.add(new SimulationJob(group(setting, size, loss), seed, (number, recorder) -> {
				DisseminationMeasurement measurement = new DisseminationMeasurement(setting, size, 3 * rounds, loss,
						number, recorder);
				for (int i = 0; i < rounds; i++) {
					measurement.measureAll();
				}
			})));
		if (size == LARGE && loss == 0) {
			addExtraSamples(jobs, setting, size);
		}
	}

	/**
	 * Returns the number of rounds for the large cluster. Configurations that converge
	 * slowly are expensive to simulate and get only one.
	 */
	private static int largeRounds(EngineConfiguration setting, double loss) {
		return (setting.equals(EngineConfiguration.OFF) && loss > 0) ? 1 : 3;
	}

	/**
	 * Adds more runs, because a 99th percentile needs 100 samples. The configuration
	 * without protocol extensions gets fewer runs, because it is slow to simulate.
	 */
	private static void addExtraSamples(List<SimulationJob> jobs, EngineConfiguration setting, int size) {
		for (long seed : setting.equals(EngineConfiguration.OFF) ? List.of(3L) : List.of(3L, 4L, 5L, 6L)) {
			jobs.add(new SimulationJob(group(setting, size, 0), seed, (number, recorder) -> {
				DisseminationMeasurement measurement = new DisseminationMeasurement(setting, size, 0, 0, number,
						recorder);
				for (int i = 0; i < (setting.equals(EngineConfiguration.OFF) ? 5 : 25); i++) {
					measurement.measurePayloadAndLeave();
				}
			}));
		}
	}

	private static String group(EngineConfiguration setting, int size, double loss) {
		return setting.name() + "/" + size + "/" + loss;
	}

	private static String idle(EngineConfiguration setting, int size, int uriLength) {
		return setting.name() + "/" + size + "/idle, URIs of " + uriLength;
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"The table shows the time until a change is known to all members, and the traffic per member in an idle cluster. In *crash, refused*, a process crashes and its host answers with ICMP port unreachable. In *crash, silent*, the whole host fails. The table assumes no packet loss.");
		section.goals(goals(results, scale));
		List<String> header = new ArrayList<>(List.of("median, seconds"));
		sizes(scale)
			.forEach((size) -> header.addAll(List.of("N = " + ReportNumberFormat.count(size) + ": off", "all on")));
		List<List<String>> rows = new ArrayList<>();
		for (String update : DisseminationMeasurement.ALL) {
			rows.add(row(update, scale, (setting, size) -> ReportNumberFormat
				.seconds(results.sample(group(setting, size, 0), update).median())));
		}
		rows.add(row("bytes per second at rest", scale, (setting, size) -> ReportNumberFormat
			.count(results.sample(idle(setting, size, URI_LENGTHS.get(0)), DisseminationMeasurement.BYTES).mean())));
		section.table(header, rows);
		for (String update : DisseminationMeasurement.ALL) {
			section.plot("knowledge-" + update.replaceAll("[ ,]+", "-"), plot(update, results, scale));
		}
		section.plot("knowledge-idle", idlePlot(results, scale));
	}

	private static List<String> row(String label, ExperimentScale scale,
			BiFunction<EngineConfiguration, Integer, String> cell) {
		List<String> row = new ArrayList<>(List.of(label));
		sizes(scale).forEach((size) -> settings().forEach((setting) -> row.add(cell.apply(setting, size))));
		return row;
	}

	@Override
	public void writeDetails(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		List<String> header = new ArrayList<>(List.of("", "N", "loss"));
		header.addAll(DisseminationMeasurement.ALL);
		header.addAll(List.of("changes", DisseminationMeasurement.BYTES, DisseminationMeasurement.PACKETS));
		List<List<String>> rows = new ArrayList<>();
		for (EngineConfiguration setting : settings()) {
			for (int size : sizes(scale)) {
				LOSSES.forEach((loss) -> rows.add(details(setting, size, loss, results)));
			}
		}
		section.file(id() + "-details", header, rows);
		section.file("knowledge-bytes-at-rest", List.of("N", "characters of a URI", "off", "all on"),
				idleRows(results, scale));
	}

	private static List<String> details(EngineConfiguration setting, int size, double loss, ExperimentResults results) {
		String group = group(setting, size, loss);
		List<String> row = new ArrayList<>(
				List.of(setting.name(), ReportNumberFormat.count(size), ReportNumberFormat.percent(loss)));
		for (String update : DisseminationMeasurement.ALL) {
			SampleDistribution times = results.sample(group, update);
			row.add(ReportNumberFormat.seconds(times.median()) + " (" + ReportNumberFormat.seconds(times.p99()) + ")");
		}
		row.add(ReportNumberFormat.count(results.sample(group, DisseminationMeasurement.PAYLOAD).size()));
		row.add(ReportNumberFormat.count(results.sample(group, DisseminationMeasurement.BYTES).mean()));
		row.add(ReportNumberFormat.count(results.sample(group, DisseminationMeasurement.PACKETS).mean()));
		return row;
	}

	private static List<List<String>> idleRows(ExperimentResults results, ExperimentScale scale) {
		List<List<String>> rows = new ArrayList<>();
		for (int size : sizes(scale)) {
			for (int length : URI_LENGTHS) {
				List<String> row = new ArrayList<>(List.of(ReportNumberFormat.count(size), String.valueOf(length)));
				settings().forEach((setting) -> row.add(ReportNumberFormat
					.count(results.sample(idle(setting, size, length), DisseminationMeasurement.BYTES).mean())));
				rows.add(row);
			}
		}
		return rows;
	}

	private static PerformanceGoal[] goals(ExperimentResults results, ExperimentScale scale) {
		int largest = sizes(scale).get(sizes(scale).size() - 1);
		String all = group(EngineConfiguration.ALL, largest, 0);
		String at = ", N = " + ReportNumberFormat.count(largest) + ", no loss, all on";
		double idle = 0;
		for (int size : sizes(scale)) {
			for (int length : URI_LENGTHS) {
				idle = Math.max(idle,
						results.sample(idle(EngineConfiguration.ALL, size, length), DisseminationMeasurement.BYTES)
							.max());
			}
		}
		return new PerformanceGoal[] {
				PerformanceGoal.atMost("Payload change known to all within 1.5 s (p99)" + at, 1.5,
						results.sample(all, DisseminationMeasurement.PAYLOAD).p99(), "s"),
				PerformanceGoal.atMost("Leave known to all within 1.5 s (p99)" + at, 1.5,
						results.sample(all, DisseminationMeasurement.LEAVE).p99(), "s"),
				PerformanceGoal.atMost("Crash with refusal known to all within 3 s (median)" + at, 3,
						results.sample(all, DisseminationMeasurement.PROCESS).median(), "s"),
				PerformanceGoal.atMost("Silent crash known to all within 6 s (median)" + at, 6,
						results.sample(all, DisseminationMeasurement.HOST).median(), "s"),
				PerformanceGoal.atMost("Idle at most 200 bytes per member and second at every N and URI length, all on",
						MAX_IDLE_BYTES, idle, "bytes") };
	}

	private static LinePlot plot(String update, ExperimentResults results, ExperimentScale scale) {
		LinePlot plot = new LinePlot("Time to reach all members: " + update, "% loss", "seconds, median");
		for (EngineConfiguration setting : settings()) {
			for (int size : sizes(scale)) {
				plot.line(setting.name() + ", N = " + size, LOSSES.stream()
					.map((loss) -> new Point(100 * loss, results.sample(group(setting, size, loss), update).median()))
					.toList());
			}
		}
		return plot;
	}

	@Override
	public Map<String, String> effects(EngineConfiguration setting, ExperimentResults results, ExperimentScale scale) {
		Map<String, String> effects = new LinkedHashMap<>();
		for (String update : DisseminationMeasurement.ALL) {
			effects.put(update, ReportNumberFormat.seconds(results.sample(group(setting, MEDIUM, 0), update).median()));
		}
		effects.put("bytes at rest", ReportNumberFormat
			.count(results.sample(idle(setting, MEDIUM, URI_LENGTHS.get(0)), DisseminationMeasurement.BYTES).mean()));
		return effects;
	}

	private static LinePlot idlePlot(ExperimentResults results, ExperimentScale scale) {
		LinePlot plot = new LinePlot("Traffic in an idle cluster", "N", "bytes per member and second").logarithmicX();
		for (EngineConfiguration setting : settings()) {
			for (int length : URI_LENGTHS) {
				plot.line(setting.name() + ", URI length " + length,
						sizes(scale).stream()
							.map((size) -> new Point(size,
									results.sample(idle(setting, size, length), DisseminationMeasurement.BYTES).mean()))
							.toList());
			}
		}
		return plot.goal(MAX_IDLE_BYTES);
	}

}
