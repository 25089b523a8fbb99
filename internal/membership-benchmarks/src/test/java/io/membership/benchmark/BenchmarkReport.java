package io.membership.benchmark;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.membership.benchmark.engine.BenchmarkedEngine;
import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.test.report.ExperimentResults;
import io.membership.test.report.LinePlot;
import io.membership.test.report.MarkdownPageBuilder;
import io.membership.test.report.ReportNumberFormat;
import io.membership.test.report.SampleDistribution;

/**
 * Writes the Markdown benchmark report and its plots from the saved results.
 */
final class BenchmarkReport {

	private static final String PAGE = "benchmarks";

	private static final Pattern NAME = Pattern.compile("(?:cluster|beside)-(.*)-(\\d+)\\.tsv");

	/** The file with all medians and their ranges. */
	private static final String FIGURES = "benchmarks.tsv";

	private static final String INTRODUCTION = """
			# Benchmarks

			This page compares `membership` with other cluster membership libraries, called *engines* below. It covers failure detection
			time, traffic, CPU time and memory, measured with real processes.

			Each engine ran with its defaults for a local network. All nodes shared %d processors (Java %s, %s), so
			**compare the rows of a table with each other** rather than with your own hardware.

			N is the number of nodes. Each value is a median (the lower one for an even number of runs). *Never* means that the result did not
			occur within the time limit, and – means not measured. A *refusal* is an ICMP port unreachable message, which reveals a closed port.
			[benchmarks.tsv](benchmarks.tsv) has the ranges, more cluster sizes, and `membership` with other options: `membership-gcm` uses
			encryption, and `membership-reference` has no extensions.

			Each cluster spanned several network namespaces. Up to N = 200, other processes [kept the CPUs busy](benchmarks/engines.tsv), mostly
			at a lower priority. A thousand nodes need the CPUs to themselves. After a long overload, they may suspect each other for minutes.""";

	private static final String METHOD = """
			One node runs in its own process, which is killed, stopped or told to leave. A tenth of the nodes share a second process, and the
			rest run in as few processes as possible. When the benchmark runs as root on Linux, each of these three groups has its own network
			namespace, so refusals are rate-limited as they are between real hosts. Times are taken from the events of the surviving nodes. The
			time limit for *never* is 40 s, or 120 s for slow engines.""";

	private static final String REPETITION = """
			```shell
			%s -Dtest=ClusterBenchmark -Dmembership.benchmark=light
			```

			The `light` run takes five minutes and writes to `target`. The `full` run takes hours and regenerates this page. The Javadoc of
			`ClusterBenchmark` describes further settings and their requirements. To measure single operations, use
			`-Dtest=Microbenchmarks -Dmembership.micro=forks=2`.""";

	private static final String COMMAND = "mvn -B -ntp verify -Pbenchmarks -pl membership-core,membership-test,"
			+ ":membership-benchmarks \\\n\t-Dsurefire.failIfNoSpecifiedTests=false";

	/** The CPU limits, in percent of one CPU. */
	private static final List<String> CPU_LIMITS = List.of("20", "10", "5", "3");

	private static final List<Table> TABLES = List.of(new Table("Start", "seconds after the last node starts",
			"Seconds from the start of the last node until the cluster converges. Nodes that share a process start one after the other.",
			BenchmarkScenarios.ALL_FROM_LAST),
			new Table("Idle", "bytes per member and second",
					"Bytes per second that each member sends in an idle cluster, including IP headers.",
					BenchmarkScenarios.BYTES),
			new Table("Idle, side by side", "CPU ms per member and second",
					"Milliseconds of CPU time per member and second in an idle cluster. All engines ran at the same time, and were measured after at least 15 minutes.",
					IdleCpuComparison.CPU),
			new Table("Memory", "kB per node",
					"Kilobytes of memory per node: the heap after a garbage collection, or the resident memory of an"
							+ " engine that is not written in Java.",
					BenchmarkScenarios.MEMORY),
			event("A member is killed", BenchmarkScenarios.KILL),
			event("A member is stopped (SIGSTOP)", BenchmarkScenarios.STOP),
			event("A member leaves", BenchmarkScenarios.LEAVE),
			event("A member changes its metadata", BenchmarkScenarios.PAYLOAD)
				.withPlotName("a-member-says-something-new-about-itself"),
			event("A tenth of the members are killed at once", BenchmarkScenarios.TENTH)
				.withPlotName("one-in-ten-is-killed-together"));

