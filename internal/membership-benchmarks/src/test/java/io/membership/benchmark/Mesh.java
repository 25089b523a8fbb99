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

import io.membership.benchmark.engine.Engine;
import io.membership.benchmark.engine.Peer;
import io.membership.benchmark.engine.Sights;

/**
 * Runs a benchmark cluster of one engine in three groups, each on its own host. Most
 * nodes share a few processes, one tenth run separately so that they can be killed
 * together, and one node has its own process.
 */
final class Mesh implements AutoCloseable {

	/**
	 * The first node port, well below Linux's ephemeral port range.
	 */
	private static final int FIRST_PORT = 20_000;

	/**
	 * The range of a per-process port offset, which keeps concurrent benchmarks apart.
	 */
	private static final int OFFSETS = 2_000;

	/**
	 * The join batch size. A hundred simultaneous joins can overload 900 nodes on two
	 * CPUs for minutes.
	 */
	private static final int JOINING_TOGETHER = 10;

	private final Engine engine;

	private final Duration patience;

	private final Hosts hosts = new Hosts();

	private final Sights sights = new Sights(System::nanoTime);

	private final Map<Peer, List<Integer>> many = new LinkedHashMap<>();

	private final Map<Peer, List<Integer>> tenth = new LinkedHashMap<>();

	private final Map<Peer, List<Integer>> alone = new LinkedHashMap<>();

	private int lastPort = FIRST_PORT + (int) (ProcessHandle.current().pid() % OFFSETS);

	/**
	 * Creates an empty cluster.
	 * @param patience the base timeout, which is multiplied for slow engines
	 */
	Mesh(Engine engine, Duration patience) {
		this.engine = engine;
		this.patience = patience.multipliedBy(engine.slowness());
	}

	Engine engine() {
		return this.engine;
	}

	/** Returns the timeout for this engine. */
	Duration patience() {
		return this.patience;
	}

	Sights sights() {
		return this.sights;
	}

	/** Returns the number of processes that a cluster needs. */
	static int processes(Engine engine, int nodes) {
		int inTenth = nodes / 10;
		return processesOf(engine, nodes - inTenth - 1) + processesOf(engine, inTenth) + 1;
	}

	private static int processesOf(Engine engine, int nodes) {
		return (nodes + engine.nodesPerProcess() - 1) / engine.nodesPerProcess();
	}

	/** Starts the seed, then all other nodes, and waits for convergence. */
	void start(int nodes) throws IOException, InterruptedException, TimeoutException {
		int inTenth = nodes / 10;
		launch(this.many, 0, nodes - inTenth - 1);
		launch(this.tenth, 1, inTenth);
		launch(this.alone, 2, 1);
		Map.Entry<Peer, List<Integer>> first = this.many.entrySet().iterator().next();
		int seed = first.getValue().get(0);
		first.getKey().start(List.of(seed), List.of());
		awaitAnswers("the first node starts", 1);
		for (Map.Entry<Peer, List<Integer>> process : processes()) {
			List<Integer> others = process.getValue().stream().filter((port) -> port != seed).toList();
			if (!others.isEmpty()) {
				process.getKey().start(others, List.of(seed));
			}
		}
		awaitHealth();
		awaitAnswers("all nodes start", nodes - 1);
	}

	private void launch(Map<Peer, List<Integer>> group, int host, int nodes)
			throws IOException, InterruptedException, TimeoutException {
		int left = nodes;
		while (left > 0) {
			int count = Math.min(left, this.engine.nodesPerProcess());
			List<Integer> ports = new ArrayList<>();
			for (int i = 0; i < count; i++) {
				ports.add(freePort());
			}
			Peer peer = this.engine.launch(this.hosts.site(host), this.sights::read);
			group.put(peer, List.copyOf(ports));
			peer.sample();
			awaitAnswers("a process begins", 1);
			left -= count;
		}
	}

