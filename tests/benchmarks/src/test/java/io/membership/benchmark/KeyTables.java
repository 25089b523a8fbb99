package io.membership.benchmark;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.membership.benchmark.ReportFormat.emphasizeSubject;
import static io.membership.benchmark.ReportFormat.header;
import static io.membership.benchmark.ReportFormat.medianWithRange;
import static io.membership.benchmark.ReportFormat.row;

/** Formats the results of calls by key, or of moves of keys, as Markdown tables. */
final class KeyTables {

	private final ExperimentResults results;

	KeyTables(ExperimentResults results) {
		this.results = results;
	}

	String calls(KeyTable table) {
		Stream<String> products = table.products().stream().map(CounterProduct::title);
		Stream<String> ratios = table.products()
			.stream()
			.filter((product) -> !product.isOurs())
			.map(KeyComparison::ratioTo);
		return header("product", table.loads().stream().map(KeyLoad::title).toList())
				+ rows(Stream.concat(products, ratios),
						table.loads().stream().map((load) -> table.figure(load).metric(load)).toList());
	}

	String moves() {
		List<String> columns = KeyMoveBenchmark.KEY_COUNTS.stream().map(KeyLoad::label).toList();
		return header("milliseconds", columns)
				+ rows(Stream.of(KeyMoveBenchmark.HANDOVER, KeyMoveBenchmark.RELOAD), columns);
	}

	private String rows(Stream<String> groups, List<String> metrics) {
		return groups
			.map((group) -> row(emphasizeSubject(group),
					metrics.stream().map((metric) -> medianWithRange(this.results.sample(group, metric))).toList()))
			.collect(Collectors.joining());
	}

}