	/**
	 * The cluster sizes to show when a table has too many columns. The plot shows all
	 * sizes.
	 */
	private static final Set<Integer> SIZES = Set.of(20, 100, 200, 1000);

	private final Path directory;

	private final MissedGoalExplanations explanations;

	BenchmarkReport(Path directory, MissedGoalExplanations explanations) {
		this.directory = directory;
		this.explanations = explanations;
	}

	private static Table event(String title, String metric) {
		return new Table(title, "seconds until detected by all members",
				"Seconds until the last member has detected the change.", metric + BenchmarkScenarios.LAST);
	}

	/** Returns the name of the result file for an engine and cluster size. */
	static String file(String engine, String nodes) {
		return "cluster-" + engine + "-" + nodes + ".tsv";
	}

	void write(Path output) throws IOException {
		Map<String, Map<Integer, ExperimentResults>> results = load();
		ExperimentResults single = ExperimentResults.load(this.directory.resolve(Microbenchmarks.FILE));
		ExperimentResults remote = ExperimentResults.load(this.directory.resolve(NodeFootprintScenario.FILE));
		MarkdownPageBuilder section = new MarkdownPageBuilder(PAGE).paragraph(introduction());
		String verification = this.explanations.of("verifying-deaths");
		if (!verification.isEmpty()) {
			section.heading(2, "The cost of verifying deaths").paragraph(verification);
		}
		new PerformanceGoals(results, single, remote).write(this.explanations, section);
		TABLES.forEach((table) -> table.write(results, section));
		writeCpuLimitTable(results, section);
		section.heading(2, "Appendix").heading(3, "How it is measured").paragraph(METHOD);
		section.heading(3, "How to repeat it").paragraph(REPETITION.formatted(COMMAND));
		writeEngines(results, section);
		NodeFootprintScenario.write(remote, section);
		Microbenchmarks.write(single, section);
		section.heading(3, "Profiles").paragraph(this.explanations.of("profiles"));
		section.save(output);
		Files.write(output.resolve(FIGURES), tsvLines(results));
		System.out.println("The report is " + output.resolve(PAGE + ".md").toAbsolutePath().normalize());
	}

	private static String introduction() {
		return INTRODUCTION.formatted(Runtime.getRuntime().availableProcessors(), Runtime.version(),
				System.getProperty("os.name"));
	}

	private Map<String, Map<Integer, ExperimentResults>> load() throws IOException {
		Map<String, Map<Integer, ExperimentResults>> results = new LinkedHashMap<>();
		BenchmarkedEngines.all().forEach((engine) -> results.put(engine.id(), new TreeMap<>()));
		try (Stream<Path> files = Files.list(this.directory)) {
			for (Path file : files.sorted().toList()) {
				Matcher name = NAME.matcher(file.getFileName().toString());
				if (name.matches() && results.containsKey(name.group(1))) {
					results.get(name.group(1))
						.computeIfAbsent(Integer.valueOf(name.group(2)), (nodes) -> new ExperimentResults())
						.addAll(ExperimentResults.load(file));
				}
			}
		}
		return results;
	}