	private void awaitAnswers(String what, int count) throws InterruptedException, TimeoutException {
		this.sights.require(what, this.patience, () -> this.sights.answers() >= count);
		this.sights.takeAnswers();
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
	void replaceAlone() throws IOException, InterruptedException, TimeoutException {
		this.alone.keySet().forEach(Peer::close);
		this.alone.clear();
		launch(this.alone, 2, 1);
		alone().start(List.of(alonePort()), List.of(seed()));
		awaitHealth();
		awaitAnswers("the new node starts", 1);
	}

	/** Replaces the tenth of the nodes that was killed, if any. */
	void replaceTenth(int nodes) throws IOException, InterruptedException, TimeoutException {
		int missing = nodes - ports().size();
		if (missing > 0) {
			List<Integer> running = new ArrayList<>(ports());
			launch(this.tenth, 1, missing);
			for (Map.Entry<Peer, List<Integer>> process : this.tenth.entrySet()) {
				List<Integer> ports = process.getValue();
				for (int first = 0; first < ports.size(); first += JOINING_TOGETHER) {
					List<Integer> next = ports.subList(first, Math.min(first + JOINING_TOGETHER, ports.size()));
					process.getKey().start(next, List.of(seed()));
					running.addAll(next);
					awaitHealth(running);
				}
			}
			awaitAnswers("the new nodes start", missing);
		}
	}

	/** Returns one process ID per network namespace, or none on loopback. */
	List<Long> pidsOfHosts() {
		return Stream.of(this.many, this.tenth, this.alone)
			.filter((group) -> this.hosts.areApart())
			.flatMap((group) -> group.keySet().stream().limit(1))
			.map(Peer::pid)
			.toList();
	}

	/** Waits until every member list contains exactly the running nodes. */
	void awaitHealth() throws InterruptedException, TimeoutException {
		awaitHealth(ports());
	}

	private void awaitHealth(List<Integer> all) throws InterruptedException, TimeoutException {
		try {
			this.sights.require("all see all " + all.size(), this.patience, () -> this.sights.seeEachOther(all));
		}
		catch (TimeoutException ex) {
			throw new TimeoutException(
					ex.getMessage() + "; " + this.sights.complete(all) + " of " + all.size() + " see all");
		}
	}

	/** Returns all processes with the ports of their nodes. */
	private List<Map.Entry<Peer, List<Integer>>> processes() {
		return Stream.of(this.many, this.tenth, this.alone).flatMap((group) -> group.entrySet().stream()).toList();
	}

	List<Long> pids() {
		return processes().stream().map((process) -> process.getKey().pid()).toList();
	}

	List<Integer> ports() {
		return processes().stream().flatMap((process) -> process.getValue().stream()).toList();
	}

	/** Returns the ports of all nodes except the given one. */
	List<Integer> portsBut(int port) {
		return ports().stream().filter((other) -> other != port).toList();
	}

	/** Returns the port of the seed. */
	int seed() {
		return this.many.values().iterator().next().get(0);
	}

	Peer alone() {
		return this.alone.keySet().iterator().next();
	}

	int alonePort() {
		return this.alone.values().iterator().next().get(0);
	}

	/** Changes the seed's payload. */
	void setPayload(String value) throws IOException {
		this.many.keySet().iterator().next().setPayload(seed(), value);
	}

	/** Returns the thread count and memory usage of each process in the main group. */
	List<String> sample() throws IOException, InterruptedException, TimeoutException {
		for (Peer peer : this.many.keySet()) {
			peer.sample();
		}
		this.sights.require("all tell what they need", this.patience, () -> this.sights.answers() >= this.many.size());
		return this.sights.takeAnswers();
	}

	/** Returns the number of nodes in the main group. */
	int sampled() {
		return this.many.values().stream().mapToInt(List::size).sum();
	}

	/** Kills one tenth of the nodes at once and returns their ports. */
	List<Integer> killTenth() {
		List<Integer> killed = this.tenth.values().stream().flatMap(List::stream).toList();
		this.tenth.keySet().forEach(Peer::close);
		this.tenth.clear();
		return killed;
	}

	@Override
	public void close() {
		processes().forEach((process) -> process.getKey().close());
		this.hosts.close();
	}

}
