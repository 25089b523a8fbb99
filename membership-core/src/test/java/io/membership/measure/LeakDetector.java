package io.membership.measure;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Detects resource leaks in recorded metrics. A metric indicates a leak if two conditions
 * hold. The metric's upward trend is statistically significant. The growth per day also
 * exceeds a given fraction of the metric's median.
 */
final class LeakDetector {

	private static final int HOURS = 24;

	private final Collection<MetricTimeSeries> processes;

	private final double maxDailyGrowth;

	/**
	 * Creates a detector.
	 * @param processes the time series of each process
	 * @param maxDailyGrowth the fraction by which a metric may grow per day
	 */
	LeakDetector(Collection<MetricTimeSeries> processes, double maxDailyGrowth) {
		this.processes = processes;
		this.maxDailyGrowth = maxDailyGrowth;
	}

	/** Returns the checked metrics that leak in any process. */
	List<ResourceMetric> leaks() {
		return Arrays.stream(ResourceMetric.values())
			.filter(ResourceMetric::isLeakChecked)
			.filter((figure) -> this.processes.stream().anyMatch((process) -> grows(process, figure.key())))
			.toList();
	}

	private boolean grows(MetricTimeSeries process, String name) {
		MetricTrend trend = process.trend(name);
		return trend.isUp() && trend.slope() * HOURS > this.maxDailyGrowth * process.median(name);
	}

	/**
	 * Returns the names of the metrics that have the given prefix and leak in any
	 * process.
	 */
	List<String> leaksWithPrefix(String prefix) {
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
		Stream.of(ResourceMetric.values()).map(this::row).forEach(table::append);
		return table.toString();
	}

	/**
	 * Formats the table row of a metric. The row shows the lowest and highest values
	 * among the processes, and the trend of the process in which the metric grows
	 * fastest.
	 */
	private String row(ResourceMetric figure) {
		String name = figure.key();
		MetricTrend worst = this.processes.stream()
			.map((process) -> process.trend(name))
			.max(Comparator.comparingDouble(MetricTrend::slope))
			.orElseThrow();
		return "| "
				+ String.join(" | ", figure.title(), range(figure, (process) -> process.initialValue(name)),
						range(figure, (process) -> process.finalValue(name)), figure.formatChange(worst.slope()),
						figure.formatChange(worst.low()) + " to " + figure.formatChange(worst.high()), verdict(figure))
				+ " |\n";
	}

	private String verdict(ResourceMetric figure) {
		if (!figure.isLeakChecked()) {
			return "not judged";
		}
		return leaks().contains(figure) ? "**yes**" : "no";
	}

	private String range(ResourceMetric figure, ToDoubleFunction<MetricTimeSeries> value) {
		DoubleSummaryStatistics all = this.processes.stream().mapToDouble(value).summaryStatistics();
		String min = figure.format(all.getMin());
		String max = figure.format(all.getMax());
		return min.equals(max) ? min : min + " to " + max;
	}

}
