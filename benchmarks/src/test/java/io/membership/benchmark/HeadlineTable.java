package io.membership.benchmark;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.benchmark.engine.BenchmarkedEngines;

import static io.membership.benchmark.BenchmarkScenarios.BYTES;
import static io.membership.benchmark.BenchmarkScenarios.FORMATION;
import static io.membership.benchmark.BenchmarkScenarios.KILL;
import static io.membership.benchmark.BenchmarkScenarios.LAST;
import static io.membership.benchmark.BenchmarkScenarios.SHORT_PAUSE_DEATHS;
import static io.membership.benchmark.BenchmarkScenarios.STOP;

/**
 * The README's tables, which set {@code membership} beside the best other product in each
 * row, whether it wins or loses. In all rows, less is better.
 */
final class HeadlineTable {

	private static final List<String> COLUMNS = List.of("membership", "best other product");

	private final SavedResults results;

	HeadlineTable(SavedResults results) {
		this.results = results;
	}

	String clusters() {
		return ReportFormat.header("measure", COLUMNS)
				+ row("all detect a killed process, if its host keeps running",
						medians(ComparedProduct::id, KILL + LAST), HeadlineTable::seconds)
				+ row("all detect a frozen process, with a timeout of about 3 s in each product",
						medians(ComparedProduct::tunedId, STOP + LAST), HeadlineTable::seconds)
				+ row("the same, with the shortest timeout that survives a pause of 2 s (20 runs)",
						ComparedProduct.ALL.stream().flatMap(this::withShortestSafeTimeout).toList(),
						HeadlineTable::seconds)
				+ row("20 nodes form a cluster", medians(ComparedProduct::id, FORMATION), HeadlineTable::seconds)
				+ row("idle traffic of each node, encrypted", medians(ComparedProduct::encryptedId, BYTES),
						(value) -> ReportFormat.number(value) + " bytes per second");
	}

	String evictions() {
		return ReportFormat.header("evictions", COLUMNS) + EvictionFigure.ALL.stream()
			.map((figure) -> row(figure.metric(), millis(figure), (value) -> figure.format(value) + " ms"))
			.collect(Collectors.joining());
	}

	private List<Entry> medians(Function<ComparedProduct, String> engine, String metric) {
		return ComparedProduct.ALL.stream()
			.map((product) -> new Entry(product.name(), this.results.sample(engine.apply(product), metric).median()))
			.toList();
	}

	private Stream<Entry> withShortestSafeTimeout(ComparedProduct product) {
		return BenchmarkedEngines.timeoutsOf(product.id())
			.stream()
			.sorted()
			.map((timeout) -> BenchmarkedEngines.idWithTimeout(product.id(), timeout))
			.filter((engine) -> this.results.sample(engine, SHORT_PAUSE_DEATHS).max() == 0)
			.limit(1)
			.map((engine) -> new Entry(product.name(), this.results.sample(engine, STOP + LAST).median()));
	}

	private List<Entry> millis(EvictionFigure figure) {
		return this.results.evictionProducts()
			.stream()
			.map((product) -> new Entry(product, this.results.evictionMillis(product, figure)))
			.toList();
	}

	private static String row(String measure, List<Entry> entries, DoubleFunction<String> format) {
		String subject = best(entries, (entry) -> entry.product().equals(BenchmarkedEngines.SUBJECT))
			.map((entry) -> format.apply(entry.value()))
			.orElse(ReportFormat.ABSENT);
		// The prefix also excludes "membership, encrypted"
		String other = best(entries, (entry) -> !entry.product().startsWith(BenchmarkedEngines.SUBJECT))
			.map((entry) -> format.apply(entry.value()) + " (" + entry.product() + ")")
			.orElse(ReportFormat.ABSENT);
		return ReportFormat.row(measure, List.of(subject, other));
	}

	private static Optional<Entry> best(List<Entry> entries, Predicate<Entry> filter) {
		return entries.stream()
			.filter(filter)
			.filter((entry) -> !Double.isNaN(entry.value()))
			.min(Comparator.comparingDouble(Entry::value));
	}

	private static String seconds(double value) {
		return ReportFormat.number(value) + " s";
	}

	private record Entry(String product, double value) {
	}

}
