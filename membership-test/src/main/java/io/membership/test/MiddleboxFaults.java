package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

import io.membership.test.Middleboxes.Verdict;

/**
 * Injects random firewall and proxy faults into a {@link NodeMesh}. A middlebox is in
 * front of a machine, so it affects all members that share an address.
 *
 * @param mesh the cluster
 */
record MiddleboxFaults(NodeMesh mesh) {

	/** Long enough for members to fall back to TCP and to open new lifelines. */
	private static final int MOST_FALLBACK_MILLIS = 20_000;

	/**
	 * Adds firewall rules that reject packets between the machines of the given members
	 * and all or some other machines: inbound, outbound or both. In one of five cases,
	 * the rules stay until the network is healed.
	 * @param resetsLifelines whether the firewall also resets open lifelines (idle TCP
	 * connections for crash detection)
	 */
	void reject(List<Node> some, boolean resetsLifelines, SplittableRandom random) {
		List<VirtualHost> inside = machinesOf(some);
		List<VirtualHost> outside = without(inside,
				machinesOf(random.nextInt(3) > 0 ? this.mesh.living() : this.mesh.some(random)));
		if (resetsLifelines) {
			network().lifelines().sever(Middleboxes.between(inside, outside));
		}
		List<Runnable> removals = filter(Verdict.REJECT, inside, outside, random);
		this.mesh.run(length(random));
		if (random.nextInt(5) > 0) {
			removals.forEach(Runnable::run);
		}
	}

	/** Restarts the proxy in front of the machines of some members, up to three times. */
	void restartProxy(List<Node> some, SplittableRandom random) {
		List<VirtualHost> behind = machinesOf(some);
		for (int left = random.nextBoolean() ? 1 : random.nextInt(2, 4); left > 0; left--) {
			Duration away = length(random);
			this.mesh.log("the proxy of " + behind + " is down for " + away);
			network().restartProxy(behind, away);
			this.mesh.run(away);
			this.mesh.run(NodeMesh.upTo(5000, random));
		}
	}

	/**
	 * Restarts a proxy while members depend on TCP. Until the network is healed, a
	 * firewall filters the UDP packets of the machines behind the proxy, or those between
	 * all machines.
	 */
	void restartProxyWithoutUdp(List<Node> some, Verdict udp, SplittableRandom random) {
		List<Node> living = this.mesh.living();
		List<VirtualHost> all = machinesOf(living);
		if (random.nextInt(3) == 0) {
			network().middleboxes().filter(udp, Middleboxes.betweenMachines(all));
			this.mesh.log(udp + " between all machines");
		}
		else {
			List<VirtualHost> behind = machinesOf(some);
			filter(udp, behind, without(behind, all), random);
		}
		this.mesh.run(NodeMesh.upTo(MOST_FALLBACK_MILLIS, random));
		restartProxy(some, random);
	}

	/** Filters both directions in half of the cases, and otherwise one of them. */
	private List<Runnable> filter(Verdict verdict, List<VirtualHost> inside, List<VirtualHost> outside,
			SplittableRandom random) {
		int directions = random.nextInt(4);
		List<Runnable> removals = new ArrayList<>();
		if (directions != 0) {
			removals.add(filter(verdict, inside, outside));
		}
		if (directions != 1) {
			removals.add(filter(verdict, outside, inside));
		}
		return removals;
	}

	private Runnable filter(Verdict verdict, List<VirtualHost> from, List<VirtualHost> to) {
		this.mesh.log(verdict + " from " + from + " to " + to);
		return network().middleboxes().filter(verdict, Middleboxes.from(from, to));
	}

	/**
	 * Returns a random duration that is close to the refused timeout, close to the
	 * suspect timeout, or much longer.
	 */
	private static Duration length(SplittableRandom random) {
		return NodeMesh.upTo(List.of(700, 3000, 8000, 45_000).get(random.nextInt(4)), random);
	}

	private List<VirtualHost> machinesOf(List<Node> some) {
		Set<String> addresses = some.stream().map(Node::address).collect(Collectors.toSet());
		return this.mesh.living()
			.stream()
			.filter((node) -> addresses.contains(node.address()))
			.map(Node::host)
			.toList();
	}

	private static List<VirtualHost> without(List<VirtualHost> excluded, List<VirtualHost> hosts) {
		return hosts.stream().filter((host) -> !excluded.contains(host)).toList();
	}

	private VirtualNetwork network() {
		return this.mesh.network();
	}

}
