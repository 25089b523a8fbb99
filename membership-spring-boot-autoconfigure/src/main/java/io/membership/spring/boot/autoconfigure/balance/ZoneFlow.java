package io.membership.spring.boot.autoconfigure.balance;

import java.util.HashMap;
import java.util.Map;

/**
 * Computes how the calls from one zone are distributed over all zones.
 * <p>
 * A zone keeps as many of its calls as its instances' share of the total load allows. The
 * remaining calls go to zones with spare capacity, in proportion to that capacity. Every
 * zone thus receives its target share with the fewest possible cross-zone calls. The
 * calculation has no threshold and no feedback, so it cannot flap.
 */
final class ZoneFlow {

	private ZoneFlow() {
	}

	/**
	 * Distributes the calls from one zone.
	 * @param home the calling zone, which has at least one caller
	 * @param callers the number of callers in each zone
	 * @param due each zone's target share of all calls; the shares add up to 1
	 * @return for each zone with a target share, the fraction of the calling zone's calls
	 * that it receives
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
