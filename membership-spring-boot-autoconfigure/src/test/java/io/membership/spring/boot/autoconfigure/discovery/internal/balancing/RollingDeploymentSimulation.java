package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Simulates a rolling deployment of five instances under 200 calls per second, in virtual
 * time. Each instance handles one request at a time, which takes 40 ms at first and 2 ms
 * once the instance is warm.
 */
final class RollingDeploymentSimulation {

	private static final int SLOW_REQUESTS = 2000;

	static final int WARM_MILLIS = 2;

	static final int CALLS_PER_STEP = 200 * 120;

	private RollingDeploymentSimulation() {
	}

	/**
	 * Returns the service time of an instance that has served the given number of
	 * requests.
	 */
	static double serviceTimeMillis(int served, boolean gradually) {
		double left = Math.max(0, 1 - (double) served / SLOW_REQUESTS);
		return WARM_MILLIS + 38 * (gradually ? left : Math.ceil(left));
	}

	/**
	 * Returns the 99th percentile latency in milliseconds.
	 * @param warmUp the warm-up time in seconds
	 * @param gradually whether the service time falls linearly instead of in one step
	 */
	static double p99Millis(int warmUp, boolean gradually) {
		SimulatedServiceFleet fleet = new SimulatedServiceFleet();
		fleet.addInZones("aaaaa");
		LoadBalancingPolicy caller = fleet.caller(warmUp);
		Map<ServiceInstance, Integer> served = new HashMap<>();
		Map<ServiceInstance, Double> busyUntil = new HashMap<>();
		double[] latencies = new double[5 * CALLS_PER_STEP];
		for (int call = 0; call < latencies.length; call++) {
			if (call % CALLS_PER_STEP == 0) {
				fleet.instances.remove(0);
				served.put(fleet.add(0), 0);
			}
			ServiceInstance chosen = caller.choose(fleet.instances, null);
			int before = served.getOrDefault(chosen, SLOW_REQUESTS);
			served.put(chosen, before + 1);
			double end = Math.max((double) fleet.millis, busyUntil.getOrDefault(chosen, 0.0))
					+ serviceTimeMillis(before, gradually);
			busyUntil.put(chosen, end);
			latencies[call] = end - fleet.millis;
			fleet.millis += 5;
		}
		Arrays.sort(latencies);
		return latencies[latencies.length * 99 / 100];
	}

}
