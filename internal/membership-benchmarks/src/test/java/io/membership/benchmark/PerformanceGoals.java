package io.membership.benchmark;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.test.report.ExperimentResults;
import io.membership.test.report.MarkdownPageBuilder;
import io.membership.test.report.ReportNumberFormat;
import io.membership.test.report.SampleDistribution;

/**
 * Compares the measured medians with this library's performance goals. Goals without
 * measurements are omitted. {@link MissedGoalExplanations} supplies the reasons for
 * missed goals.
 */
final class PerformanceGoals {

	static final String SUBJECT = "membership";

	private static final String ENCRYPTED = "membership-gcm";

	static final String MEMBERLIST = "memberlist";

	static final String SCALECUBE = "scalecube";

	private static final String SECONDS = "s";

	private static final String NONE = "–";

	private final Map<String, Map<Integer, ExperimentResults>> results;

	private final List<Row> rows = new ArrayList<>();

	/**
	 * Evaluates the goals.
	 * @param results the cluster results, by engine and size
	 * @param micro the JMH results
	 * @param remote the results of one node with many simulated members
	 */
	PerformanceGoals(Map<String, Map<Integer, ExperimentResults>> results, ExperimentResults micro,
			ExperimentResults remote) {
		this.results = results;
		fastest("kill-20", "`kill -9`, N = 20: last survivor knows", 20, BenchmarkScenarios.KILL, 0.3);
		fastest("kill-200", "`kill -9`, N = 200: last survivor knows", 200, BenchmarkScenarios.KILL, 0.6);
		fastest("kill-1000", "`kill -9`, N = 1,000: last survivor knows", 1000, BenchmarkScenarios.KILL, 0.6);
		fastest("tenth-20", "one in ten killed together, N = 20", 20, BenchmarkScenarios.TENTH, 0.5);
		fastest("tenth-1000", "one in ten killed together, N = 1,000", 1000, BenchmarkScenarios.TENTH, 3);
		fastest("stop-20", "SIGSTOP, N = 20: last survivor knows", 20, BenchmarkScenarios.STOP, 5);
		largest("packets", "idle: datagrams per member and second", SUBJECT, BenchmarkScenarios.PACKETS, 2.2, "");
		largest("bytes", "idle: bytes per member and second", SUBJECT, BenchmarkScenarios.BYTES, 200, "bytes");
		largest("bytes-gcm", "idle, AES-GCM: bytes per member and second", ENCRYPTED, BenchmarkScenarios.BYTES, 280,
				"bytes");
		ratio("bytes-memberlist", "idle: bytes, as a multiple of memberlist's", MEMBERLIST, BenchmarkScenarios.BYTES,
				1.35, "1.35 ×");
		ratio("cpu-memberlist", "idle: processor time, as a multiple of memberlist's", MEMBERLIST,
				IdleCpuComparison.CPU, 1, "1 ×");
		ratio("cpu-scalecube", "idle: processor time, as a multiple of ScaleCube's", SCALECUBE, IdleCpuComparison.CPU,
				1.0 / 3, "1/3 ×");
		addStartupGoal();
		addLargeClusterGoal();
		addStarvationGoal();
		addPacketGoal(micro);
		remote("heap-known", "heap per remote member that is only known", NodeFootprintScenario.KNOWN, remote);
		remote("heap-contacted", "heap per remote member that was talked to", NodeFootprintScenario.CONTACTED, remote);
	}

	private SampleDistribution sample(String engine, int nodes, String metric) {
		ExperimentResults measured = this.results.getOrDefault(engine, Map.of()).get(nodes);
		return (measured != null) ? measured.sample(nodes + " nodes", metric) : SampleDistribution.of(List.of());
	}

	/** Returns an engine's medians by cluster size. */
	private Map<Integer, Double> medians(String engine, String metric) {
		Map<Integer, Double> medians = new TreeMap<>();
		this.results.getOrDefault(engine, Map.of()).keySet().forEach((nodes) -> {
			SampleDistribution sample = sample(engine, nodes, metric);
			if (!sample.isEmpty()) {
				medians.put(nodes, sample.median());
			}
		});
		return medians;
	}

	private List<Competitor> peers(int nodes, String metric) {
		return this.results.keySet()
			.stream()
			.filter((id) -> !id.startsWith(SUBJECT))
			.filter((id) -> !sample(id, nodes, metric).isEmpty())
			.map((id) -> new Competitor(id, sample(id, nodes, metric).median()))
			.sorted(Comparator.comparingDouble(Competitor::median))
			.toList();
	}

