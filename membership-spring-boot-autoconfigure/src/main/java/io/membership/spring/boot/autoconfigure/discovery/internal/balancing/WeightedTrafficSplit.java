package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Divides calls among service instances in proportion to each instance's share. It is
 * used for calls that need not go to a particular instance. Immutable.
 */
final class WeightedTrafficSplit {

	/**
	 * 2^64 divided by the golden ratio. Multiplying consecutive call numbers by this
	 * constant spreads them evenly over the range of a long. Random numbers would be
	 * uneven over a small number of calls.
	 */
	private static final long GOLDEN_RATIO_MULTIPLIER = 0x9E3779B97F4A7C15L;

	private final double[] shares;

	/**
	 * The running totals of {@link #shares}: element {@code i} is the sum of the shares 0
	 * to {@code i}.
	 */
	private final double[] cumulativeShares;

	/**
	 * Computes each instance's share of the calls.
	 * @param candidates the instances, at least one
	 * @param warmUpFactors a multiplier for each instance's weight, which is below 1 for
	 * a newly started instance
	 * @param zoneRouting decides how this application divides its calls among the zones.
	 * The input maps each zone to the share that the zone should receive of the calls
	 * from all applications. The output maps each zone to its share of this application's
	 * calls.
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
			this.shares[i] = (loads[i] > 0)
					? loads[i] / totalLoad * zoneShares.getOrDefault(zone, 0.0) / targetShares.getOrDefault(zone, 1.0)
					: 0;
			cumulativeShare += this.shares[i];
			this.cumulativeShares[i] = cumulativeShare;
		}
	}

	/**
	 * Returns the index of the instance that receives the call with the given sequence
	 * number.
	 */
	int instanceIndex(long callNumber) {
		return indexAt(toFraction(callNumber * GOLDEN_RATIO_MULTIPLIER));
	}

	/**
	 * Draws an alternative to an instance from the other instances, in proportion to
	 * their shares. An instance with more than half of the calls does not always get an
	 * alternative, so that a small instance such as a canary cannot receive all its
	 * calls.
	 * @param index the instance
	 * @param random a uniformly distributed number
	 * @return the index of the alternative, or {@code index} if there is none
	 */
	int alternativeIndex(int index, long random) {
		double point = toFraction(random) * alternativeRange(index);
		if (point >= 1 - this.shares[index]) {
			return index;
		}
		return indexAt(
				(point < this.cumulativeShares[index] - this.shares[index]) ? point : point + this.shares[index]);
	}

	/** Returns how often {@link #alternativeIndex} draws a certain other instance. */
	double alternativeProbability(int index, int alternative) {
		return this.shares[alternative] / alternativeRange(index);
	}

	private double alternativeRange(int index) {
		return Math.max(this.shares[index], 1 - this.shares[index]);
	}

	/** Maps the range of a long to the range from 0 to 1. */
	private static double toFraction(long number) {
		return (number >>> 11) * 0x1p-53;
	}

	private int indexAt(double point) {
		int found = Arrays.binarySearch(this.cumulativeShares, point);
		return Math.min((found < 0) ? -found - 1 : found + 1, this.cumulativeShares.length - 1);
	}

	double share(int index) {
		return this.shares[index];
	}

}
