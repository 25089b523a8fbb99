package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.benchmark.engine.ReleasedEngine;
import io.membership.test.report.ExperimentResults;

/**
 * The cluster results in a directory, with the build that each figure came from.
 */
final class SavedResults {

	private static final Pattern NAME = Pattern.compile("(?:cluster|beside)-(.*)-(\\d+)(?:\\.[a-z]+)?\\.tsv");

	private static final Pattern BUILD = Pattern.compile("\\bbuild=(\\S+)");

	private final Map<String, Map<Integer, ExperimentResults>> byEngine = new LinkedHashMap<>();

	private final Map<Figure, String> builds = new HashMap<>();

	private final Set<String> machines = new TreeSet<>();

	SavedResults(Path directory) throws IOException {
		BenchmarkedEngines.all().forEach((engine) -> this.byEngine.put(engine.id(), new TreeMap<>()));
		try (Stream<Path> files = Files.list(directory)) {
			for (Path file : files.sorted().toList()) {
				Matcher name = NAME.matcher(file.getFileName().toString());
				if (name.matches() && this.byEngine.containsKey(name.group(1))) {
					add(name.group(1), Integer.parseInt(name.group(2)), ExperimentResults.load(file));
				}
			}
		}
	}

	private void add(String engine, int nodes, ExperimentResults results) {
		this.byEngine.get(engine).computeIfAbsent(nodes, (size) -> new ExperimentResults()).addAll(results);
		this.machines.addAll(machinesOf(results));
		String build = buildOf(results);
		results.metrics(nodes + " nodes")
			.forEach((metric) -> this.builds.put(new Figure(engine, nodes, metric), build));
	}

	/** Returns the name of the result file of one part. */
	static String file(String engine, int nodes, BenchmarkPart part) {
		return "cluster-" + engine + "-" + nodes + "." + part.id() + ".tsv";
	}

	/** Returns the build that the command line of one result file names. */
	static String buildOf(ExperimentResults results) {
		return results.commands()
			.stream()
			.flatMap((command) -> BUILD.matcher(command).results())
			.map((found) -> found.group(1))
			.findFirst()
			.orElse("unknown");
	}

	/**
	 * Returns the machines of one result file. Figures without a recorded machine must
	 * not be attributed to the machine of the other files.
	 */
	static Set<String> machinesOf(ExperimentResults results) {
		return (results.machines().isEmpty() && !results.isEmpty()) ? Set.of("an unknown machine") : results.machines();
	}

	/** Returns the results by engine and cluster size. */
	Map<String, Map<Integer, ExperimentResults>> byEngine() {
		return this.byEngine;
	}

	/** Returns the descriptions of the machines on which the results were measured. */
	Set<String> machines() {
		return this.machines;
	}

	/** Returns this project's commit for a figure, or the version of another product. */
	String build(String engine, int nodes, String metric) {
		if (engine.equals(BenchmarkedEngines.RELEASE)) {
			return ReleasedEngine.BUILD;
		}
		return (engine.startsWith(BenchmarkedEngines.SUBJECT) || engine.equals(BenchmarkedEngines.ECHO))
				? this.builds.getOrDefault(new Figure(engine, nodes, metric), "unknown")
				: BenchmarkedEngines.of(engine).title();
	}

	/**
	 * Returns a sentence that names the builds of the current engine's figures for a
	 * metric, or an empty string if there are no such figures.
	 */
	String describeBuilds(String metric) {
		Map<String, List<String>> sizes = new LinkedHashMap<>();
		for (int nodes : this.byEngine.get(BenchmarkedEngines.SUBJECT).keySet()) {
			String build = this.builds.get(new Figure(BenchmarkedEngines.SUBJECT, nodes, metric));
			if (build != null) {
				sizes.computeIfAbsent(build, (key) -> new ArrayList<>()).add(String.valueOf(nodes));
			}
		}
		return sizes.isEmpty() ? ""
				: sizes.entrySet()
					.stream()
					.map((build) -> "build `" + build.getKey() + "`"
							+ ((sizes.size() > 1) ? " (N = " + String.join(", ", build.getValue()) + ")" : ""))
					.collect(Collectors.joining(" and ", "The row *membership* is from ", "."));
	}

	private record Figure(String engine, int nodes, String metric) {

	}

}