	private void fastest(String key, String description, int nodes, String event, double limit) {
		String metric = event + BenchmarkScenarios.LAST;
		SampleDistribution own = sample(SUBJECT, nodes, metric);
		if (own.isEmpty()) {
			return;
		}
		List<Competitor> peers = peers(nodes, metric);
		boolean isFastest = peers.isEmpty() || own.median() < peers.get(0).median();
		this.rows.add(new Row(key, description, "≤ " + ReportNumberFormat.count(limit) + " s and less than every peer",
				text(own.median(), SECONDS), best(peers, SECONDS), own.median() <= limit && isFastest));
	}

	/**
	 * Adds a goal that a metric stays below a limit at every cluster size. The worst
	 * result is reported.
	 */
	private void largest(String key, String description, String engine, String metric, double limit, String unit) {
		Map<Integer, Double> medians = medians(engine, metric);
		if (medians.isEmpty()) {
			return;
		}
		int worst = worst(medians, medians::get);
		this.rows.add(new Row(key, description, "≤ " + text(limit, unit) + " at any N",
				at(medians.get(worst), unit, worst), best(peers(worst, metric), unit), medians.get(worst) <= limit));
	}

	private void ratio(String key, String description, String peer, String metric, double limit, String goal) {
		Map<Integer, Double> own = medians(SUBJECT, metric);
		Map<Integer, Double> theirs = medians(peer, metric);
		own.keySet().retainAll(theirs.keySet());
		if (own.isEmpty()) {
			return;
		}
		ToDoubleFunction<Integer> ratio = (nodes) -> own.get(nodes) / theirs.get(nodes);
		int worst = worst(own, ratio);
		this.rows.add(new Row(key, description, "≤ " + goal + " at any N", at(ratio.applyAsDouble(worst), "×", worst),
				new Competitor(peer, theirs.get(worst)).text(metric.equals(IdleCpuComparison.CPU) ? "ms" : "bytes"),
				ratio.applyAsDouble(worst) <= limit));
	}

	private static int worst(Map<Integer, Double> sizes, ToDoubleFunction<Integer> figure) {
		return sizes.keySet().stream().max(Comparator.comparingDouble(figure)).orElseThrow();
	}

	private void addStartupGoal() {
		SampleDistribution own = sample(SUBJECT, 100, BenchmarkScenarios.ALL_FROM_LAST);
		if (!own.isEmpty()) {
			this.rows.add(new Row("start-100", "100 members started back to back: all see all", "≤ 3 s after the last",
					text(own.median(), SECONDS), best(peers(100, BenchmarkScenarios.ALL_FROM_LAST), SECONDS),
					own.median() <= 3));
		}
	}

	private void addLargeClusterGoal() {
		SampleDistribution missed = sample(SUBJECT, BenchmarkScenarios.LARGE, BenchmarkScenarios.WATCHED_FALSE);
		if (missed.isEmpty()) {
			return;
		}
		double seconds = sample(SUBJECT, BenchmarkScenarios.LARGE, BenchmarkScenarios.WATCHED).median();
		double processors = sample(SUBJECT, BenchmarkScenarios.LARGE, BenchmarkScenarios.WATCHED_CPU).median();
		this.rows.add(new Row("thousand", "1,000 members, nearly all in one process with 2 GB of heap at most",
				"all see all; no false positive in 600 s of rest; ≤ 1 processor",
				ReportNumberFormat.count(missed.median()) + " in " + ReportNumberFormat.count(Math.rint(seconds))
						+ " s, " + ReportNumberFormat.fixed(processors, 2) + " processors",
				NONE, missed.median() == 0 && seconds >= 600 && processors <= 1));
	}

