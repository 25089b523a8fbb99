package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.membership.process.CommandLineSettings;
import io.membership.test.report.ExperimentResults;
import io.membership.test.report.MarkdownPageBuilder;
import io.membership.test.report.ReportNumberFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * Runs the JMH benchmarks and prints each result next to its floor, which is the
 * unavoidable work, such as copying the bytes or running the JDK's cipher. Run it
 * manually: <pre>
 *  mvn -B -ntp verify -Pbenchmarks -pl membership-core,membership-test,:membership-benchmarks \
 *      -Dsurefire.failIfNoSpecifiedTests=false -Dtest=Microbenchmarks -Dmembership.micro="forks=2"
 * </pre>
 * <p>
 * Optional settings: {@code include=.*} (a regular expression for benchmark names),
 * {@code forks=2}, {@code warmups=5}, {@code iterations=5}, and {@code seconds=1} per
 * warm-up or iteration.
 */
public final class Microbenchmarks {

	static final String FILE = "micro.tsv";

	static final Path RESULTS = Path.of("target", "benchmarks", FILE);

	static final String NANOS = "ns";

	static final String ALLOCATED = "bytes allocated";

	private static final String FLOOR = "floorOf";

	@Test
	@EnabledIfSystemProperty(named = "membership.micro", matches = ".*")
	void measure() throws RunnerException, IOException {
		CommandLineSettings settings = new CommandLineSettings(
				Map.of("include", ".*", "forks", "2", "warmups", "5", "iterations", "5", "seconds", "1"))
			.read(System.getProperty("membership.micro").split(" ", -1));
		ExperimentResults results = run(settings);
		results.save(RESULTS);
		MarkdownPageBuilder section = new MarkdownPageBuilder("");
		write(results, section);
		System.out.println(section);
	}

	private static ExperimentResults run(CommandLineSettings settings) throws RunnerException {
		TimeValue time = TimeValue.seconds(settings.number("seconds"));
		ChainedOptionsBuilder options = new OptionsBuilder().include(settings.text("include"))
			.forks(settings.number("forks"))
			.warmupIterations(settings.number("warmups"))
			.warmupTime(time)
			.measurementIterations(settings.number("iterations"))
			.measurementTime(time)
			.jvmArgs("-Xmx1g")
			.addProfiler(GCProfiler.class);
		ExperimentResults results = new ExperimentResults();
		for (RunResult run : new Runner(options.build()).run()) {
			String name = nameOf(run);
			results.add(name, NANOS, run.getPrimaryResult().getScore());
			run.getSecondaryResults().forEach((key, result) -> {
				if (key.contains("gc.alloc.rate.norm")) {
					results.add(name, ALLOCATED, result.getScore());
				}
			});
		}
		return results;
	}

	/** Returns the benchmark's method name and parameter values. */
	private static String nameOf(RunResult run) {
		String benchmark = run.getParams().getBenchmark();
		Collection<String> keys = run.getParams().getParamsKeys();
		String method = benchmark.substring(benchmark.lastIndexOf('.') + 1);
		return keys.isEmpty() ? method
				: keys.stream()
					.map((key) -> run.getParams().getParam(key))
					.collect(Collectors.joining(",", method + " ", ""));
	}

	/** Writes the table, unless there are no results. */
	static void write(ExperimentResults results, MarkdownPageBuilder section) {
		Map<String, String> names = new LinkedHashMap<>();
		List<String> groups = results.groups();
		groups.stream().filter((name) -> !name.startsWith(FLOOR)).forEach((name) -> names.put(name, floorOf(name)));
		List<List<String>> rows = new ArrayList<>();
		new TreeMap<>(names).forEach((name, floor) -> rows.add(List.of(displayName(name), number(results, name, NANOS),
				number(results, floor, NANOS), number(results, name, ALLOCATED), number(results, floor, ALLOCATED))));
		if (!rows.isEmpty()) {
			section.heading(3, "Single operations")
				.paragraph(
						"JMH measured each operation together with a baseline (*floor*), which is a plain copy of the bytes or the JDK's cipher alone. A number in an operation's name is the number of known members.")
				.file("operations", List.of("operation", "ns", "floor, ns", "bytes allocated", "floor, bytes"), rows);
		}
	}

	private static String floorOf(String name) {
		return FLOOR + name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
	}

	private static String number(ExperimentResults results, String name, String metric) {
		return ReportNumberFormat.fixed(results.sample(name, metric).median(), 0);
	}

	/** Converts a camel-case name to lowercase words. */
	private static String displayName(String name) {
		String[] parts = name.split(" ", 2);
		String text = parts[0].replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
		return (parts.length > 1) ? text + ", " + parts[1] : text;
	}

}