	private static void writeEngines(Map<String, Map<Integer, ExperimentResults>> results,
			MarkdownPageBuilder section) {
		List<List<String>> rows = new ArrayList<>();
		Map<String, List<String>> commands = new TreeMap<>();
		for (BenchmarkedEngine engine : BenchmarkedEngines.all()) {
			Map<Integer, ExperimentResults> measured = results.getOrDefault(engine.id(), Map.of());
			rows.add(List.of("`" + engine.id() + "`", engine.title(), engine.setup(), remark(engine, measured)));
			sizes(measured).forEach((command, sizes) -> commands.computeIfAbsent(command, (key) -> new ArrayList<>())
				.add("`" + engine.id() + "` " + String.join(", ", sizes)));
		}
		section.heading(3, "Engines")
			.file("engines", List.of("name", "engine", "how it is set up", "remark"), rows)
			.file("commands", List.of("command", "measured"),
					commands.entrySet()
						.stream()
						.map((command) -> List.of("`" + command.getKey() + "`", String.join("; ", command.getValue())))
						.toList());
	}

	/**
	 * Returns the cluster sizes that were measured, for each benchmark command line that
	 * produced results.
	 */
	private static Map<String, List<String>> sizes(Map<Integer, ExperimentResults> measured) {
		Map<String, List<String>> sizes = new LinkedHashMap<>();
		measured.forEach((nodes, results) -> results.commands()
			.forEach((command) -> sizes.computeIfAbsent(command, (key) -> new ArrayList<>()).add(nodes.toString())));
		return sizes;
	}

	private static String remark(BenchmarkedEngine engine, Map<Integer, ExperimentResults> measured) {
		String obstacle = engine.unavailableReason();
		if (measured.isEmpty()) {
			return (obstacle != null) ? "not run: " + obstacle : "not run";
		}
		List<String> remarks = new ArrayList<>();
		measured.forEach((nodes, results) -> {
			SampleDistribution idle = results.sample(nodes + " nodes", BenchmarkScenarios.IDLE);
			if (!idle.isEmpty() && idle.median() < IdleMachineWaiter.MIN_IDLE_FRACTION) {
				remarks.add("the machine was busy before it ran " + nodes + " nodes (" + Math.round(idle.median() * 100)
						+ " % idle)");
			}
			results.failures().forEach((failure) -> remarks.add("ended with " + nodes + " nodes: " + failure));
		});
		return String.join("; ", remarks);
	}

	/** Returns all cluster results as TSV lines, one per metric. */
	private static List<String> tsvLines(Map<String, Map<Integer, ExperimentResults>> results) {
		List<String> lines = new ArrayList<>(
				List.of(String.join("\t", "engine", "N", "measure", "median", "smallest", "largest", "measurements")));
		results.forEach((id, sizes) -> sizes.forEach((nodes, measured) -> {
			String group = nodes + " nodes";
			measured.metrics(group).forEach((metric) -> {
				SampleDistribution sample = measured.sample(group, metric);
				lines.add(String.join("\t", id, nodes.toString(), metric, plain(sample.median()), plain(sample.min()),
						plain(sample.max()), String.valueOf(sample.size())));
			});
		}));
		return lines;
	}

	/** Formats a number for the TSV file. */
	private static String plain(double value) {
		return Double.isInfinite(value) ? "never"
				: BigDecimal.valueOf(value).round(new MathContext(5)).stripTrailingZeros().toPlainString();
	}

	/** Formats a table cell, keeping millisecond precision for values below 1. */
	private static String cell(double median) {
		return ReportNumberFormat.count((Math.abs(median) < 1) ? Math.rint(median * 1000) / 1000 : median);
	}

