package io.membership.spring.boot.autoconfigure.balance;

import java.util.HashMap;
import java.util.Map;

/**
 * Where the calls of one zone go. A zone keeps as many of its calls as its instances are
 * due. What is left goes to the zones that are due more than their own callers make, by
 * how much more. So all get their due, and no fewer calls could cross. There is no
 * threshold and no feedback, so nothing can flap.
 */
final class ZoneFlow {

	private ZoneFlow() {
	}

	/**
	 * Divides the calls of a zone.
	 * @param home the zone, which has a caller
	 * @param callers how many call in each zone
	 * @param due the part of all calls that each zone is to get; together 1
	 * @return the part of the calls from home for each zone that is due any
	 */
	static Map<String, Double> from(String home, Map<String, Integer> callers, Map<String, Double> due) {
		double all = callers.values().stream().mapToInt(Integer::intValue).sum();
		double staying = Math.min(1, due.getOrDefault(home, 0.0) * all / callers.getOrDefault(home, 1));
		Map<String, Double> flow = new HashMap<>(due);
		flow.replaceAll((zone, part) -> Math.max(0, part - callers.getOrDefault(zone, 0) / all));
		double room = flow.values().stream().mapToDouble(Double::doubleValue).sum();
		flow.replaceAll((zone, free) -> (free > 0) ? (1 - staying) * free / room : 0);
		flow.replace(home, staying);
		return flow;
	}

}
