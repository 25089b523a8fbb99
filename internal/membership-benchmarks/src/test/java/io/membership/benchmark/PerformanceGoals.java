package io.membership.benchmark;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

import io.membership.benchmark.engine.BenchmarkedEngine;
import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.benchmark.engine.ReleasedEngine;
import io.membership.test.report.ExperimentResults;
import io.membership.test.report.MarkdownPageBuilder;
import io.membership.test.report.ReportNumberFormat;
import io.membership.test.report.SampleDistribution;

/**
 * Compares the measured medians with this library's performance goals. A goal is met only
 * if every figure that it needs was measured. {@link MissedGoalExplanations} supplies the
 * reasons for missed goals.
 */
final class PerformanceGoals {

	static final String SUBJECT = "membership";

	static final String RELEASE = SUBJECT + "-" + ReleasedEngine.BUILD;

	static final String ECHO = "echo";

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
	 * @param remoteRelease the same results for the latest release
	 */
	PerformanceGoals(Map<String, Map<Integer, ExperimentResults>> results, ExperimentResults micro,
			ExperimentResults remote, ExperimentResults remoteRelease) {
		this.results = results;
		addDetectionGoals();
		addAccuracyGoals();
		addConvergenceGoals();
		addIdleGoals();
		addPacketGoal(micro);
		heap("heap-known", "heap per remote member that is only known", NodeFootprintScenario.KNOWN, 147, remote,
				remoteRelease);
		heap("heap-contacted", "heap per remote member that was talked to", NodeFootprintScenario.CONTACTED, 194,
				remote, remoteRelease);
	}

	private void addDetectionGoals() {
		String kill = BenchmarkScenarios.KILL + BenchmarkScenarios.LAST;
		fastest("kill-20", "`kill -9` detected by all, N = 20", 20, kill, 0.1);
		relativeToRelease("kill-release", "`kill -9` detected by all, compared with the release, N = 20", 20, kill, 1,
				SECONDS);
		within("kill-200", "`kill -9` detected by all, N = 200", 200, kill, 0.5);
		within("kill-1000", "`kill -9` detected by all, N = 1,000", 1000, kill, 0.5);
		String tenth = BenchmarkScenarios.TENTH + BenchmarkScenarios.LAST;
		fastest("tenth-20", "a tenth killed at once, N = 20", 20, tenth, 0.5);
		within("tenth-1000", "a tenth killed at once, N = 1,000", 1000, tenth, 3);
		fastest("stop-20", "frozen process declared dead by all, N = 20", 20,
				BenchmarkScenarios.STOP + BenchmarkScenarios.LAST, 5);
		suspected("stop-suspected", "frozen process suspected by all", BenchmarkScenarios.STOP);
		suspected("lost-suspected", "lost host suspected by all", BenchmarkScenarios.LOST);
	}

	private void addAccuracyGoals() {
		noDeaths("outage", "deaths from an outage of 3 s", BenchmarkScenarios.OUTAGE_DEATHS);
		noDeaths("pause", "deaths from a pause of 2 s", BenchmarkScenarios.PAUSE_DEATHS);
		noDeaths("bystanders", "healthy members declared dead because another host's firewall rejects",
				BenchmarkScenarios.BYSTANDER_DEATHS);
		addLargeClusterGoal();
		addStarvationGoal();
	}

	private void addConvergenceGoals() {
		String payload = BenchmarkScenarios.PAYLOAD + BenchmarkScenarios.LAST;
		within("payload-20", "metadata change seen by all, N = 20", 20, payload, 0.1);
		within("payload-200", "metadata change seen by all, N = 200", 200, payload, 0.25);
		for (int nodes : List.of(20, 200)) {
			relativeToRelease("payload-bytes-" + nodes, "bytes of a metadata change, N = " + nodes, nodes,
					BenchmarkScenarios.PAYLOAD_BYTES, 1.25, "bytes");
		}
		fastest("start-20", "last node started until all see all, N = 20", 20, BenchmarkScenarios.ALL_FROM_LAST,
				Double.POSITIVE_INFINITY);
		within("start-100", "last node started until all see all, N = 100", 100, BenchmarkScenarios.ALL_FROM_LAST, 3);
		relativeToRelease("formation-1000", "1,000 nodes form a cluster", 1000, BenchmarkScenarios.FORMATION, 0.5,
				SECONDS);
		relativeToRelease("recovery-1000", "1,000 nodes recover after half of them paused for 5 s", 1000,
				BenchmarkScenarios.HALF_RECOVERY, 0.5, SECONDS);
	}

