package io.membership.measure;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Detects resource leaks. A metric leaks if its upward trend is statistically significant
 * and would add more than a given fraction in one day.
 */
final class Growth {

	private static final int HOURS = 24;

	private final Collection<Readings> processes;

	private final double share;

	/**
	 * Creates a detector.
	 * @param processes the time series of each process
	 * @param share the fraction by which a metric may grow per day
	 */
	Growth(Collection<Readings> processes, double share) {
		this.processes = processes;
		this.share = share;
	}

	/** Returns the checked metrics that leak in any process. */
	List<Figure> found() {
		return Arrays.stream(Figure.values())
			.filter(Figure::isJudged)
			.filter((figure) -> this.processes.stream().anyMatch((process) -> grows(process, figure.key())))
			.toList();
	}

	private boolean grows(Readings process, String name) {
		Trend trend = process.trend(name);
		return trend.isUp() && trend.slope() * HOURS > this.share * process.median(name);
	}

	/** Returns the names with the given prefix whose values leak in any process. */
	List<String> foundBelow(String prefix) {
		return this.processes.stream()
			.flatMap((process) -> process.names()
				.stream()
				.filter((name) -> name.startsWith(prefix) && grows(process, name)))
			.distinct()
			.sorted()
			.toList();
	}

	/** Returns a table with one row per metric. */
	@Override
	public String toString() {
		StringBuilder table = new StringBuilder(
				"| | at the beginning | at the end | change in an hour | with 99.9 % certainty | grows |\n");
		table.append("|---|---|---|---|---|---|\n");
		Stream.of(Figure.values()).map(this::row).forEach(table::append);
		return table.toString();
	}

	/** Formats the range across all processes and the steepest trend. */
	private String row(Figure figure) {
		String name = figure.key();
		Trend worst = this.processes.stream()
			.map((process) -> process.trend(name))
			.max(Comparator.comparingDouble(Trend::slope))
			.orElseThrow();
		return "| "
				+ String.join(" | ", figure.title(), range(figure, (process) -> process.begin(name)),
						range(figure, (process) -> process.end(name)), figure.formatChange(worst.slope()),
						figure.formatChange(worst.low()) + " to " + figure.formatChange(worst.high()), verdict(figure))
				+ " |\n";
	}

	private String verdict(Figure figure) {
		if (!figure.isJudged()) {
			return "not judged";
		}
		return found().contains(figure) ? "**yes**" : "no";
	}

	private String range(Figure figure, ToDoubleFunction<Readings> value) {
		DoubleSummaryStatistics all = this.processes.stream().mapToDouble(value).summaryStatistics();
		String least = figure.format(all.getMin());
		String most = figure.format(all.getMax());
		return least.equals(most) ? least : least + " to " + most;
	}

}
