package io.membership.benchmark;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import io.membership.benchmark.engine.BenchmarkProcessController;
import io.membership.benchmark.engine.BenchmarkedEngine;
import io.membership.benchmark.engine.NodeEventCollector;

/**
 * Runs a benchmark cluster of one engine (membership library). The nodes form three
 * groups, each on its own host. The main group has most of the nodes, which share a few
 * processes. The second group has one tenth of the nodes, which can be killed together.
 * The third group is a single node in its own process.
 */
final class BenchmarkCluster implements AutoCloseable {

	/**
	 * The first node port, well below Linux's ephemeral port range.
	 */
	private static final int FIRST_PORT = 20_000;

	/**
	 * The number of possible port offsets. Each benchmark process derives an offset from
	 * its process ID, and adds the offset to all of its ports. Concurrent benchmarks
	 * therefore use different ports.
	 */
	private static final int OFFSETS = 2_000;

	/**
	 * The number of nodes that join at the same time. A hundred simultaneous joins can
	 * overload 900 nodes on two CPUs for minutes.
	 */
	private static final int JOIN_BATCH_SIZE = 10;

	private final BenchmarkedEngine engine;

	private final Duration timeout;

	private final BenchmarkHosts hosts = new BenchmarkHosts();

	private final NodeEventCollector events = new NodeEventCollector(System::nanoTime);

	private final Map<BenchmarkProcessController, List<Integer>> mainGroup = new LinkedHashMap<>();

	private final Map<BenchmarkProcessController, List<Integer>> tenth = new LinkedHashMap<>();

	private final Map<BenchmarkProcessController, List<Integer>> single = new LinkedHashMap<>();

	private int lastPort = FIRST_PORT + (int) (ProcessHandle.current().pid() % OFFSETS);

	/**
	 * Creates an empty cluster.
	 * @param timeout the base timeout, which is multiplied for slow engines
	 */
	BenchmarkCluster(BenchmarkedEngine engine, Duration timeout) {
		this.engine = engine;
		this.timeout = timeout.multipliedBy(engine.timeoutFactor());
	}

	BenchmarkedEngine engine() {
		return this.engine;
	}

	/** Returns the timeout for this engine. */
	Duration timeout() {
		return this.timeout;
	}

	NodeEventCollector events() {
		return this.events;
	}

	/** Returns the number of processes that a cluster needs. */
	static int processes(BenchmarkedEngine engine, int nodes) {
		int inTenth = nodes / 10;
		return processesOf(engine, nodes - inTenth - 1) + processesOf(engine, inTenth) + 1;
	}

	private static int processesOf(BenchmarkedEngine engine, int nodes) {
		return (nodes + engine.nodesPerProcess() - 1) / engine.nodesPerProcess();
	}

	/** Starts the seed node, then all other nodes, and waits for convergence. */
	void start(int nodes) throws IOException, InterruptedException, TimeoutException {
		int inTenth = nodes / 10;
		launch(this.mainGroup, 0, nodes - inTenth - 1);
		launch(this.tenth, 1, inTenth);
		launch(this.single, 2, 1);
		Map.Entry<BenchmarkProcessController, List<Integer>> first = this.mainGroup.entrySet().iterator().next();
		int seed = first.getValue().get(0);
		first.getKey().start(List.of(seed), List.of());
		awaitResponses("the first node starts", 1);
		for (Map.Entry<BenchmarkProcessController, List<Integer>> process : processes()) {
			List<Integer> others = process.getValue().stream().filter((port) -> port != seed).toList();
			if (!others.isEmpty()) {
				process.getKey().start(others, List.of(seed));
			}
		}
		awaitConvergence();
		awaitResponses("all nodes start", nodes - 1);
	}

	private void launch(Map<BenchmarkProcessController, List<Integer>> group, int host, int nodes)
			throws IOException, InterruptedException, TimeoutException {
		int left = nodes;
		while (left > 0) {
			int count = Math.min(left, this.engine.nodesPerProcess());
			List<Integer> ports = new ArrayList<>();
			for (int i = 0; i < count; i++) {
				ports.add(freePort());
			}
			BenchmarkProcessController peer = this.engine.launch(this.hosts.site(host), this.events::read);
			group.put(peer, List.copyOf(ports));
			peer.sample();
			awaitResponses("a process begins", 1);
			left -= count;
		}
	}

	private void awaitResponses(String description, int count) throws InterruptedException, TimeoutException {
		this.events.require(description, this.timeout, () -> this.events.responses() >= count);
		this.events.takeResponses();
	}

