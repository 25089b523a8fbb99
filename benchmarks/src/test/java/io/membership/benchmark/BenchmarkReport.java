package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.benchmark.engine.EngineVariant;

import static io.membership.benchmark.BenchmarkScenarios.BYTES;
import static io.membership.benchmark.BenchmarkScenarios.CPU;
import static io.membership.benchmark.BenchmarkScenarios.FORMATION;
import static io.membership.benchmark.BenchmarkScenarios.KILL;
import static io.membership.benchmark.BenchmarkScenarios.LAST;
import static io.membership.benchmark.BenchmarkScenarios.LEAVE;
import static io.membership.benchmark.BenchmarkScenarios.LONG_PAUSE_DEATHS;
import static io.membership.benchmark.BenchmarkScenarios.LOST;
import static io.membership.benchmark.BenchmarkScenarios.MEMORY;
import static io.membership.benchmark.BenchmarkScenarios.PAYLOAD;
import static io.membership.benchmark.BenchmarkScenarios.SHORT_PAUSE_DEATHS;
import static io.membership.benchmark.BenchmarkScenarios.STOP;
import static io.membership.benchmark.BenchmarkScenarios.SUSPECTED;
import static io.membership.benchmark.engine.EngineVariant.ENCRYPTED;
import static io.membership.benchmark.engine.EngineVariant.TUNED;

/**
 * Fills the tables of the benchmark page from the saved results for 20 nodes. A table
 * stands between the comments {@code begin: NAME} and {@code end}.
 */
final class BenchmarkReport {

	static final int NODES = 20;

	/** A value from fewer runs is marked with their number. */
	private static final int MIN_RUNS = 5;

	private static final String ABSENT = "–";

	private static final Pattern TABLE = Pattern.compile("(?s)(<!-- begin: (\\S+) -->\n).*?(<!-- end -->)");

	private static final List<Product> PRODUCTS = List.of(new Product("membership", "**membership**"),
			new Product("memberlist", "memberlist"), new Product("serf", "Serf"), new Product("tarantool", "Tarantool"),
			new Product("scalecube", "ScaleCube"), new Product("jgroups", "JGroups"),
			new Product("hazelcast", "Hazelcast"), new Product("pekko", "Apache Pekko"));

	/** These report resident memory, which is not comparable with a heap. */
	private static final Set<String> WITHOUT_HEAP = Set.of("serf", "tarantool");

	/** The defaults of these products already have a timeout of three seconds. */
	private static final Set<String> TUNED_BY_DEFAULT = Set.of("membership", "tarantool", "pekko");

	private final Map<String, ExperimentResults> byEngine = new HashMap<>();

	BenchmarkReport(Path directory) throws IOException {
		for (Product product : PRODUCTS) {
			for (EngineVariant variant : EngineVariant.values()) {
				load(directory, variant.idOf(product.id()));
			}
			for (Duration timeout : BenchmarkedEngines.timeoutsOf(product.id())) {
				load(directory, BenchmarkedEngines.idWithTimeout(product.id(), timeout));
			}
		}
	}

	private void load(Path directory, String engine) throws IOException {
		ExperimentResults all = new ExperimentResults();
		for (BenchmarkPart part : BenchmarkPart.values()) {
			Path file = directory.resolve(fileName(engine, NODES, part));
			if (Files.exists(file)) {
				all.addAll(ExperimentResults.load(file));
			}
		}
		this.byEngine.put(engine, all);
	}

	static String fileName(String engine, int nodes, BenchmarkPart part) {
		return engine + "-" + nodes + "." + part.id() + ".tsv";
	}

	String fillTables(String page) {
		return TABLE.matcher(page)
			.replaceAll((found) -> Matcher
				.quoteReplacement(found.group(1) + "\n" + table(found.group(2)) + "\n" + found.group(3)));
	}

