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

	/** The file with all medians and their ranges. */
	private static final String FIGURES = "benchmarks.tsv";

	private static final String INTRODUCTION = """
			# Benchmarks

			This page compares `membership` with other cluster membership libraries, called *engines* below. It covers failure detection
			time, traffic, CPU time and memory, measured with real processes.

			Each engine ran with its defaults for a local network. %s

			N is the number of nodes. Each value is a median (the lower one for an even number of runs). *Never* means that the result did not
			occur within the time limit, and – means not measured. A *refusal* is an ICMP port unreachable message, which reveals a closed port.
			[benchmarks.tsv](benchmarks.tsv) has the range and the number of runs for each value, and further measurements. Its engine
			`membership-gcm` is `membership` with encryption.

			Each table names the build of `membership` that it shows: the last commit that changed the engine. The row *release* is the
			jar of the latest release, run with the same driver. [engines.tsv](benchmarks/engines.tsv) has the versions of the other
			engines, and notes each cluster that started on a busy machine.""";

	private static final String METHOD = """
			One node runs in its own process, which is killed, stopped or told to leave. A tenth of the nodes share a second process, and the
			rest run in as few processes as possible. When the benchmark runs as root on Linux, each of these three groups has its own network
			namespace, so refusals are rate-limited as they are between real hosts. Times are taken from the events of the surviving nodes.
			If the command has the setting `batch`, the nodes join in groups of that size, and their start is not measured.
			For Apache Pekko, a member counts as dead as soon as it is *unreachable*, which is before it is removed.
			The time limit for *never* is the setting `patience` (40 s unless the command says otherwise), and three times that for slow engines.""";

	private static final String REPETITION = """
			```shell
			%s -Dtest=ClusterBenchmark -Dmembership.benchmark=light
			```

			The `light` run takes five minutes and writes to `target`. The `full` run takes hours and regenerates this page. The Javadoc of
			`ClusterBenchmark` describes further settings and their requirements. Each engine, size and part can be measured separately, and
			the page is written from all [saved results](../benchmarks/results). [commands.tsv](benchmarks/commands.tsv) has the settings behind every figure.""";

	private static final String COMMAND = "mvn -B -ntp verify -Pbenchmarks -pl membership-core,membership-test,"
			+ ":membership-benchmarks \\\n\t-Dsurefire.failIfNoSpecifiedTests=false";

	/** The CPU limits, in percent of one CPU. */
	private static final List<String> CPU_LIMITS = List.of("20", "10", "5", "3");

	private static final List<Table> TABLES = List.of(new Table("Start", "seconds after the last node starts",
			"Seconds from the start of the last node until the cluster converges. Nodes that share a process start one after the other."
					+ " An engine whose nodes start slowly has done more of its work by then, so also compare the [formation](#cluster-formation).",
			BenchmarkScenarios.ALL_FROM_LAST),
			new Table("Cluster formation", "seconds after the first node starts",
					"Seconds from the start of the first node until every node knows all others.",
					BenchmarkScenarios.FORMATION),
			new Table("Idle", "bytes per member and second",
					"Bytes per second that each member sends in an idle cluster, including IP headers.",
					BenchmarkScenarios.BYTES),
			new Table("Idle, side by side", "CPU ms per member and second",
					"Milliseconds of CPU time per member and second in an idle cluster. All engines ran at the same time, and were measured after a warm-up (`warm`, 15 minutes unless the command says otherwise). The send-and-echo loop (`EchoLoopDriver`) has the JVM options, processes, threads and packet rate of `membership`, but no protocol."
							+ " An idle JVM compiles its code slowly, so `membership` needs more CPU time after a shorter warm-up.",
					IdleCpuComparison.CPU),
			new Table("Memory", "kB per node",
					"Kilobytes of memory per node: the heap after a garbage collection, or the resident memory for Serf and Tarantool."
							+ " The fixed cost of a process is divided among its nodes.",
					BenchmarkScenarios.MEMORY),
			event("A member is killed", BenchmarkScenarios.KILL),
			event("A member is stopped (SIGSTOP)", BenchmarkScenarios.STOP),
			suspicion("A stopped member is suspected", BenchmarkScenarios.STOP),
			new Table("A host is lost", "seconds until detected by all members",
					"Seconds from taking down the link of a member's host until the last member has declared it dead.",
					BenchmarkScenarios.LOST + BenchmarkScenarios.LAST),
			suspicion("A lost host is suspected", BenchmarkScenarios.LOST),
			event("A member leaves", BenchmarkScenarios.LEAVE),
			event("A member changes its metadata", BenchmarkScenarios.PAYLOAD)
				.withPlotName("a-member-says-something-new-about-itself"),
			new Table("Traffic of a metadata change", "bytes of the whole cluster",
					"Bytes that the whole cluster sends for one metadata change, beyond its idle traffic, until it is quiet again."
							+ " The figure is imprecise for an engine whose idle traffic comes in bursts.",
					BenchmarkScenarios.PAYLOAD_BYTES),
			event("A tenth of the members are killed at once", BenchmarkScenarios.TENTH)
				.withPlotName("one-in-ten-is-killed-together"),
			new Table("Half of the members pause", "seconds until all are alive again",
					"Half of the nodes are stopped for 5 s. Seconds from SIGCONT until every node sees all others as alive, and continues to do so. All pauses hit the same cluster. The first recovery is much slower than the median. Shortly after formation it can be slower than the release's, although it was not in these runs.",
					BenchmarkScenarios.HALF_RECOVERY),
			new Table("False deaths when half of the members pause", "false deaths per member",
					"The number of times that an average member declares another dead during that pause and the recovery. Deaths of the paused members are included.",
					BenchmarkScenarios.HALF_DEATHS),
			deaths("Deaths from a short pause", "One process is stopped for 2 s.", BenchmarkScenarios.PAUSE_DEATHS),
			deaths("Deaths from a short outage", "The link of one member's host is down for 3 s.",
					BenchmarkScenarios.OUTAGE_DEATHS),
			deaths("Deaths from another host's fault",
					"The firewall of a host with a fifth of the members rejects all traffic for 2 s. Only the members on the other hosts are counted.",
					BenchmarkScenarios.BYSTANDER_DEATHS));

	/**
	 * The cluster sizes to show when a table has too many columns. The plot shows all
	 * sizes.
	 */
	private static final Set<Integer> SIZES = Set.of(20, 100, 200, 1000);

	private final Path directory;

	BenchmarkReport(Path directory) {
		this.directory = directory;
	}

	private static Table event(String title, String metric) {
		return new Table(title, "seconds until detected by all members",
				"Seconds until the last member has detected the change.", metric + BenchmarkScenarios.LAST);
	}

	private static Table suspicion(String title, String fault) {
		return new Table(title, "seconds until suspected by all members",
				"Seconds until the last member sees the silent member as suspect or dead. Only `membership` and Tarantool's module"
						+ " report suspicion to the driver. For the other engines, this is the time until the member is reported as down.",
				fault + BenchmarkScenarios.SUSPECTED + BenchmarkScenarios.LAST);
	}

	private static Table deaths(String title, String fault, String metric) {
		return new Table(title, "",
				fault + " The table counts how often one member declared another dead, in all runs together.", metric,
				"", true);
	}

	void write(Path output) throws IOException {
		SavedResults saved = new SavedResults(this.directory);
		Map<String, Map<Integer, ExperimentResults>> results = saved.byEngine();
		ExperimentResults single = ExperimentResults.load(this.directory.resolve(Microbenchmarks.FILE));
		ExperimentResults remote = ExperimentResults.load(this.directory.resolve(NodeFootprintScenario.FILE));
		ExperimentResults remoteRelease = ExperimentResults
			.load(this.directory.resolve(NodeFootprintScenario.RELEASE_FILE));
		Set<String> machines = new TreeSet<>(saved.machines());
		Stream.of(single, remote, remoteRelease).map(SavedResults::machinesOf).forEach(machines::addAll);
		MarkdownPageBuilder section = new MarkdownPageBuilder(PAGE)
			.paragraph(INTRODUCTION.formatted(describeMachines(machines)));
		TABLES.forEach((table) -> table.write(saved, section));
		writeCpuLimitTable(saved, section);
		writeFailures(results, section);
		section.heading(2, "Appendix").heading(3, "How it is measured").paragraph(METHOD);
		section.heading(3, "How to repeat it").paragraph(REPETITION.formatted(COMMAND));
		writeEngines(results, Map.of("one node that knows many members", remote,
				"one released node that knows many members", remoteRelease, "single operations", single), section);
		NodeFootprintScenario.write(remote, remoteRelease, section);
		Microbenchmarks.write(single, section);
		if (!single.isEmpty()) {
			section.paragraph("The operations are from build `" + SavedResults.buildOf(single) + "`.");
		}
		section.save(output);
		Files.write(output.resolve(FIGURES), tsvLines(saved));
		System.out.println("The report is " + output.resolve(PAGE + ".md").toAbsolutePath().normalize());
	}

	private static String describeMachines(Set<String> machines) {
		if (machines.size() > 1) {
			return "**The figures come from different machines or Java versions, so the rows of a table may not be comparable:** "
					+ String.join("; ", machines) + ".";
		}
		return "All nodes shared " + machines.stream().findFirst().orElse("one machine")
				+ ", so **compare the rows of a table with each other** rather than with your own hardware.";
	}

	/** Lists the runs that failed, which explain missing figures. */
	private static void writeFailures(Map<String, Map<Integer, ExperimentResults>> results,
			MarkdownPageBuilder section) {
		List<List<String>> rows = new ArrayList<>();
		results.forEach((id, sizes) -> sizes.forEach((nodes, measured) -> measured.failures()
			.stream()
			.distinct()
			.forEach((failure) -> rows
				.add(List.of(BenchmarkedEngines.of(id).product(), nodes.toString(), failure.replace("|", "\\|"))))));
		if (!rows.isEmpty()) {
			section.heading(2, "Failed runs")
				.paragraph(
						"If nodes that joined all at once formed no cluster, the other figures for that size are from nodes"
								+ " that joined " + BenchmarkCluster.JOIN_BATCH_SIZE + " at a time.")
				.table(List.of("engine", "N", "reason"), rows);
		}
	}

	private static void writeEngines(Map<String, Map<Integer, ExperimentResults>> results,
			Map<String, ExperimentResults> otherResults, MarkdownPageBuilder section) {
		List<List<String>> rows = new ArrayList<>();
		Map<String, List<String>> commands = new TreeMap<>();
		for (BenchmarkedEngine engine : BenchmarkedEngines.all()) {
			Map<Integer, ExperimentResults> measured = results.getOrDefault(engine.id(), Map.of());
			rows.add(List.of("`" + engine.id() + "`", engine.title(), engine.setup(), remark(engine, measured)));
			sizes(measured).forEach((command, sizes) -> commands.computeIfAbsent(command, (key) -> new ArrayList<>())
				.add("`" + engine.id() + "` " + String.join(", ", sizes)));
		}
		new TreeMap<>(otherResults).forEach((name, measured) -> measured.commands()
			.forEach((command) -> commands.computeIfAbsent(command, (key) -> new ArrayList<>()).add(name)));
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
			if (!idle.isEmpty() && idle.min() < IdleMachineWaiter.MIN_IDLE_FRACTION) {
				remarks.add("the machine was busy before it ran " + nodes + " nodes (" + Math.round(idle.min() * 100)
						+ " % idle)");
			}
			results.failures()
				.stream()
				.distinct()
				.forEach((failure) -> remarks.add("with " + nodes + " nodes: " + failure));
		});
		return String.join("; ", remarks);
	}

	/** Returns all cluster results as TSV lines, one per metric. */
	private static List<String> tsvLines(SavedResults saved) {
		List<String> lines = new ArrayList<>(List
			.of(String.join("\t", "engine", "N", "measure", "median", "smallest", "largest", "measurements", "build")));
		saved.byEngine().forEach((id, sizes) -> sizes.forEach((nodes, measured) -> {
			String group = nodes + " nodes";
			measured.metrics(group).forEach((metric) -> {
				SampleDistribution sample = measured.sample(group, metric);
				lines.add(String.join("\t", id, nodes.toString(), metric, plain(sample.median()), plain(sample.min()),
						plain(sample.max()), String.valueOf(sample.size()), saved.build(id, nodes, metric)));
			});
		}));
		return lines;
	}

	/** Formats a number for the TSV file. */
	private static String plain(double value) {
		return Double.isInfinite(value) ? "never"
				: BigDecimal.valueOf(value).round(new MathContext(5)).stripTrailingZeros().toPlainString();
	}

	/** Writes the table of results under a CPU limit, with one row per engine. */
	private static void writeCpuLimitTable(SavedResults saved, MarkdownPageBuilder section) {
		Map<String, String> columns = new LinkedHashMap<>();
		CPU_LIMITS
			.forEach((share) -> columns.put(BenchmarkScenarios.starved(share), "false positives at " + share + " %"));
		CPU_LIMITS.forEach((share) -> columns.put(BenchmarkScenarios.killed(share) + BenchmarkScenarios.LAST,
				"detection by all members at " + share + " %, seconds"));
		String group = BenchmarkScenarios.STARVATION_CLUSTER_SIZE + " nodes";
		Map<String, ExperimentResults> starved = new LinkedHashMap<>();
		saved.byEngine().forEach((id, sizes) -> {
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
			columns.keySet()
				.forEach((metric) -> row.add(ReportNumberFormat.count(measured.sample(group, metric).median())));
			rows.add(row);
		});
		section.heading(2, "Under a CPU limit")
			.paragraph("All processes of a cluster of " + BenchmarkScenarios.STARVATION_CLUSTER_SIZE
					+ " share a CPU limit, as in a pod. Each column gives the limit in percent"
					+ " of one CPU. A false positive is a running member that another member declares dead."
					+ " A member is then killed under the same limit. "
					+ saved.describeBuilds(columns.keySet().iterator().next()))
			.table(header, rows);
	}

	/**
	 * A table of one metric's medians, with a row per engine and a column per cluster
	 * size. This project's engine with other options appears only in the plot.
	 *
	 * @param title the heading
	 * @param label the label of the plot's Y axis
	 * @param explanation the paragraph above the table
	 * @param metric the metric's name
	 * @param plotName the plot's file name, without the extension
	 * @param showsTotals whether the cells are sums over all runs, which are not plotted
	 */
	private record Table(String title, String label, String explanation, String metric, String plotName,
			boolean showsTotals) {

		Table(String title, String label, String explanation, String metric) {
			this(title, label, explanation, metric, title.toLowerCase(Locale.ROOT).replaceAll("[^a-z]+", "-"), false);
		}

		Table withPlotName(String name) {
			return new Table(this.title, this.label, this.explanation, this.metric, name, this.showsTotals);
		}

		void write(SavedResults saved, MarkdownPageBuilder section) {
			Map<String, Map<Integer, SampleDistribution>> samples = new LinkedHashMap<>();
			Set<Integer> columns = new TreeSet<>();
			saved.byEngine().forEach((id, sizes) -> sizes.forEach((nodes, measured) -> {
				SampleDistribution sample = measured.sample(nodes + " nodes", this.metric);
				if (!sample.isEmpty()) {
					samples.computeIfAbsent(id, (engine) -> new TreeMap<>()).put(nodes, sample);
					columns.add(nodes);
				}
			}));
			if (samples.isEmpty()) {
				return;
			}
			if (columns.size() > SIZES.size() && columns.stream().anyMatch(SIZES::contains)) {
				columns.retainAll(SIZES);
			}
			List<String> header = new ArrayList<>(List.of("engine"));
			columns.forEach((nodes) -> header.add("N = " + nodes));
			List<List<String>> rows = new ArrayList<>();
			LinePlot plot = new LinePlot(this.title, "nodes", this.label).logarithmicX().logarithmicY();
			samples.forEach((id, sizes) -> {
				List<String> row = new ArrayList<>(List.of(BenchmarkedEngines.of(id).product()));
				columns.forEach((nodes) -> row.add(text(sizes.getOrDefault(nodes, SampleDistribution.of(List.of())))));
				if (!id.startsWith("membership-") || id.equals(BenchmarkedEngines.RELEASE)) {
					rows.add(row);
				}
				plot.line(id,
						sizes.entrySet()
							.stream()
							.filter((size) -> size.getValue().median() > 0)
							.map((size) -> new LinePlot.Point(size.getKey(), size.getValue().median()))
							.toList());
			});
			section.heading(2, this.title)
				.paragraph(this.explanation + " " + saved.describeBuilds(this.metric))
				.table(header, rows);
			if (!this.showsTotals) {
				section.plot(this.plotName, plot);
			}
		}

		private String text(SampleDistribution sample) {
			return (this.showsTotals && !sample.isEmpty()) ? ReportNumberFormat.count(sample.sum()) + " in "
					+ sample.size() + ((sample.size() == 1) ? " run" : " runs")
					: ReportNumberFormat.count(sample.median());
		}

	}

}
