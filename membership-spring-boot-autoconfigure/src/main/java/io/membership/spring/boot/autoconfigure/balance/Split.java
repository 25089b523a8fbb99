package io.membership.spring.boot.autoconfigure.balance;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * How calls without a key are divided among some instances at one moment. Immutable.
 */
final class Split {

	/**
	 * 2^64 divided by the golden ratio. Its multiples fill every interval evenly, also in
	 * short runs and while the intervals change, which random numbers do not.
	 */
	private static final long GOLDEN = 0x9E3779B97F4A7C15L;

	private final double[] shares;

	/** For each instance the sum of the shares up to its own. */
	private final double[] ends;

	/**
	 * Divides the calls.
	 * @param callees the instances, at least one
	 * @param warmth the part of its weight that counts for each
	 * @param byZone makes of what each zone is due from all callers what it gets from
	 * this one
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

	/** Returns the index of the instance that gets the call with a number. */
	int of(long call) {
		double point = ((call * GOLDEN) >>> 11) * 0x1p-53;
		int found = Arrays.binarySearch(this.ends, point);
		return Math.min((found < 0) ? -found - 1 : found + 1, this.ends.length - 1);
	}

	double share(int index) {
		return this.shares[index];
	}

}
