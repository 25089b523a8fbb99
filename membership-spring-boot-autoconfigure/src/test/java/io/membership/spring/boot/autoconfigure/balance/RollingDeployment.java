package io.membership.spring.boot.autoconfigure.balance;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Five instances are replaced one after the other under 200 calls a second, in virtual
 * time. Each works at one request at a time: 2 ms when it is warm, 40 ms at first.
 */
final class RollingDeployment {

	private static final int SLOW_REQUESTS = 2000;

	static final int WARM_MILLIS = 2;

	static final int CALLS_A_STEP = 200 * 120;

	private RollingDeployment() {
	}

	/** Returns how long an instance works at a request after it has served some. */
	static double millis(int served, boolean gradually) {
		double left = Math.max(0, 1 - (double) served / SLOW_REQUESTS);
		return WARM_MILLIS + 38 * (gradually ? left : Math.ceil(left));
	}

	/**
	 * Returns the 99th percentile in milliseconds.
	 * @param warmUp in seconds
	 * @param gradually whether each of the slow requests is faster than the one before
	 */
	static double percentile(int warmUp, boolean gradually) {
		Fleet fleet = new Fleet();
		fleet.addIn("aaaaa");
		BalancePolicy caller = fleet.caller(warmUp);
		Map<ServiceInstance, Integer> served = new HashMap<>();
		Map<ServiceInstance, Double> busyUntil = new HashMap<>();
		double[] took = new double[5 * CALLS_A_STEP];
		for (int call = 0; call < took.length; call++) {
			if (call % CALLS_A_STEP == 0) {
				fleet.instances.remove(0);
				served.put(fleet.add(0), 0);
			}
			ServiceInstance chosen = caller.choose(fleet.instances, null);
			int before = served.getOrDefault(chosen, SLOW_REQUESTS);
			served.put(chosen, before + 1);
			double end = Math.max((double) fleet.millis, busyUntil.getOrDefault(chosen, 0.0))
					+ millis(before, gradually);
			busyUntil.put(chosen, end);
			took[call] = end - fleet.millis;
			fleet.millis += 5;
		}
		Arrays.sort(took);
		return took[took.length * 99 / 100];
	}

}
