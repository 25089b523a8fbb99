package io.membership.spring.boot.autoconfigure.balance;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Divides the calls that have no affinity key among instances, in proportion to each
 * instance's share. Immutable.
 */
final class Split {

	/**
	 * 2^64 divided by the golden ratio. Unlike random numbers, its multiples are spread
	 * evenly even over a few calls and while the shares change.
	 */
	private static final long GOLDEN = 0x9E3779B97F4A7C15L;

	private final double[] shares;

	/** The cumulative share of each instance and all instances before it. */
	private final double[] ends;

	/**
	 * Computes the shares.
	 * @param callees the instances, at least one
	 * @param warmth each instance's warm-up factor, which scales its weight
	 * @param byZone converts each zone's share of the total load into its share of this
	 * caller's calls
	 */
	Split(List<Callee> callees, double[] warmth, UnaryOperator<Map<String, Double>> byZone) {
		double[] loads = new double[warmth.length];
		Arrays.setAll(loads, (i) -> callees.get(i).weight() * warmth[i]);
		double all = Arrays.stream(loads).sum();
		Map<String, Double> due = new HashMap<>();
		for (int i = 0; i < loads.length; i++) {
			due.merge(callees.get(i).zone(), loads[i] / all, Double::sum);
		}
		Map<String, Double> flow = byZone.apply(due);
		this.shares = new double[loads.length];
		this.ends = new double[loads.length];
		double end = 0;
		for (int i = 0; i < loads.length; i++) {
			String zone = callees.get(i).zone();
			this.shares[i] = loads[i] / all * flow.getOrDefault(zone, 0.0) / due.getOrDefault(zone, 1.0);
			end += this.shares[i];
			this.ends[i] = end;
		}
	}

	/**
	 * Returns the index of the instance that receives the call with the given sequence
	 * number.
	 */
	int of(long call) {
		double point = ((call * GOLDEN) >>> 11) * 0x1p-53;
		int found = Arrays.binarySearch(this.ends, point);
		return Math.min((found < 0) ? -found - 1 : found + 1, this.ends.length - 1);
	}

	double share(int index) {
		return this.shares[index];
	}

}
