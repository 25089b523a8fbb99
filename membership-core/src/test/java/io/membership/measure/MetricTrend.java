package io.membership.measure;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The Theil-Sen estimate of a metric's slope: the median of all pairwise slopes (Theil
 * 1950), with a confidence interval from Kendall's rank correlation (Sen 1968). It
 * assumes no distribution and is robust against outliers.
 *
 * @param slope the increase per unit of time
 * @param low the lower bound of the slope, infinite if there are too few values
 * @param high the upper bound
 */
record MetricTrend(double slope, double low, double high) {

	/** The z-score of a 99.9% confidence interval. */
	private static final double DEVIATIONS = 3.29;

	/**
	 * Estimates the trend with a 99.9% confidence interval, assuming independent values.
	 * @param times the distinct sample times
	 * @param values one value per time, at least two
	 */
	static MetricTrend of(double[] times, double[] values) {
		if (times.length != values.length || times.length < 2) {
			throw new IllegalArgumentException(times.length + " times and " + values.length + " values have no trend");
		}
		double[] slopes = slopes(times, values);
		double margin = DEVIATIONS * Math.sqrt(variance(values));
		int low = (int) Math.floor((slopes.length - margin) / 2) - 1;
		int high = (int) Math.ceil((slopes.length + margin) / 2);
		return new MetricTrend(MetricTimeSeries.median(slopes), (low >= 0) ? slopes[low] : Double.NEGATIVE_INFINITY,
				(high < slopes.length) ? slopes[high] : Double.POSITIVE_INFINITY);
	}

	private static double[] slopes(double[] times, double[] values) {
		int count = times.length;
		double[] slopes = new double[count * (count - 1) / 2];
		int at = 0;
		for (int i = 0; i < count; i++) {
			for (int j = i + 1; j < count; j++) {
				slopes[at] = (values[j] - values[i]) / (times[j] - times[i]);
				at++;
			}
		}
		Arrays.sort(slopes);
		return slopes;
	}

	/**
	 * Returns the variance of Kendall's score, corrected for ties.
	 */
	private static double variance(double[] values) {
		Map<Double, Integer> ties = new HashMap<>();
		for (double value : values) {
			ties.merge(value, 1, Integer::sum);
		}
		return term(values.length) - ties.values().stream().mapToDouble(MetricTrend::term).sum();
	}

	private static double term(int count) {
		return count * (count - 1.0) * (2 * count + 5) / 18;
	}

	/** Whether the increase is statistically significant. */
	boolean isUp() {
		return this.low > 0;
	}

}
