package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Injects outages that keep running nodes from communicating: network partitions, blocked
 * UDP and paused hosts.
 *
 * @param mesh the cluster
 */
record Outages(NodeMesh mesh) {

	/**
	 * Drops packets from one group of nodes to another. The opposite direction is not
	 * affected.
	 */
	void cut(List<Node> from, List<Node> to) {
		from.forEach((one) -> to.stream()
			.filter((other) -> !from.contains(other) || from.size() == 1)
			.filter((other) -> other != one)
			.forEach((other) -> this.mesh.network().faults().cut(one.host().number(), other.host().number())));
	}

	void isolate(List<Node> island) {
		this.mesh.network().isolate(island.stream().map(Node::host).toList());
	}

	/**
	 * Splits the cluster into partitions of the given size, and runs it for a random
	 * time.
	 */
	void islands(int size, SplittableRandom random) {
		List<Node> all = NodeMesh.draw(this.mesh.living(), this.mesh.living().size(), random);
		for (int i = 0; i < all.size(); i += size) {
			isolate(all.subList(i, Math.min(all.size(), i + size)));
		}
		this.mesh.run(NodeMesh.upTo(300_000, random));
	}

	void breakLines(List<Node> some, boolean untilHealed) {
		this.mesh.network().lifelines().block(untilHealed);
		some.forEach((node) -> this.mesh.network().lifelines().sever(LifelinePromise.address(node)));
	}

	void blockUdpBetweenHalves(SplittableRandom random) {
		List<Node> all = NodeMesh.draw(this.mesh.living(), this.mesh.living().size(), random);
		blockUdp(all.subList(0, all.size() / 2), all.subList(all.size() / 2, all.size()), random);
	}

	/**
	 * Drops UDP between two groups, usually in both directions. In half of the cases with
	 * a standard setup, the cluster first converges, and the TCP fallback must then
	 * prevent any suspicion.
	 */
	void blockUdp(List<Node> some, List<Node> others, SplittableRandom random) {
		boolean isWatched = random.nextBoolean() && this.mesh.isOrdinary();
		if (isWatched) {
			this.mesh.recover();
			this.mesh.recovery().awaitAllRight();
		}
		List<VirtualHost> here = some.stream().map(Node::host).toList();
		List<VirtualHost> there = others.stream().map(Node::host).toList();
		this.mesh.network().blockUdp(here, there);
		if (random.nextInt(4) > 0) {
			this.mesh.network().blockUdp(there, here);
		}
		List<Long> before = incarnations();
		this.mesh.run(NodeMesh.upTo(60_000, random));
		if (isWatched && !(before.equals(incarnations()) && this.mesh.recovery().agreement().getAsBoolean())) {
			throw this.mesh.failure("Transport: a member was suspected although TCP was not blocked");
		}
	}

	private List<Long> incarnations() {
		return this.mesh.living().stream().map((node) -> node.membership().myself().incarnation()).toList();
	}

	void heal() {
		this.mesh.network().lifelines().block(false);
		this.mesh.network().heal();
		this.mesh.network().links(Link.LAN);
	}

	/**
	 * Drops all packets to the given nodes from other nodes. Their outbound packets still
	 * arrive.
	 */
	void deafen(List<Node> some) {
		cut(this.mesh.living().stream().filter((node) -> !some.contains(node)).toList(), some);
	}

	void freeze(List<Node> some, Consumer<VirtualHost> how, SplittableRandom random) {
		pause(some, how, length(random));
	}

	/**
	 * Stops virtual machines. Both clocks stop too, so the nodes cannot detect the pause.
	 */
	void stop(List<Node> some, SplittableRandom random) {
		Duration length = length(random);
		stop(some, length);
		this.mesh.promises().forEach((promise) -> promise.stopped(length));
	}

	void stop(List<Node> some, Duration length) {
		pause(some, (host) -> {
			long ahead = host.wallMicros() - this.mesh.network().wallMicros();
			host.suspend();
			host.setClock(Duration.ofNanos(1000 * ahead).minus(length));
		}, length);
	}

	private static Duration length(SplittableRandom random) {
		return NodeMesh.upTo(random.nextBoolean() ? 20_000 : 120_000, random);
	}

	/**
	 * Pauses the nodes briefly many times in a row, which degrades their local health
	 * score.
	 */
	void stutter(List<Node> some, SplittableRandom random) {
		long period = this.mesh.slowest().protocolPeriod().toMillis();
		for (int left = random.nextInt(10, 50); left > 0; left--) {
			pause(some, VirtualHost::freeze, Duration.ofMillis(random.nextLong(period / 2, period)));
			this.mesh.run(NodeMesh.upTo(period / 10, random));
		}
	}

	private void pause(List<Node> some, Consumer<VirtualHost> how, Duration length) {
		some.forEach((node) -> how.accept(node.host()));
		this.mesh.run(length);
		some.forEach((node) -> node.host().thaw());
	}

	void setClocks(List<Node> some, SplittableRandom random) {
		some.forEach((node) -> node.host().setClock(Duration.ofSeconds(random.nextInt(-100_000, 100_000))));
	}

	/**
	 * Returns the node and all nodes that it can exchange packets with, directly or
	 * indirectly.
	 */
	Set<Node> sideOf(Node node) {
		Network faults = this.mesh.network().faults();
		Set<Node> side = reached(node, (from, to) -> !faults.isCut(from.host().number(), to.host().number()));
		side.retainAll(reached(node, (to, from) -> !faults.isCut(from.host().number(), to.host().number())));
		return side;
	}

	private Set<Node> reached(Node first, BiPredicate<Node, Node> isWay) {
		List<Node> reached = new ArrayList<>(List.of(first));
		List<Node> others = new ArrayList<>(this.mesh.living());
		for (int i = 0; i < reached.size() && !others.isEmpty(); i++) {
			Node from = reached.get(i);
			others.removeIf((other) -> isWay.test(from, other) && reached.add(other));
		}
		return new HashSet<>(reached);
	}

}
