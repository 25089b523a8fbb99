package io.membership.benchmark;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.benchmark.engine.EngineVariant;

import static io.membership.benchmark.BenchmarkScenarios.FORMATION;
import static io.membership.benchmark.BenchmarkScenarios.KILL;
import static io.membership.benchmark.BenchmarkScenarios.LAST;
import static io.membership.benchmark.BenchmarkScenarios.STOP;

/**
 * The README's table, which sets {@code membership} beside the best other product in each
 * row, whether it wins or loses. In all rows, less is better. Only {@code membership} is
 * encrypted, and a row that it loses gives the reason.
 */
final class HeadlineTable {

	private static final List<String> COLUMNS = List.of("membership", "best other product", "why slower");

	private static final String ENCRYPTED = EngineVariant.ENCRYPTED.idOf(BenchmarkedEngines.SUBJECT);

	private final SavedResults results;

	HeadlineTable(SavedResults results) {
		this.results = results;
	}

	String markdown() {
		return ReportFormat.header("measure", COLUMNS)
				+ row("20 nodes detect a killed process, if its host keeps running",
						medians(ENCRYPTED, ComparedProduct::id, KILL + LAST), "")
				+ row("20 nodes detect a frozen process, with timeouts of about 3 s",
						medians(ENCRYPTED, ComparedProduct::tunedId, STOP + LAST), "a probe must fail first")
				+ row("20 nodes start cold and form a cluster, unencrypted",
						medians(BenchmarkedEngines.SUBJECT, ComparedProduct::id, FORMATION), "a cold JVM against Go")
				+ row("a key has no owner when a fourth instance joins", handover(HandoverBenchmark.JOIN), "")
				+ row("a key has no owner after its owner is killed", handover(HandoverBenchmark.KILL), "");
	}

	private List<Entry> medians(String subject, Function<ComparedProduct, String> other, String metric) {
		return ComparedProduct.ALL.stream().map((product) -> {
			String engine = isSubject(product.name()) ? subject : other.apply(product);
			return new Entry(product.name(), this.results.sample(engine, metric).median());
		}).toList();
	}

	private List<Entry> handover(String change) {
		ExperimentResults handover = this.results.handover();
		return handover.groups()
			.stream()
			.map((product) -> new Entry(product, handover.sample(product, change).median()))
			.toList();
	}

	private static String row(String measure, List<Entry> entries, String reasonIfSlower) {
		Optional<Entry> subject = best(entries, (entry) -> isSubject(entry.product()));
		Optional<Entry> other = best(entries, (entry) -> !isSubject(entry.product()));
		boolean isSlower = subject.isPresent() && other.isPresent() && subject.get().value() > other.get().value();
		String ours = subject.map((entry) -> seconds(entry.value())).orElse(ReportFormat.ABSENT);
		String theirs = other.map((entry) -> seconds(entry.value()) + " (" + entry.product() + ")")
			.orElse(ReportFormat.ABSENT);
		return ReportFormat.row(measure, List.of(ours, theirs, isSlower ? reasonIfSlower : ""));
	}

	private static boolean isSubject(String product) {
		return product.startsWith(BenchmarkedEngines.SUBJECT);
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