	private String table(String name) {
		return switch (name) {
			case "failures" -> table(List.of("killed", "frozen"), (id) -> List.of(time(id, KILL), time(id, STOP)));
			case "same-timeout" -> table(List.of("frozen", "dead after a pause of 2 s", "dead after a pause of 5 s"),
					(id) -> List.of(time(tuned(id), STOP), runsWithDeaths(tuned(id), SHORT_PAUSE_DEATHS),
							runsWithDeaths(tuned(id), LONG_PAUSE_DEATHS)));
			case "changes" -> table(
					List.of("formation from the first start", "formation from the last start", "graceful leave",
							"metadata change"),
					(id) -> List.of(value(id, FORMATION), value(id, BenchmarkScenarios.ALL_FROM_LAST), time(id, LEAVE),
							time(id, PAYLOAD)));
			case "traffic" -> table(List.of("without encryption", "encrypted"),
					(id) -> List.of(value(id, BYTES), value(ENCRYPTED.idOf(id), BYTES)));
			case "resources" -> table(List.of("CPU time, ms per second", "CPU time, encrypted", "heap, kB"),
					(id) -> List.of(value(id, CPU), value(ENCRYPTED.idOf(id), CPU),
							WITHOUT_HEAP.contains(id) ? ABSENT : value(id, MEMORY)));
			case "same-pause" -> samePauseTable();
			case "encrypted" -> encryptedTable();
			case "versions" -> table(List.of("version", "setup", "encrypted", "same timeout"),
					(id) -> List.of(results(id).title(), setup(id), setup(ENCRYPTED.idOf(id)),
							TUNED_BY_DEFAULT.contains(id) ? "the default" : setup(TUNED.idOf(id))));
			case "machine" -> this.byEngine.values()
				.stream()
				.flatMap((results) -> results.machines().stream())
				.distinct()
				.sorted()
				.collect(Collectors.joining(" and ", "All nodes shared ", ".\n"));
			default -> throw new IllegalArgumentException("Unknown table '" + name + "'");
		};
	}

	private String samePauseTable() {
		StringBuilder table = new StringBuilder(
				"| product | timeout, s | dead after a pause of 2 s | frozen |\n|---|---|---|---|\n");
		for (Product product : PRODUCTS) {
			for (Duration timeout : BenchmarkedEngines.timeoutsOf(product.id())) {
				String id = BenchmarkedEngines.idWithTimeout(product.id(), timeout);
				table.append(row(product.name(), List.of(number(timeout.toMillis() / 1000.0),
						runsWithDeaths(id, SHORT_PAUSE_DEATHS), time(id, STOP))));
			}
		}
		return table.toString();
	}

	private String encryptedTable() {
		String id = ENCRYPTED.idOf(BenchmarkedEngines.SUBJECT);
		return "| failure | suspect or dead everywhere | dead everywhere |\n|---|---|---|\n"
				+ row("process killed", List.of(ABSENT, time(id, KILL)))
				+ row("process frozen", List.of(time(id, STOP + SUSPECTED), time(id, STOP)))
				+ row("host lost", List.of(time(id, LOST + SUSPECTED), time(id, LOST)));
	}

	private static String table(List<String> columns, Function<String, List<String>> cells) {
		return row("product", columns) + "|---".repeat(columns.size() + 1) + "|\n"
				+ PRODUCTS.stream()
					.map((product) -> row(product.name(), cells.apply(product.id())))
					.collect(Collectors.joining());
	}

	private static String row(String first, List<String> cells) {
		return "| " + first + " | " + String.join(" | ", cells) + " |\n";
	}

	private static String tuned(String id) {
		return TUNED_BY_DEFAULT.contains(id) ? id : TUNED.idOf(id);
	}

	private String setup(String engine) {
		return results(engine).setup().isEmpty() ? ABSENT : results(engine).setup();
	}

	private String time(String engine, String metric) {
		return value(engine, metric + LAST);
	}

	private String value(String engine, String metric) {
		SampleDistribution runs = sample(engine, metric);
		if (runs.isEmpty()) {
			return results(engine).failures().isEmpty() ? ABSENT : "failed";
		}
		return number(runs.median()) + " (" + number(runs.min()) + " to " + number(runs.max())
				+ ((runs.size() < MIN_RUNS) ? ", runs: " + runs.size() : "") + ")";
	}

	private String runsWithDeaths(String engine, String metric) {
		SampleDistribution runs = sample(engine, metric);
		return runs.isEmpty() ? ABSENT : DoubleStream.of(runs.values()).filter((deaths) -> deaths > 0).count() + " of "
				+ runs.size() + " runs";
	}

	private SampleDistribution sample(String engine, String metric) {
		return results(engine).sample(NODES + " nodes", metric);
	}

	private ExperimentResults results(String engine) {
		return Objects.requireNonNull(this.byEngine.get(engine));
	}

	private static String number(double value) {
		if (Double.isInfinite(value)) {
			return "never";
		}
		return String.format(Locale.ROOT, (value < 10) ? "%.2f" : ((value < 100) ? "%.1f" : "%,.0f"), value);
	}

	private record Product(String id, String name) {
	}

}