	/** Writes the table of results under a CPU limit, with one row per engine. */
	private static void writeCpuLimitTable(Map<String, Map<Integer, ExperimentResults>> results,
			MarkdownPageBuilder section) {
		Map<String, String> columns = new LinkedHashMap<>();
		CPU_LIMITS
			.forEach((share) -> columns.put(BenchmarkScenarios.starved(share), "false positives at " + share + " %"));
		CPU_LIMITS.forEach((share) -> columns.put(BenchmarkScenarios.killed(share) + BenchmarkScenarios.LAST,
				"detection by all members at " + share + " %, seconds"));
		String group = BenchmarkScenarios.STARVATION_CLUSTER_SIZE + " nodes";
		Map<String, ExperimentResults> starved = new LinkedHashMap<>();
		results.forEach((id, sizes) -> {
			ExperimentResults measured = sizes.getOrDefault(BenchmarkScenarios.STARVATION_CLUSTER_SIZE,
					new ExperimentResults());
			if (measured.metrics(group).stream().anyMatch(columns::containsKey)) {
				starved.put(id, measured);
			}
		});
		columns.keySet()
			.removeIf((metric) -> starved.values()
				.stream()
				.allMatch((measured) -> measured.sample(group, metric).isEmpty()));
		if (starved.isEmpty()) {
			return;
		}
		List<String> header = new ArrayList<>(List.of("engine"));
		header.addAll(columns.values());
		List<List<String>> rows = new ArrayList<>();
		starved.forEach((id, measured) -> {
			List<String> row = new ArrayList<>(List.of(BenchmarkedEngines.of(id).product()));
			columns.keySet().forEach((metric) -> row.add(cell(measured.sample(group, metric).median())));
			rows.add(row);
		});
		section.heading(2, "Under a CPU limit")
			.paragraph("All processes of a cluster of " + BenchmarkScenarios.STARVATION_CLUSTER_SIZE
					+ " share a CPU limit, as in a pod. Each column gives the limit in percent"
					+ " of one CPU. A false positive is a running member that another member declares dead."
					+ " A member is then killed under the same limit.")
			.table(header, rows);
	}

	/**
	 * A table of one metric's medians, with a row per engine and a column per cluster
	 * size. Variants of this project's engine appear only in the plot.
	 *
	 * @param title the heading
	 * @param label the label of the plot's Y axis
	 * @param explanation the paragraph above the table
	 * @param metric the metric's name
	 * @param plotName the plot's file name, without the extension
	 */
	private record Table(String title, String label, String explanation, String metric, String plotName) {

		Table(String title, String label, String explanation, String metric) {
			this(title, label, explanation, metric, title.toLowerCase(Locale.ROOT).replaceAll("[^a-z]+", "-"));
		}

		Table withPlotName(String name) {
			return new Table(this.title, this.label, this.explanation, this.metric, name);
		}

		void write(Map<String, Map<Integer, ExperimentResults>> results, MarkdownPageBuilder section) {
			Map<String, Map<Integer, Double>> medians = new LinkedHashMap<>();
			Set<Integer> columns = new TreeSet<>();
			results.forEach((id, sizes) -> sizes.forEach((nodes, measured) -> {
				SampleDistribution sample = measured.sample(nodes + " nodes", this.metric);
				if (!sample.isEmpty()) {
					medians.computeIfAbsent(id, (engine) -> new TreeMap<>()).put(nodes, sample.median());
					columns.add(nodes);
				}
			}));
			if (medians.isEmpty()) {
				return;
			}
			if (columns.size() > SIZES.size() && columns.stream().anyMatch(SIZES::contains)) {
				columns.retainAll(SIZES);
			}
			List<String> header = new ArrayList<>(List.of("engine"));
			columns.forEach((nodes) -> header.add("N = " + nodes));
			List<List<String>> rows = new ArrayList<>();
			LinePlot plot = new LinePlot(this.title, "nodes", this.label).logarithmicX().logarithmicY();
			medians.forEach((id, sizes) -> {
				List<String> row = new ArrayList<>(List.of(BenchmarkedEngines.of(id).product()));
				columns.forEach((nodes) -> row.add(cell(sizes.getOrDefault(nodes, Double.NaN))));
				if (!id.startsWith("membership-")) {
					rows.add(row);
				}
				plot.line(id,
						sizes.entrySet()
							.stream()
							.map((size) -> new LinePlot.Point(size.getKey(), size.getValue()))
							.toList());
			});
			section.heading(2, this.title).paragraph(this.explanation).table(header, rows).plot(this.plotName, plot);
		}

	}

}
