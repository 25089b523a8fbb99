package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.benchmark.KeyComparison.Effort;
import io.membership.benchmark.KeyLoad.Layout;
import io.membership.benchmark.engine.BenchmarkedJvmLibrary;
import io.membership.process.CommandLineSettings;

/**
 * Measures one {@link KeyTable}. Run it manually with
 * {@code STAGES="build saves blocking memory sizes page" tests/benchmarks/measure}. These
 * are its settings: <pre>
 *  table=NAME         saves, blocking, memory or sizes
 *  results=DIRECTORY  gets the table's file
 *  commit=ID          is saved with the results
 *  columns=1,3        measures only these columns
 *  products=A,B       replaces the rows with these {@link CounterProduct} names
 *  warm-up=80         the most seconds that each product warms up with its first load
 *  turns=5            the number of recorded rounds
 *  smoke=on           only proves that the calls work, with two members and few keys
 * </pre>
 */
public final class KeyCallBenchmark {

	private static final Duration ROUND = Duration.ofSeconds(1);

	private final CommandLineSettings settings;

	private final KeyTable table;

	private KeyCallBenchmark(String[] arguments) {
		this.settings = new CommandLineSettings(Map.of("table", "memory", "results", "target/benchmarks", "commit", "",
				"columns", "", "products", "", "warm-up", "80", "turns", "5", "smoke", "off"))
			.read(arguments);
		this.table = KeyTable.valueOf(this.settings.text("table").toUpperCase(Locale.ROOT));
	}

	/**
	 * Runs the benchmark.
	 * @param arguments the settings
	 */
	public static void main(String... arguments) throws IOException, InterruptedException {
		new KeyCallBenchmark(arguments).run(arguments);
	}

	private void run(String[] arguments) throws IOException, InterruptedException {
		ExperimentResults results = new ExperimentResults();
		results.setEngine(BenchmarkedJvmLibrary.MEMBERSHIP.title() + " and " + BenchmarkedJvmLibrary.HAZELCAST.title(),
				"calls by key");
		Stream.of(arguments).filter((argument) -> !argument.startsWith("results=")).forEach(results::addCommand);
		results.addMachine(ProcFiles.machine());
		KeyComparison comparison = new KeyComparison(this.table, effort(), results);
		Map<Layout, List<KeyLoad>> byLayout = loads().map((load) -> this.settings.isOn("smoke") ? load.shrunk() : load)
			.collect(Collectors.groupingBy(KeyLoad::layout, LinkedHashMap::new, Collectors.toList()));
		for (Map.Entry<Layout, List<KeyLoad>> loads : byLayout.entrySet()) {
			comparison.measure(products(loads.getKey()), loads.getValue());
		}
		results.save(Path.of(this.settings.text("results"), this.table.fileName()));
		System.out.print(new KeyTables(results).calls(this.table));
	}

	private Effort effort() {
		if (this.settings.isOn("smoke")) {
			return Effort.SMOKE;
		}
		return new Effort(Duration.ofSeconds(this.settings.number("warm-up")), this.settings.number("turns"), ROUND,
				List.of());
	}

	private Stream<KeyLoad> loads() {
		List<KeyLoad> all = this.table.loads();
		return isDefault("columns") ? all.stream()
				: values("columns").map((column) -> all.get(Integer.parseInt(column) - 1));
	}

	private List<CounterProduct> products(Layout layout) {
		return isDefault("products") ? this.table.products(layout)
				: values("products").map((id) -> CounterProduct.valueOf(id.toUpperCase(Locale.ROOT))).toList();
	}

	private boolean isDefault(String setting) {
		return this.settings.text(setting).isEmpty();
	}

	private Stream<String> values(String setting) {
		return this.settings.list(setting).stream();
	}

}
