package io.membership.test.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The measurements of an experiment, by metric and by group of experimental conditions,
 * together with failures and running time. Results can be saved to a file, so that
 * experiments can run separately.
 */
public final class Results {

	private static final String TIME = "#time";

	private static final String FAILURE = "#failure";

	private static final String COMMAND = "#command";

	private final List<Row> rows = new ArrayList<>();

	private final Map<String, List<Double>> byKind = new LinkedHashMap<>();

	private final List<String> failures = new ArrayList<>();

	private final Set<String> commands = new LinkedHashSet<>();

	private double wallSeconds;

	private double processorSeconds;

	public void add(String group, String metric, double value) {
		Row row = new Row(group, metric, value);
		this.rows.add(row);
		this.byKind.computeIfAbsent(row.kind(), (kind) -> new ArrayList<>()).add(value);
	}

	public void addFailure(String what) {
		this.failures.add(what.replaceAll("\\s+", " ").strip());
	}

	/** Records a command that reproduces these results. */
	public void addCommand(String command) {
		this.commands.add(command);
	}

	public void addTime(double wall, double processor) {
		this.wallSeconds += wall;
		this.processorSeconds += processor;
	}

	/** Returns all values of a metric in one group, which may be none. */
	public Distribution sample(String group, String metric) {
		return Distribution.of(this.byKind.getOrDefault(new Row(group, metric, 0).kind(), List.of()));
	}

	/** Returns all values of a metric in several groups. */
	public Distribution sample(List<String> groups, String metric) {
		return Distribution.of(groups.stream()
			.flatMap((group) -> this.byKind.getOrDefault(new Row(group, metric, 0).kind(), List.of()).stream())
			.toList());
	}

	/** Returns the metric names of a group in insertion order. */
	public List<String> metrics(String group) {
		return this.rows.stream().filter((row) -> row.group.equals(group)).map(Row::metric).distinct().toList();
	}

	/** Returns the group names in insertion order. */
	public List<String> groups() {
		return this.rows.stream().map(Row::group).distinct().toList();
	}

	public boolean isEmpty() {
		return this.rows.isEmpty();
	}

	/** Returns the messages of the failed runs. */
	public List<String> failures() {
		return this.failures;
	}

	/** Returns the commands that reproduce these results. */
	public Set<String> commands() {
		return this.commands;
	}

	/** Returns the sum of the wall-clock times of all jobs. */
	public double wallSeconds() {
		return this.wallSeconds;
	}

	public double processorSeconds() {
		return this.processorSeconds;
	}

	public void addAll(Results others) {
		others.rows.forEach((row) -> add(row.group, row.metric, row.value));
		this.failures.addAll(others.failures);
		this.commands.addAll(others.commands);
		addTime(others.wallSeconds, others.processorSeconds);
	}

	public void save(Path file) throws IOException {
		Files.createDirectories(file.toAbsolutePath().getParent());
		Stream<String> time = Stream.of(TIME + "\t" + this.wallSeconds + "\t" + this.processorSeconds);
		Stream<String> made = this.commands.stream().map((command) -> COMMAND + "\t" + command);
		Stream<String> failed = this.failures.stream().map((failure) -> FAILURE + "\t" + failure);
		Stream<String> figures = this.rows.stream().map((row) -> row.group + "\t" + row.metric + "\t" + row.value);
		Files.write(file, Stream.of(time, made, failed, figures).flatMap((lines) -> lines).toList());
	}

	public static Results load(Path file) throws IOException {
		Results results = new Results();
		if (Files.exists(file)) {
			for (String line : Files.readAllLines(file)) {
				String[] fields = line.split("\t", 3);
				switch (fields[0]) {
					case TIME -> results.addTime(Double.parseDouble(fields[1]), Double.parseDouble(fields[2]));
					case COMMAND -> results.addCommand(fields[1]);
					case FAILURE -> results.addFailure(fields[1]);
					default -> results.add(fields[0], fields[1], Double.parseDouble(fields[2]));
				}
			}
		}
		return results;
	}

	private record Row(String group, String metric, double value) {

		String kind() {
			return this.group + "\t" + this.metric;
		}

	}

}