	private void addIdleGoals() {
		largest("packets", "idle: packets per member and second, judged to one decimal", SUBJECT,
				BenchmarkScenarios.PACKETS, 2, 0.1, "");
		largest("bytes", "idle: bytes per member and second", SUBJECT, BenchmarkScenarios.BYTES, 131, 1, "bytes");
		largest("bytes-gcm", "idle, AES-GCM: bytes per member and second", ENCRYPTED, BenchmarkScenarios.BYTES, 280, 1,
				"bytes");
		ratio("bytes-memberlist", "idle: bytes, as a multiple of memberlist's", MEMBERLIST, BenchmarkScenarios.BYTES,
				1.35, "bytes");
		ratio("cpu-memberlist", "idle: CPU time, as a multiple of memberlist's", MEMBERLIST, IdleCpuComparison.CPU, 1,
				"ms");
		ratio("cpu-echo", "idle: CPU time, as a multiple of the send-and-echo loop's", ECHO, IdleCpuComparison.CPU,
				1.25, "ms");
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
			.filter(PerformanceGoals::isPeer)
			.filter((id) -> !sample(id, nodes, metric).isEmpty())
			.map((id) -> new Competitor(id, sample(id, nodes, metric).median()))
			.sorted(Comparator.comparingDouble(Competitor::median))
			.toList();
	}

	private static boolean isPeer(String id) {
		return !id.startsWith(SUBJECT) && !id.equals(ECHO);
	}

	/** Adds a goal whose figures are one metric's medians at one cluster size. */
	private void add(String key, String description, String goal, int nodes, String metric, String unit,
			Verdict verdict) {
		this.rows.add(new Row(key, description, goal, text(sample(SUBJECT, nodes, metric).median(), unit),
				text(sample(RELEASE, nodes, metric).median(), unit), best(peers(nodes, metric), unit), verdict));
	}

	private void addUnmeasured(String key, String description, String goal) {
		this.rows.add(new Row(key, description, goal, NONE, NONE, NONE, Verdict.NOT_MEASURED));
	}

	private void within(String key, String description, int nodes, String metric, double limit) {
		SampleDistribution own = sample(SUBJECT, nodes, metric);
		add(key, description, "≤ " + text(limit, SECONDS), nodes, metric, SECONDS,
				Verdict.of(own.median() > limit, !own.isEmpty()));
	}

	/**
	 * Adds a goal to be faster than every peer, which needs a figure from each of them.
	 * @param limit an additional limit in seconds, or infinity
	 */
	private void fastest(String key, String description, int nodes, String metric, double limit) {
		SampleDistribution own = sample(SUBJECT, nodes, metric);
		List<Competitor> peers = peers(nodes, metric);
		long allPeers = BenchmarkedEngines.all()
			.stream()
			.map(BenchmarkedEngine::id)
			.filter(PerformanceGoals::isPeer)
			.count();
		boolean missed = own.median() > limit || Double.isInfinite(own.median())
				|| peers.stream().anyMatch((peer) -> own.median() >= peer.median());
		add(key, description,
				(Double.isFinite(limit) ? "≤ " + text(limit, SECONDS) + " and " : "") + "less than every peer", nodes,
				metric, SECONDS, Verdict.of(missed, !own.isEmpty() && peers.size() == allPeers));
	}

	/**
	 * Adds a goal that is a multiple of the release's figure. If the release ran into the
	 * time limit, its figure is unknown, and the goal cannot be judged.
	 */
	private void relativeToRelease(String key, String description, int nodes, String metric, double factor,
			String unit) {
		double own = sample(SUBJECT, nodes, metric).median();
		double release = sample(RELEASE, nodes, metric).median();
		add(key, description, "≤ " + text(factor, "×") + " the release's", nodes, metric, unit, Verdict
			.of(Double.isInfinite(own) || own > factor * release, Double.isFinite(own) && Double.isFinite(release)));
	}

	/** Adds the goal for the time until suspicion, which needs a figure at N = 100. */
	private void suspected(String key, String description, String fault) {
		String metric = fault + BenchmarkScenarios.SUSPECTED + BenchmarkScenarios.LAST;
		String goal = "≤ 1.1 s up to N = 100";
		Map<Integer, Double> medians = medians(SUBJECT, metric);
		medians.keySet().removeIf((nodes) -> nodes > 100);
		if (medians.isEmpty()) {
			addUnmeasured(key, description, goal);
			return;
		}
		int worst = worst(medians, medians::get);
		this.rows.add(new Row(key, description, goal, at(medians.get(worst), SECONDS, worst),
				text(sample(RELEASE, worst, metric).median(), SECONDS), best(peers(worst, metric), SECONDS),
				Verdict.of(medians.get(worst) > 1.1, medians.containsKey(100))));
	}

