package io.membership.test;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The current faults of the firewalls and TCP proxies in a {@link VirtualNetwork}. Hosts
 * are identified by their numbers. Guarded by the lock of the network.
 */
final class Middleboxes {

	private final Set<Direction> droppingUdp = new HashSet<>();

	private final Set<Direction> rejecting = new HashSet<>();

	/** The hosts behind each stopped proxy, by the number of the outage. */
	private final Map<Integer, Set<Integer>> stoppedProxies = new HashMap<>();

	private int outages;

	void dropUdp(Collection<Integer> from, Collection<Integer> to) {
		from.forEach((one) -> to.forEach((other) -> this.droppingUdp.add(new Direction(one, other))));
	}

	void reject(Collection<Integer> from, Collection<Integer> to) {
		from.forEach((one) -> to.stream()
			.filter((other) -> !other.equals(one))
			.forEach((other) -> this.rejecting.add(new Direction(one, other))));
	}

	/**
	 * Stops the proxy in front of some hosts.
	 * @return an action that starts the proxy again
	 */
	Runnable stopProxy(Set<Integer> behind) {
		int outage = this.outages++;
		this.stoppedProxies.put(outage, behind);
		return () -> this.stoppedProxies.remove(outage);
	}

	void heal() {
		this.droppingUdp.clear();
		this.rejecting.clear();
		this.stoppedProxies.clear();
	}

	boolean dropsUdp(int from, int to) {
		return !this.droppingUdp.isEmpty() && this.droppingUdp.contains(new Direction(from, to));
	}

	boolean rejects(int from, int to) {
		return !this.rejecting.isEmpty() && this.rejecting.contains(new Direction(from, to));
	}

	/** Returns whether a firewall or a stopped proxy keeps TCP segments from passing. */
	boolean blocksTcp(int from, int to) {
		return rejects(from, to) || (!this.stoppedProxies.isEmpty() && this.stoppedProxies.values()
			.stream()
			.anyMatch((behind) -> behind.contains(from) != behind.contains(to)));
	}

	private record Direction(int from, int to) {
	}

}
