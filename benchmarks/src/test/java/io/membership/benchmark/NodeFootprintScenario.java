package io.membership.benchmark;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import io.membership.benchmark.engine.ReleasedEngine;
import io.membership.process.ChildProcess;
import io.membership.process.CommandLineSettings;
import io.membership.process.JavaCommand;
import io.membership.test.report.ExperimentResults;
import io.membership.test.report.MarkdownPageBuilder;
import io.membership.test.report.ReportNumberFormat;

/**
 * Measures the heap and CPU usage of one node with a full member list. The node runs in
 * its own process with default options, and {@link SimulatedPeers} simulates the other
 * members.
 */
final class NodeFootprintScenario {

	static final String FILE = "remote-members.tsv";

	static final String RELEASE_FILE = "remote-members-release.tsv";

	static final String GROUP = "remote members";

	static final String KNOWN = "known: bytes per member";

	static final String CONTACTED = "talked to: bytes per member";

	static final String MEMBERS = "members";

	static final String QUIET = "quiet: CPU ms per second";

	static final String QUIET_RATE = "quiet: PINGs per second";

	static final String BUSY = "busy: CPU ms per second";

	static final String BUSY_RATE = "busy: PINGs per second";

	/** Prefixes of the per-class metric names. */
	private static final String KNOWN_CLASS = "known: class ";

	private static final String CONTACTED_CLASS = "talked to: class ";

	private static final String HOST = "127.0.0.1";

	/**
	 * The number of members that the node contacts before the first heap measurement.
	 * One-time allocations then happen early and do not count as per-member cost.
	 */
	private static final int WARM_UP_MEMBERS = 20;

	private static final int RATE = 1000;

	/** The report omits classes that use fewer bytes per member than this. */
	private static final double MIN_REPORTED_BYTES = 2;

	private static final double NANOS = 1e9;

	private final CommandLineSettings settings;

	private final ExperimentResults results;

	private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

	NodeFootprintScenario(CommandLineSettings settings, ExperimentResults results) {
		this.settings = settings;
		this.results = results;
	}

	/**
	 * Runs the measurements.
	 * @param released whether to measure the latest release instead of the current engine
	 */
	void run(boolean released) throws IOException, InterruptedException, TimeoutException {
		int port = freePort();
		// Make every full GC compact the whole heap. Otherwise the JVM fills gaps with
		// int arrays, which the class histogram counts.
		JavaCommand command = JavaCommand.of(ProfiledNodeProcess.class, HOST, port)
			.withOptions("-Xmx2g", "-XX:TieredStopAtLevel=4", "-XX:+UseSerialGC", "-XX:MarkSweepAlwaysCompactCount=1");
		try (ChildProcess node = released ? ReleasedEngine.start(command, this.lines::add)
				: command.start(this.lines::add);
				SimulatedPeers peers = new SimulatedPeers(this.settings.number("members"),
						new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
			await("started");
			measureHeap(node, peers);
			measureCpu(node, peers);
		}
	}

	private static int freePort() throws IOException {
		try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
			return socket.getLocalPort();
		}
	}

	private void measureHeap(ChildProcess node, SimulatedPeers peers)
			throws IOException, InterruptedException, TimeoutException {
		peers.ping(WARM_UP_MEMBERS, WARM_UP_MEMBERS, Duration.ofSeconds(1), true);
		ask(node, "probe");
		histogram(node);
		Map<String, Long> before = histogram(node);
		int first = members(node);
		int all = peers.uris().size() + 1;
		long deadline = System.nanoTime() + Duration.ofSeconds(this.settings.number("patience")).toNanos();
		while (members(node) < all) {
			if (System.nanoTime() > deadline) {
				throw new TimeoutException("The node knows " + members(node) + " of " + all + " members");
			}
			peers.announce();
		}
		add(MEMBERS, all);
		// Keep pinging until the node has finished gossiping about the new members
		peers.ping(WARM_UP_MEMBERS, RATE, Duration.ofSeconds(this.settings.number("quiet") / 2), false);
		compare(before, histogram(node), all - first, KNOWN, KNOWN_CLASS);
		System.out.println(ask(node, "probe") + " of " + (all - 1));
		// Allow an extra second so that every member sends a PING
		peers.ping(peers.uris().size(), RATE, Duration.ofSeconds(peers.uris().size() / RATE + 2), true);
		TimeUnit.SECONDS.sleep(1);
		compare(before, histogram(node), all - first, CONTACTED, CONTACTED_CLASS);
	}

	private int members(ChildProcess node) throws IOException, InterruptedException, TimeoutException {
		return Integer.parseInt(ask(node, MEMBERS).replaceFirst(".* ", ""));
	}

	private String ask(ChildProcess node, String command) throws IOException, InterruptedException, TimeoutException {
		node.send(command);
		return await(command.equals("probe") ? "probed" : command);
	}

	private Map<String, Long> histogram(ChildProcess node) throws IOException, InterruptedException, TimeoutException {
		node.send("histogram");
		Map<String, Long> histogram = new HashMap<>();
		for (String line = await(""); !line.equals("end"); line = await("")) {
			String[] fields = line.split(" ", 3);
			if (fields[0].equals("class")) {
				histogram.merge(fields[2], Long.parseLong(fields[1]), Long::sum);
			}
		}
		return histogram;
	}

	private String await(String prefix) throws InterruptedException, TimeoutException {
		while (true) {
			String line = this.lines.poll(this.settings.number("patience"), TimeUnit.SECONDS);
			if (line == null) {
				throw new TimeoutException("The node does not answer");
			}
			if (line.startsWith(prefix)) {
				return line;
			}
		}
	}

