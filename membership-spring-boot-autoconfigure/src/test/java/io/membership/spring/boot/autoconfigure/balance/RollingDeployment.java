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

	private static final int CALLS_A_STEP = 200 * 120;

	private RollingDeployment() {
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
		Map<ServiceInstance, Integer> cold = new HashMap<>();
		Map<ServiceInstance, Double> busyUntil = new HashMap<>();
		double[] took = new double[5 * CALLS_A_STEP];
		for (int call = 0; call < took.length; call++) {
			if (call % CALLS_A_STEP == 0) {
				fleet.instances.remove(0);
				cold.put(fleet.add(0), SLOW_REQUESTS + 1);
			}
			ServiceInstance chosen = caller.choose(fleet.instances, null);
			double left = Math.max(0, cold.merge(chosen, -1, Integer::sum)) / (double) SLOW_REQUESTS;
			double end = Math.max((double) fleet.millis, busyUntil.getOrDefault(chosen, 0.0)) + 2
					+ 38 * (gradually ? left : Math.ceil(left));
			busyUntil.put(chosen, end);
			took[call] = end - fleet.millis;
			fleet.millis += 5;
		}
		Arrays.sort(took);
		return took[took.length * 99 / 100];
	}

}