	/** Adds a goal that a fault causes no death in any run, at any cluster size. */
	private void noDeaths(String key, String description, String metric) {
		SampleDistribution own = allRuns(SUBJECT, metric);
		this.rows.add(new Row(key, description, "none", total(own), total(allRuns(RELEASE, metric)), NONE,
				Verdict.of(own.sum() > 0, !own.isEmpty())));
	}

	private SampleDistribution allRuns(String engine, String metric) {
		return SampleDistribution.of(medians(engine, metric).keySet()
			.stream()
			.flatMap((nodes) -> DoubleStream.of(sample(engine, nodes, metric).values()).boxed())
			.toList());
	}

	/** Formats the sum of a count over all runs. */
	static String total(SampleDistribution counts) {
		return counts.isEmpty() ? NONE : ReportNumberFormat.count(counts.sum()) + " in " + counts.size()
				+ ((counts.size() == 1) ? " run" : " runs");
	}

	/**
	 * Adds a goal that a metric stays below a limit at every cluster size. The worst
	 * result is reported.
	 * @param precision the step to which the limit was rounded
	 */
	private void largest(String key, String description, String engine, String metric, double limit, double precision,
			String unit) {
		String goal = "≤ " + text(limit, unit) + " at any N";
		Map<Integer, Double> medians = medians(engine, metric);
		if (medians.isEmpty()) {
			addUnmeasured(key, description, goal);
			return;
		}
		int worst = worst(medians, medians::get);
		this.rows.add(new Row(key, description, goal, at(medians.get(worst), unit, worst),
				engine.equals(SUBJECT) ? text(sample(RELEASE, worst, metric).median(), unit) : NONE,
				best(peers(worst, metric), unit), Verdict.of(medians.get(worst) >= limit + precision / 2, true)));
	}

	private void ratio(String key, String description, String peer, String metric, double limit, String unit) {
		String goal = "≤ " + text(limit, "×") + " at any N";
		Map<Integer, Double> own = medians(SUBJECT, metric);
		Map<Integer, Double> theirs = medians(peer, metric);
		// A figure of 0 means that the interval was too short for the counter's
		// resolution
		own.keySet().removeIf((nodes) -> theirs.getOrDefault(nodes, 0.0) <= 0);
		if (own.isEmpty()) {
			addUnmeasured(key, description, goal);
			return;
		}
		ToDoubleFunction<Integer> ratio = (nodes) -> own.get(nodes) / theirs.get(nodes);
		int worst = worst(own, ratio);
		this.rows.add(new Row(key, description, goal, at(ratio.applyAsDouble(worst), "×", worst),
				text(sample(RELEASE, worst, metric).median() / theirs.get(worst), "×"),
				new Competitor(peer, theirs.get(worst)).text(unit),
				Verdict.of(ratio.applyAsDouble(worst) > limit, true)));
	}

	private static int worst(Map<Integer, Double> sizes, ToDoubleFunction<Integer> figure) {
		return sizes.keySet().stream().max(Comparator.comparingDouble(figure)).orElseThrow();
	}