	private int freePort() throws IOException {
		while (true) {
			this.lastPort++;
			InetAddress loopback = InetAddress.getLoopbackAddress();
			try (ServerSocket tcp = new ServerSocket(this.lastPort, 1, loopback);
					DatagramSocket udp = new DatagramSocket(this.lastPort, loopback)) {
				return udp.getLocalPort();
			}
			catch (java.net.BindException ex) {
				// The port is in use; try the next one
			}
		}
	}

	/** Replaces the node that has its own process. */
	void replaceSingle() throws IOException, InterruptedException, TimeoutException {
		this.single.keySet().forEach(BenchmarkProcessController::close);
		this.single.clear();
		launch(this.single, 2, 1);
		single().start(List.of(singlePort()), List.of(seed()));
		awaitConvergence();
		awaitResponses("the new node starts", 1);
	}

	/**
	 * Replaces the nodes that {@link #killTenth()} killed. Does nothing if no nodes are
	 * missing.
	 * @param nodes the full size of the cluster
	 */
	void replaceTenth(int nodes) throws IOException, InterruptedException, TimeoutException {
		int missing = nodes - ports().size();
		if (missing > 0) {
			List<Integer> running = new ArrayList<>(ports());
			launch(this.tenth, 1, missing);
			for (Map.Entry<BenchmarkProcessController, List<Integer>> process : this.tenth.entrySet()) {
				List<Integer> ports = process.getValue();
				for (int first = 0; first < ports.size(); first += JOIN_BATCH_SIZE) {
					List<Integer> next = ports.subList(first, Math.min(first + JOIN_BATCH_SIZE, ports.size()));
					process.getKey().start(next, List.of(seed()));
					running.addAll(next);
					awaitConvergence(running);
				}
			}
			awaitResponses("the new nodes start", missing);
		}
	}

	/**
	 * Returns the ID of one process in each network namespace. Returns no IDs if the
	 * cluster runs on loopback.
	 */
	List<Long> pidsOfHosts() {
		return Stream.of(this.mainGroup, this.tenth, this.single)
			.filter((group) -> this.hosts.usesNamespaces())
			.flatMap((group) -> group.keySet().stream().limit(1))
			.map(BenchmarkProcessController::pid)
			.toList();
	}

	/** Waits until every member list contains exactly the running nodes. */
	void awaitConvergence() throws InterruptedException, TimeoutException {
		awaitConvergence(ports());
	}

	private void awaitConvergence(List<Integer> all) throws InterruptedException, TimeoutException {
		try {
			this.events.require("all see all " + all.size(), this.timeout, () -> this.events.hasConverged(all));
		}
		catch (TimeoutException ex) {
			throw new TimeoutException(
					ex.getMessage() + "; " + this.events.complete(all) + " of " + all.size() + " see all");
		}
	}

	/** Returns all processes with the ports of their nodes. */
	private List<Map.Entry<BenchmarkProcessController, List<Integer>>> processes() {
		return Stream.of(this.mainGroup, this.tenth, this.single)
			.flatMap((group) -> group.entrySet().stream())
			.toList();
	}

	List<Long> pids() {
		return processes().stream().map((process) -> process.getKey().pid()).toList();
	}

	List<Integer> ports() {
		return processes().stream().flatMap((process) -> process.getValue().stream()).toList();
	}

	/** Returns the ports of all nodes except the given one. */
	List<Integer> portsExcept(int port) {
		return ports().stream().filter((other) -> other != port).toList();
	}

	/** Returns the port of the seed node. */
	int seed() {
		return this.mainGroup.values().iterator().next().get(0);
	}

	BenchmarkProcessController single() {
		return this.single.keySet().iterator().next();
	}

	int singlePort() {
		return this.single.values().iterator().next().get(0);
	}

	/** Changes the seed node's payload. */
	void setPayload(String value) throws IOException {
		this.mainGroup.keySet().iterator().next().setPayload(seed(), value);
	}

	/** Returns the thread count and memory usage of each process in the main group. */
	List<String> sample() throws IOException, InterruptedException, TimeoutException {
		for (BenchmarkProcessController peer : this.mainGroup.keySet()) {
			peer.sample();
		}
		this.events.require("all tell what they need", this.timeout,
				() -> this.events.responses() >= this.mainGroup.size());
		return this.events.takeResponses();
	}

	/** Returns the number of nodes in the main group. */
	int sampled() {
		return this.mainGroup.values().stream().mapToInt(List::size).sum();
	}

	/** Kills one tenth of the nodes at once and returns their ports. */
	List<Integer> killTenth() {
		List<Integer> killed = this.tenth.values().stream().flatMap(List::stream).toList();
		this.tenth.keySet().forEach(BenchmarkProcessController::close);
		this.tenth.clear();
		return killed;
	}

	@Override
	public void close() {
		processes().forEach((process) -> process.getKey().close());
		this.hosts.close();
	}

}