	private void compare(Map<String, Long> before, Map<String, Long> after, int members, String metric, String prefix) {
		Map<String, Long> growth = new HashMap<>(after);
		before.forEach((name, bytes) -> growth.merge(name, -bytes, Long::sum));
		add(metric, (double) growth.values().stream().mapToLong(Long::longValue).sum() / members);
		growth.entrySet()
			.stream()
			.sorted(Map.Entry.<String, Long>comparingByValue().reversed())
			.filter((entry) -> entry.getValue() > MIN_REPORTED_BYTES * members)
			.forEach((entry) -> add(prefix + entry.getKey(), (double) entry.getValue() / members));
	}

	private void measureCpu(ChildProcess node, SimulatedPeers peers) throws IOException, InterruptedException {
		Duration time = Duration.ofSeconds(this.settings.number("quiet"));
		peers.ping(peers.uris().size(), RATE, time.dividedBy(2), false);
		measureCpuAtRate(node, peers, RATE, time.dividedBy(2), BUSY, BUSY_RATE);
		measureCpuAtRate(node, peers, 1, time, QUIET, QUIET_RATE);
	}

	private void measureCpuAtRate(ChildProcess node, SimulatedPeers peers, int rate, Duration time, String metric,
			String rateMetric) throws IOException, InterruptedException {
		List<Long> pid = List.of(node.pid());
		ProcessCpuTime cpu = ProcessCpuTime.of(pid);
		long answers = peers.acks();
		long begin = System.nanoTime();
		peers.ping(peers.uris().size(), rate, time, false);
		double seconds = (System.nanoTime() - begin) / NANOS;
		add(metric, ProcessCpuTime.of(pid).secondsSince(cpu) * 1000 / seconds);
		add(rateMetric, (peers.acks() - answers) / seconds);
	}

	private void add(String metric, double value) {
		System.out.printf("%s: %s %.2f%n", GROUP, metric, value);
		this.results.add(GROUP, metric, value);
	}

	/** Writes the report section, unless there are no results. */
	static void write(ExperimentResults results, ExperimentResults release, MarkdownPageBuilder section) {
		if (results.sample(GROUP, KNOWN).isEmpty() && results.failures().isEmpty()) {
			return;
		}
		section.heading(3, "One node that knows many members")
			.paragraph(
					"The table shows the bytes of heap that a node needs for each member without metadata. A member is either only *known* from gossip, or the node has *talked to* it by exchanging PINGs.");
		results.failures().forEach((failure) -> section.paragraph("Ended: " + failure));
		if (results.sample(GROUP, CONTACTED).isEmpty()) {
			return;
		}
		release.failures().forEach((failure) -> section.paragraph("The release ended: " + failure));
		List<List<String>> rows = new ArrayList<>(List.of(heapRow(SavedResults.buildOf(results), results)));
		if (!release.sample(GROUP, CONTACTED).isEmpty()) {
			rows.add(heapRow(ReleasedEngine.BUILD, release));
		}
		section.table(List.of("build", "members", "known, bytes", "talked to, bytes"), rows);
		section.file("heap", List.of("class", "known, bytes", "talked to, bytes"), classes(results));
		if (!results.sample(GROUP, QUIET).isEmpty()) {
			double perPing = (median(results, BUSY) - median(results, QUIET))
					/ (median(results, BUSY_RATE) - median(results, QUIET_RATE)) * 1000;
			section
				.file("pings", List.of("PINGs", "CPU ms"),
						List.of(QUIET, BUSY)
							.stream()
							.map((metric) -> List.of(ReportNumberFormat.count(Math.rint(rate(results, metric))),
									ReportNumberFormat.fixed(median(results, metric), 2)))
							.toList())
				.paragraph("With build `" + SavedResults.buildOf(results) + "`, receiving and answering one PING takes "
						+ ReportNumberFormat.fixed(perPing, 1) + " µs, system calls included.");
		}
	}

	private static List<String> heapRow(String build, ExperimentResults results) {
		return List.of("`" + build + "`", ReportNumberFormat.count(median(results, MEMBERS)),
				ReportNumberFormat.count(Math.rint(median(results, KNOWN))),
				ReportNumberFormat.count(Math.rint(median(results, CONTACTED))));
	}

	private static double rate(ExperimentResults results, String metric) {
		return median(results, metric.equals(QUIET) ? QUIET_RATE : BUSY_RATE);
	}

	private static double median(ExperimentResults results, String metric) {
		return results.sample(GROUP, metric).median();
	}

	private static List<List<String>> classes(ExperimentResults results) {
		List<String> metrics = results.metrics(GROUP);
		return Stream.of(CONTACTED_CLASS, KNOWN_CLASS)
			.flatMap((prefix) -> metrics.stream()
				.filter((metric) -> metric.startsWith(prefix))
				.map((metric) -> metric.substring(prefix.length())))
			.distinct()
			.sorted(Comparator.comparingDouble((String name) -> -bytes(results, CONTACTED_CLASS + name)))
			.map((name) -> List.of("`" + name + "`",
					ReportNumberFormat.fixed(results.sample(GROUP, KNOWN_CLASS + name).median(), 1),
					ReportNumberFormat.fixed(results.sample(GROUP, CONTACTED_CLASS + name).median(), 1)))
			.toList();
	}

	private static double bytes(ExperimentResults results, String metric) {
		return results.sample(GROUP, metric).isEmpty() ? 0 : median(results, metric);
	}

}
