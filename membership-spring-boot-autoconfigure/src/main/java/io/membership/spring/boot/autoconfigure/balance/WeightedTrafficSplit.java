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
final class WeightedTrafficSplit {

	/**
	 * 2^64 divided by the golden ratio. Unlike random numbers, its multiples are spread
	 * evenly even over a few calls and while the shares change.
	 */
	private static final long GOLDEN_RATIO_MULTIPLIER = 0x9E3779B97F4A7C15L;

	private final double[] shares;

	/** The cumulative share of each instance and all instances before it. */
	private final double[] cumulativeShares;

	/**
	 * Computes the shares.
	 * @param candidates the instances, at least one
	 * @param warmUpFactors each instance's warm-up factor, which scales its weight
	 * @param zoneRouting converts each zone's share of the total load into its share of
	 * this caller's calls
	 */
	WeightedTrafficSplit(List<WeightedInstance> candidates, double[] warmUpFactors,
			UnaryOperator<Map<String, Double>> zoneRouting) {
		double[] loads = new double[warmUpFactors.length];
		Arrays.setAll(loads, (i) -> candidates.get(i).weight() * warmUpFactors[i]);
		double totalLoad = Arrays.stream(loads).sum();
		Map<String, Double> targetShares = new HashMap<>();
		for (int i = 0; i < loads.length; i++) {
			targetShares.merge(candidates.get(i).zone(), loads[i] / totalLoad, Double::sum);
		}
		Map<String, Double> zoneShares = zoneRouting.apply(targetShares);
		this.shares = new double[loads.length];
		this.cumulativeShares = new double[loads.length];
		double cumulativeShare = 0;
		for (int i = 0; i < loads.length; i++) {
			String zone = candidates.get(i).zone();
			this.shares[i] = loads[i] / totalLoad * zoneShares.getOrDefault(zone, 0.0)
					/ targetShares.getOrDefault(zone, 1.0);
			cumulativeShare += this.shares[i];
			this.cumulativeShares[i] = cumulativeShare;
		}
	}

	/**
	 * Returns the index of the instance that receives the call with the given sequence
	 * number.
	 */
	int instanceIndex(long callNumber) {
		double point = ((callNumber * GOLDEN_RATIO_MULTIPLIER) >>> 11) * 0x1p-53;
		int found = Arrays.binarySearch(this.cumulativeShares, point);
		return Math.min((found < 0) ? -found - 1 : found + 1, this.cumulativeShares.length - 1);
	}

	double share(int index) {
		return this.shares[index];
	}

}