	/**
	 * Adds the goal that this library declares no live member dead under CPU starvation.
	 * The goal is judged at the lowest CPU limit at which this library has no false
	 * positives and another library has some. A library that does not recover from one
	 * CPU limit has no results for lower limits.
	 */
	private void addStarvationGoal() {
		int nodes = BenchmarkScenarios.STARVATION_CLUSTER_SIZE;
		ExperimentResults measured = this.results.getOrDefault(SUBJECT, Map.of())
			.getOrDefault(nodes, new ExperimentResults());
		List<String> levels = measured.metrics(nodes + " nodes")
			.stream()
			.filter((metric) -> metric.startsWith(BenchmarkScenarios.FALSE))
			.toList();
		List<String> cleanLevels = levels.stream()
			.filter((level) -> sample(SUBJECT, nodes, level).median() == 0)
			.toList();
		if (levels.isEmpty()) {
			return;
		}
		List<String> decisiveLevels = cleanLevels.stream()
			.filter((level) -> !competitorsWithFalsePositives(level).isEmpty())
			.toList();
		List<String> candidates = decisiveLevels.isEmpty() ? cleanLevels : decisiveLevels;
		String decisive = candidates.isEmpty() ? levels.get(0) : candidates.get(candidates.size() - 1);
		List<Competitor> peers = competitorsWithFalsePositives(decisive);
		this.rows.add(new Row("starved-50", "false positives while processor time is short, N = " + nodes,
				"0 while a peer has some",
				ReportNumberFormat.count(sample(SUBJECT, nodes, decisive).median()) + " at "
						+ decisive.substring(BenchmarkScenarios.FALSE.length()) + " of a processor",
				peers.isEmpty() ? "no peer has any"
						: peers.stream().map((peer) -> peer.text("")).collect(Collectors.joining(", ")),
				!cleanLevels.isEmpty() && !peers.isEmpty()));
	}

	private List<Competitor> competitorsWithFalsePositives(String level) {
		return peers(BenchmarkScenarios.STARVATION_CLUSTER_SIZE, level).stream()
			.filter((peer) -> peer.median() > 0)
			.toList();
	}

	private void addPacketGoal(ExperimentResults micro) {
		Map<String, Double> micros = new TreeMap<>();
		micro.groups()
			.stream()
			.filter((group) -> group.startsWith("answerAFullPing "))
			.forEach((group) -> micros.put(group.replaceFirst(".* ", ""),
					micro.sample(group, Microbenchmarks.NANOS).median() / 1000));
		micros.entrySet()
			.stream()
			.max(Map.Entry.comparingByValue())
			.ifPresent((worst) -> this.rows.add(new Row("datagram", "decode, merge and encode one full datagram",
					"≤ 15 µs", text(worst.getValue(), "µs") + " (among " + worst.getKey() + " members)", NONE,
					worst.getValue() <= 15)));
	}

	private void remote(String key, String description, String when, ExperimentResults remote) {
		SampleDistribution bytes = remote.sample(NodeFootprintScenario.GROUP, when);
		if (!bytes.isEmpty()) {
			this.rows.add(new Row(key, description, "≤ 200 bytes", text(Math.rint(bytes.median()), "bytes"), NONE,
					bytes.median() <= 200));
		}
	}

	private static String at(double value, String unit, int nodes) {
		return text(value, unit) + " (N = " + nodes + ")";
	}

	private static String text(double value, String unit) {
		return (ReportNumberFormat.count(value) + (Double.isFinite(value) ? " " + unit : "")).stripTrailing();
	}

	private static String best(List<Competitor> peers, String unit) {
		return peers.isEmpty() ? NONE : peers.get(0).text(unit);
	}

	/** Writes the table of goals and the explanations for missed goals. */
	void write(MissedGoalExplanations explanations, MarkdownPageBuilder section) {
		if (this.rows.isEmpty()) {
			return;
		}
		long met = this.rows.stream().filter(Row::met).count();
		section.heading(2, "Goals")
			.paragraph(met + " of " + this.rows.size()
					+ " are met. Each of the project's performance goals is judged at the cluster size with the worst result.")
			.file("goals", List.of("measure", "goal", "measured", "best peer", ""),
					this.rows.stream().map(Row::cells).toList());
		this.rows.stream().filter((row) -> !row.met()).forEach((row) -> {
			String explanation = explanations.of(row.key());
			if (!explanation.isEmpty()) {
				section.paragraph("**Missed: " + row.description() + ".**\n" + explanation);
			}
		});
	}

	/**
	 * The result of a competing engine.
	 *
	 * @param id the engine's ID
	 * @param median the measured median
	 */
	private record Competitor(String id, double median) {

		String text(String unit) {
			return BenchmarkedEngines.of(this.id).product() + ": " + PerformanceGoals.text(this.median, unit);
		}

	}

	/**
	 * One evaluated goal.
	 *
	 * @param key the goal's key
	 * @param description the metric's description
	 * @param goal the target
	 * @param measured this engine's result
	 * @param peer the best competing result
	 * @param met whether the goal is met
	 */
	private record Row(String key, String description, String goal, String measured, String peer, boolean met) {

		List<String> cells() {
			return List.of(this.description, this.goal, this.measured, this.peer, this.met ? "met" : "**missed**");
		}

	}

}
