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

import io.membership.benchmark.engine.Engine;
import io.membership.benchmark.engine.Engines;
import io.membership.test.report.Distribution;
import io.membership.test.report.LinePlot;
import io.membership.test.report.Numbers;
import io.membership.test.report.Results;
import io.membership.test.report.Section;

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

			Each engine ran with its defaults for a local network. All nodes shared %d processors (Java %s, %s), so
			**compare the rows of a table**. N is the number of nodes. Tables have lower medians;
			*never* means not in time, and – not measured.
			[benchmarks.tsv](benchmarks.tsv) has ranges, more sizes, and this engine with other options.

			Each cluster spanned network namespaces. Up to N = 200, other work [kept the processors busy](benchmarks/engines.tsv), mostly at
			a lower priority. A thousand nodes need them alone: overloaded for long, they may suspect each other for minutes.""";

	private static final String METHOD = """
			One node has its own process, which is killed, stopped or told to leave. A tenth of the nodes share a second one, and the
			rest run in as few as possible. As root on Linux these three groups have a network namespace each, so refusals are limited
			as between real hosts. Times are those of the survivors' events, and *never* begins at 40 s, for slow engines at 120 s.""";

	private static final String REPETITION = """
			```shell
			%s -Dtest=ClusterBenchmark -Dmembership.benchmark=light
			```

			This takes five minutes and writes to `target`; `full` takes hours and writes this page. The class describes further
			settings and what they need. `-Dtest=Microbenchmarks -Dmembership.micro=forks=2` measures single operations.""";

	private static final String COMMAND = "mvn -B -ntp verify -Pbenchmarks -pl membership-core,membership-test,"
			+ ":membership-benchmarks \\\n\t-Dsurefire.failIfNoSpecifiedTests=false";

	/** The CPU limits, in percent of one CPU. */
	private static final List<String> STARVATION = List.of("20", "10", "5", "3");

	private static final List<Table> TABLES = List.of(new Table("Start", "from the last start, seconds",
			"Seconds from the start of the last node until the cluster converges. The nodes of a process start one after the other.",
			Measures.ALL_FROM_LAST),
			new Table("Idle", "bytes",
					"Bytes that each member sends in a second while nothing happens, with IP headers.", Measures.BYTES),
			new Table("Idle, side by side", "CPU ms",
					"CPU milliseconds per member and second, with all engines running simultaneously, after 15 minutes or more.",
					SideBySide.CPU),
			new Table("Memory", "kB",
					"Kilobytes for each node of a process: the heap after a garbage collection, or the resident memory of an"
							+ " engine that is not written in Java.",
					Measures.MEMORY),
			event("A member is killed", Measures.KILL), event("A member is stopped (SIGSTOP)", Measures.STOP),
			event("A member leaves", Measures.LEAVE),
			event("A member says something new about itself", Measures.PAYLOAD),
			event("One in ten is killed together", Measures.TENTH));

	/**
	 * The cluster sizes to show when a table has too many columns. The plot shows all
	 * sizes.
	 */
	private static final Set<Integer> SIZES = Set.of(20, 100, 200, 1000);

	private final Path directory;

	private final Explanations explanations;

	BenchmarkReport(Path directory, Explanations explanations) {
		this.directory = directory;
		this.explanations = explanations;
	}

	private static Table event(String title, String metric) {
		return new Table(title, "last, seconds", "Seconds until the last member knows.", metric + Measures.LAST);
	}

	/** Returns the name of the result file for an engine and cluster size. */
	static String file(String engine, String nodes) {
		return "cluster-" + engine + "-" + nodes + ".tsv";
	}

	void write(Path output) throws IOException {
		Map<String, Map<Integer, Results>> results = load();
		Results single = Results.load(this.directory.resolve(Microbenchmarks.FILE));
		Results remote = Results.load(this.directory.resolve(RemoteMembers.FILE));
		Section section = new Section(PAGE).paragraph(introduction());
		new Goals(results, single, remote).write(this.explanations, section);
		TABLES.forEach((table) -> table.write(results, section));
		writeStarvation(results, section);
		section.heading(2, "Appendix").heading(3, "How it is measured").paragraph(METHOD);
		section.heading(3, "How to repeat it").paragraph(REPETITION.formatted(COMMAND));
		writeEngines(results, section);
		RemoteMembers.write(remote, section);
		Microbenchmarks.write(single, section);
		section.heading(3, "Profiles").paragraph(this.explanations.of("profiles"));
		section.save(output);
		Files.write(output.resolve(FIGURES), figures(results));
		System.out.println("The report is " + output.resolve(PAGE + ".md").toAbsolutePath().normalize());
	}

	private static String introduction() {
		return INTRODUCTION.formatted(Runtime.getRuntime().availableProcessors(), Runtime.version(),
				System.getProperty("os.name"));
	}

	private Map<String, Map<Integer, Results>> load() throws IOException {
		Map<String, Map<Integer, Results>> results = new LinkedHashMap<>();
		Engines.all().forEach((engine) -> results.put(engine.id(), new TreeMap<>()));
		try (Stream<Path> files = Files.list(this.directory)) {
			for (Path file : files.sorted().toList()) {
				Matcher name = NAME.matcher(file.getFileName().toString());
				if (name.matches() && results.containsKey(name.group(1))) {
					results.get(name.group(1))
						.computeIfAbsent(Integer.valueOf(name.group(2)), (nodes) -> new Results())
						.addAll(Results.load(file));
				}
			}
		}
		return results;
	}

	private static void writeEngines(Map<String, Map<Integer, Results>> results, Section section) {
		List<List<String>> rows = new ArrayList<>();
		Map<String, List<String>> commands = new TreeMap<>();
		for (Engine engine : Engines.all()) {
			Map<Integer, Results> measured = results.getOrDefault(engine.id(), Map.of());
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

	/** Returns the cluster sizes that each command measured. */
	private static Map<String, List<String>> sizes(Map<Integer, Results> measured) {
		Map<String, List<String>> sizes = new LinkedHashMap<>();
		measured.forEach((nodes, results) -> results.commands()
			.forEach((command) -> sizes.computeIfAbsent(command, (key) -> new ArrayList<>()).add(nodes.toString())));
		return sizes;
	}

	private static String remark(Engine engine, Map<Integer, Results> measured) {
		String obstacle = engine.obstacle();
		if (measured.isEmpty()) {
			return (obstacle != null) ? "not run: " + obstacle : "not run";
		}
		List<String> remarks = new ArrayList<>();
		measured.forEach((nodes, results) -> {
			Distribution idle = results.sample(nodes + " nodes", Measures.IDLE);
			if (!idle.isEmpty() && idle.median() < QuietMachine.ENOUGH) {
				remarks.add("the machine was busy before it ran " + nodes + " nodes (" + Math.round(idle.median() * 100)
						+ " % idle)");
			}
			results.failures().forEach((failure) -> remarks.add("ended with " + nodes + " nodes: " + failure));
		});
		return String.join("; ", remarks);
	}

	/** Returns all cluster results as TSV lines, one per metric. */
	private static List<String> figures(Map<String, Map<Integer, Results>> results) {
		List<String> lines = new ArrayList<>(
				List.of(String.join("\t", "engine", "N", "measure", "median", "smallest", "largest", "measurements")));
		results.forEach((id, sizes) -> sizes.forEach((nodes, measured) -> {
			String group = nodes + " nodes";
			measured.metrics(group).forEach((metric) -> {
				Distribution sample = measured.sample(group, metric);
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
		return Numbers.count((Math.abs(median) < 1) ? Math.rint(median * 1000) / 1000 : median);
	}

	/** Writes the table of results under a CPU limit, with one row per engine. */
	private static void writeStarvation(Map<String, Map<Integer, Results>> results, Section section) {
		Map<String, String> columns = new LinkedHashMap<>();
		STARVATION.forEach((share) -> columns.put(Measures.starved(share), "false positives at " + share + " %"));
		STARVATION.forEach((share) -> columns.put(Measures.killed(share) + Measures.LAST,
				"a death is known to all at " + share + " %, seconds"));
		String group = Measures.STARVED + " nodes";
		Map<String, Results> starved = new LinkedHashMap<>();
		results.forEach((id, sizes) -> {
			Results measured = sizes.getOrDefault(Measures.STARVED, new Results());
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
			List<String> row = new ArrayList<>(List.of(Engines.of(id).product()));
			columns.keySet().forEach((metric) -> row.add(cell(measured.sample(group, metric).median())));
			rows.add(row);
		});
		section.heading(2, "Under a CPU limit")
			.paragraph("All processes of a cluster of " + Measures.STARVED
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
	 */
	private record Table(String title, String label, String explanation, String metric) {

		void write(Map<String, Map<Integer, Results>> results, Section section) {
			Map<String, Map<Integer, Double>> medians = new LinkedHashMap<>();
			Set<Integer> columns = new TreeSet<>();
			results.forEach((id, sizes) -> sizes.forEach((nodes, measured) -> {
				Distribution sample = measured.sample(nodes + " nodes", this.metric);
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
				List<String> row = new ArrayList<>(List.of(Engines.of(id).product()));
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
			section.heading(2, this.title)
				.paragraph(this.explanation)
				.table(header, rows)
				.plot(this.title.toLowerCase(Locale.ROOT).replaceAll("[^a-z]+", "-"), plot);
		}

	}

}