	private void addLargeClusterGoal() {
		SampleDistribution missed = sample(SUBJECT, BenchmarkScenarios.LARGE, BenchmarkScenarios.WATCHED_FALSE);
		String description = "1,000 members, nearly all in one process with 2 GB of heap at most";
		String goal = "all see all; no false positive in 600 s of rest; ≤ 1 processor";
		if (missed.isEmpty()) {
			addUnmeasured("thousand", description, goal);
			return;
		}
		double seconds = sample(SUBJECT, BenchmarkScenarios.LARGE, BenchmarkScenarios.WATCHED).median();
		double processors = sample(SUBJECT, BenchmarkScenarios.LARGE, BenchmarkScenarios.WATCHED_CPU).median();
		this.rows.add(new Row("thousand", description, goal,
				ReportNumberFormat.count(missed.median()) + " in " + ReportNumberFormat.count(Math.rint(seconds))
						+ " s, " + ReportNumberFormat.fixed(processors, 2) + " processors",
				NONE, NONE, Verdict.of(missed.median() > 0 || processors > 1, seconds >= 600)));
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
		String description = "false positives under a CPU limit, N = " + nodes;
		String goal = "0 while a peer has some";
		if (levels.isEmpty()) {
			addUnmeasured("starved-50", description, goal);
			return;
		}
		List<String> decisiveLevels = cleanLevels.stream()
			.filter((level) -> !competitorsWithFalsePositives(level).isEmpty())
			.toList();
		List<String> candidates = decisiveLevels.isEmpty() ? cleanLevels : decisiveLevels;
		String decisive = candidates.isEmpty() ? levels.get(0) : candidates.get(candidates.size() - 1);
		List<Competitor> peers = competitorsWithFalsePositives(decisive);
		boolean hasPeers = levels.stream().anyMatch((level) -> !peers(nodes, level).isEmpty());
		this.rows.add(new Row("starved-50", description, goal,
				ReportNumberFormat.count(sample(SUBJECT, nodes, decisive).median()) + " at "
						+ decisive.substring(BenchmarkScenarios.FALSE.length()) + " of a processor",
				text(sample(RELEASE, nodes, decisive).median(), ""),
				peers.isEmpty() ? "no peer has any"
						: peers.stream().map((peer) -> peer.text("")).collect(Collectors.joining(", ")),
				Verdict.of(cleanLevels.isEmpty() || (peers.isEmpty() && hasPeers), hasPeers)));
	}

	private List<Competitor> competitorsWithFalsePositives(String level) {
		return peers(BenchmarkScenarios.STARVATION_CLUSTER_SIZE, level).stream()
			.filter((peer) -> peer.median() > 0)
			.toList();
	}

	private void addPacketGoal(ExperimentResults micro) {
		double micros = micro.sample("answerAFullPing 10000", Microbenchmarks.NANOS).median() / 1000;
		this.rows.add(new Row("datagram", "one full packet among 10,000 members", "≤ 15 µs", text(micros, "µs"), NONE,
				NONE, Verdict.of(micros > 15, !Double.isNaN(micros))));
	}

	private void heap(String key, String description, String metric, int limit, ExperimentResults remote,
			ExperimentResults remoteRelease) {
		double bytes = Math.rint(remote.sample(NodeFootprintScenario.GROUP, metric).median());
		double release = Math.rint(remoteRelease.sample(NodeFootprintScenario.GROUP, metric).median());
		this.rows.add(new Row(key, description, "≤ " + limit + " bytes", text(bytes, "bytes"), text(release, "bytes"),
				NONE, Verdict.of(bytes > limit, !Double.isNaN(bytes))));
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
		List<Row> missed = rowsWith(Verdict.MISSED);
		List<Row> unmeasured = rowsWith(Verdict.NOT_MEASURED);
		section.heading(2, "Goals")
			.paragraph("Of " + this.rows.size() + " goals, met: " + rowsWith(Verdict.MET).size() + ", missed: "
					+ missed.size() + ", not measured: " + unmeasured.size()
					+ ". A goal for several cluster sizes is judged at the size with the worst result.")
			.file("goals", List.of("measure", "goal", "measured", "release " + ReleasedEngine.BUILD, "best peer", ""),
					this.rows.stream().map(Row::cells).toList());
		missed.forEach(
				(row) -> section.paragraph("**Missed: " + row.description() + ".**\n" + explanations.of(row.key())));
		if (!unmeasured.isEmpty()) {
			section.paragraph("These goals are not measured, or lack a figure to compare with:")
				.paragraph(
						unmeasured.stream().map((row) -> "* " + row.description()).collect(Collectors.joining("\n")));
		}
	}

	private List<Row> rowsWith(Verdict verdict) {
		return this.rows.stream().filter((row) -> row.verdict() == verdict).toList();
	}

	private enum Verdict {

		MET("met"), MISSED("missed"), NOT_MEASURED("not measured");

		private final String text;

		Verdict(String text) {
			this.text = text;
		}

		/**
		 * Judges a goal.
		 * @param missed whether the available figures contradict the goal. A missing
		 * figure is NaN, so it contradicts nothing.
		 * @param complete whether all figures that the goal needs are available
		 */
		static Verdict of(boolean missed, boolean complete) {
			if (missed) {
				return MISSED;
			}
			return complete ? MET : NOT_MEASURED;
		}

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
	 * @param release the result of the latest release
	 * @param peer the best competing result
	 * @param verdict whether the goal is met
	 */
	private record Row(String key, String description, String goal, String measured, String release, String peer,
			Verdict verdict) {

		List<String> cells() {
			return List.of(this.description, this.goal, this.measured, this.release, this.peer, this.verdict.text);
		}

	}

}
