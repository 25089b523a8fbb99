package io.membership.test;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

import io.membership.test.Middleboxes.Verdict;

/**
 * One injected fault or operator action in a {@link NodeScenario}. Its own random seed
 * determines the affected nodes, the severity and the duration, so the fault changes
 * little when shrinking removes other faults.
 *
 * @param kind the type of the fault
 * @param seed the random seed for the details of the fault
 * @param pauseMillis how long the cluster runs before the fault is injected
 */
record Trouble(Kind kind, int seed, int pauseMillis) {

	/**
	 * The types of faults. Random generation depends on their order, and the text form on
	 * their names.
	 */
	enum Kind {

		// Nodes start, stop or restart, or a second process uses a member's URI
		JOIN, CRASH, VANISH, LEAVE, RETURN, RESTART, REPLACE, ROLL, BLACKOUT, TWIN,
		// Nodes change their address or port
		MOVE, SWAP, RENAME,
		// The network degrades, is partitioned or is healed
		LOSS, LATENCY, CUT, HALF_CUT, DEAF, ISLAND, ISLANDS, ALONE, HEAL,
		// Lifelines (idle TCP connections for crash detection) break, and new ones may be
		// blocked
		BROKEN_LINES,
		// UDP is blocked and TCP works: between pairs, between halves, or everywhere
		BLOCKED_PAIRS, BLOCKED_HALVES, BLOCKED_ALL,
		// A firewall rejects packets, and may also reset lifelines
		REJECT, REJECT_AND_RESET,
		// A TCP proxy restarts while UDP passes, is dropped or is rejected
		PROXY, PROXY_UDP_DROPPED, PROXY_UDP_REJECTED,
		// DNS lookups fail
		NAMES,
		// Hosts pause, or their clocks jump
		FREEZE, SUSPEND, STOP, STUTTER, STUTTER_AND_CUT, CLOCK,
		// The application changes payloads, keys, options or the member list
		PAYLOAD, PAYLOADS, KEYS, KEY_AT_ONCE, OPTIONS, PRESET, REMOVE, MARK_LEFT, ADD

	}

	/**
	 * Runs the cluster for the delay and then injects the fault. Every fault is valid in
	 * any state, so that a scenario stays valid when shrinking removes other faults.
	 */
	void happenTo(NodeMesh mesh) {
		mesh.run(Duration.ofMillis(this.pauseMillis));
		mesh.log(toString());
		SplittableRandom uses = new SplittableRandom(~this.seed);
		mesh.promises().forEach((promise) -> promise.use(uses));
		happenTo(mesh, new Outages(mesh), new SplittableRandom(this.seed));
		mesh.promises().forEach((promise) -> promise.use(uses));
		mesh.promises().forEach(Promise::glance);
	}

	private void happenTo(NodeMesh mesh, Outages outages, SplittableRandom random) {
		List<Node> some = mesh.some(random);
		MiddleboxFaults middleboxes = new MiddleboxFaults(mesh);
		switch (this.kind) {
			case JOIN -> mesh.join(random.nextInt(1, 2 + mesh.living().size()));
			case CRASH -> some.forEach(mesh::crash);
			case VANISH -> some.forEach(mesh::vanish);
			case LEAVE -> some.forEach(mesh::leave);
			case RETURN -> mesh.returnSome(random);
			case RESTART -> some.forEach((node) -> mesh.restart(node, random));
			case REPLACE -> some.forEach((node) -> mesh.replace(node, random));
			case ROLL -> mesh.roll(random);
			case BLACKOUT -> mesh.blackout(random);
			case TWIN -> mesh.twin(random);
			case MOVE -> some.forEach((node) -> mesh.move(node, random));
			case SWAP -> mesh.swap(random);
			case RENAME -> some.forEach(mesh::rename);
			case LOSS -> mesh.network().links(Link.LAN.withLoss(random.nextInt(31) / 100.0));
			case LATENCY -> mesh.network()
				.links(Link.LAN.withLatency(Latency.uniform(Duration.ZERO, Duration.ofMillis(random.nextInt(1500)))));
			case CUT -> some.forEach((node) -> outages.cut(List.of(node), mesh.some(random)));
			case HALF_CUT -> outages.cut(some, mesh.living());
			case DEAF -> outages.deafen(some);
			case ISLAND -> outages.isolate(some);
			case ISLANDS -> outages.islands(random.nextInt(2, 7), random);
			case ALONE -> outages.islands(1, random);
			case BLOCKED_PAIRS -> outages.blockUdp(some, List.of(mesh.any(random)), random);
			case BLOCKED_HALVES -> outages.blockUdpBetweenHalves(random);
			case BLOCKED_ALL -> outages.blockUdp(mesh.living(), mesh.living(), random);
			case REJECT -> middleboxes.reject(some, false, random);
			case REJECT_AND_RESET -> middleboxes.reject(some, true, random);
			case PROXY -> middleboxes.restartProxy(some, random);
			case PROXY_UDP_DROPPED -> middleboxes.restartProxyWithoutUdp(some, Verdict.DROP_UDP, random);
			case PROXY_UDP_REJECTED -> middleboxes.restartProxyWithoutUdp(some, Verdict.REJECT_UDP, random);
			case HEAL -> outages.heal();
			case BROKEN_LINES -> outages.breakLines(some, random.nextBoolean());
			case NAMES -> mesh.loseNames(random);
			case FREEZE -> outages.freeze(some, VirtualHost::freeze, random);
			case SUSPEND -> outages.freeze(some, VirtualHost::suspend, random);
			case STOP -> outages.stop(some, random);
			case STUTTER -> outages.stutter(some, random);
			case STUTTER_AND_CUT -> {
				outages.stutter(some, random);
				outages.isolate(some);
				mesh.run(NodeMesh.upTo(60_000, random));
			}
			case CLOCK -> outages.setClocks(some, random);
			case PAYLOAD -> mesh.setPayloads(some, random);
			case PAYLOADS -> mesh.setPayloads(mesh.living(), random);
			case KEYS -> mesh.rotateKeys(random);
			case KEY_AT_ONCE -> mesh.changeKey(random);
			case OPTIONS -> mesh.toggleExtensions(some, random);
			case PRESET -> mesh.setPreset(random);
			case REMOVE -> some.forEach((node) -> mesh.remove(node, random));
			case MARK_LEFT -> some.forEach((node) -> mesh.markLeft(node, random));
			case ADD -> some.forEach((node) -> mesh.addFormer(node, random));
		}
	}

	/** Returns {@code kind:seed+pause}. */
	@Override
	public String toString() {
		return this.kind.name().toLowerCase(Locale.ROOT) + ":" + this.seed + "+" + this.pauseMillis;
	}

	static Trouble parse(String text) {
		String[] parts = text.split("[:+]", -1);
		if (parts.length != 3) {
			throw new IllegalArgumentException("'" + text + "' is not of the form kind:seed+pause");
		}
		return new Trouble(Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)), Integer.parseInt(parts[1]),
				Integer.parseInt(parts[2]));
	}

}
