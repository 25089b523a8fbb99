package io.membership.measure;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipBuilder;
import io.membership.faults.Host;
import io.membership.faults.NamespaceNetwork;
import io.membership.process.Belief;
import io.membership.process.Child;
import io.membership.process.JavaCommand;
import io.membership.process.ProcessMesh;
import io.membership.process.Words;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Measures how quickly a cluster detects a killed, paused or resumed process, and how
 * quickly many nodes in one process converge. The hosts are network namespaces. Run this
 * measurement manually, as root on Linux: <pre>
 *  mvn -B -ntp verify -pl membership-core -Dtest=SocketMeasurement -Dmembership.measure="nodes=20 repetitions=10"
 * </pre>
 * <p>
 * Optional settings:
 * <ul>
 * <li>{@code nodes=20}, spread over {@code hosts=4}
 * <li>{@code killed=1}: processes killed at once on one host
 * <li>{@code repetitions=10}
 * <li>{@code extensions=on} or {@code off}
 * <li>{@code lifelines=on} or {@code off}: idle TCP connections for crash detection
 * <li>{@code doubt=on}: report a failed call to the killed node immediately (default
 * {@code off})
 * <li>{@code together=100}: nodes in one process
 * <li>{@code parts=kill,stop,together}
 * </ul>
 */
final class SocketMeasurement {

	private static final Duration PATIENCE = Duration.ofMinutes(2);

	/** The time that a host's ICMP rate limit needs to recover after a kill. */
	private static final Duration REFUSALS_RETURN = Duration.ofSeconds(6);

	private static final String KILL_SUSPECTED = "SIGKILL: suspected by the first";

	private static final String KILL_FIRST = "SIGKILL: dead for the first";

	private static final String KILL_ALL = "SIGKILL: dead for all others";

	private static final String STOP_SUSPECTED = "SIGSTOP: suspected by the first";

	private static final String STOP_FIRST = "SIGSTOP: dead for the first";

	private static final String STOP_ALL = "SIGSTOP: dead for all others";

	private static final String CONTINUE_ALL = "SIGCONT: alive for all others";

	private static final String CONTINUE_QUIET = "SIGCONT: all see all alive";

	private final Words words = new Words(Map.of("nodes", "20", "hosts", "4", "killed", "1", "repetitions", "10",
			"extensions", "on", "lifelines", "on", "doubt", "off", "together", "100", "parts", "kill,stop,together"));

	private final Figures figures = new Figures();

	private final Map<MemberUri, Host> hosts = new HashMap<>();

	private final Random random = new Random();

	SocketMeasurement() {
		this.figures.goal(KILL_ALL, 0.3);
		this.figures.goal(STOP_ALL, 5);
		this.figures.goal(CONTINUE_ALL, 3);
	}

	@Test
	@EnabledIfSystemProperty(named = "membership.measure", matches = ".*")
	void measure() throws Exception {
		main(System.getProperty("membership.measure").split(" ", -1));
	}

	/**
	 * Runs the measurement and prints a table.
	 * @param arguments the settings described in the class comment
	 */
	public static void main(String[] arguments) throws Exception {
		SocketMeasurement measurement = new SocketMeasurement();
		measurement.words.read(arguments);
		measurement.run();
	}

	private void run() throws Exception {
		if (this.words.list("parts").contains("kill") || this.words.list("parts").contains("stop")) {
			try (NamespaceNetwork network = new NamespaceNetwork();
					ProcessMesh mesh = new ProcessMesh((uri, line) -> System.out.println(line))) {
				start(network, mesh);
				measure(mesh);
			}
		}
		if (this.words.list("parts").contains("together")) {
			measureTogether();
		}
		System.out.println("\n" + this.words.number("nodes") + " processes on " + this.words.number("hosts")
				+ " hosts, " + this.words.number("together") + " nodes in one process, extensions "
				+ this.words.text("extensions") + ", lifelines " + this.words.text("lifelines") + ", "
				+ Runtime.getRuntime().availableProcessors() + " processors, Java " + Runtime.version() + "\n\n"
				+ this.figures);
	}

	private void start(NamespaceNetwork network, ProcessMesh mesh) throws Exception {
		for (int i = 0; i < this.words.number("nodes"); i++) {
			Host host = network.host(1 + i % this.words.number("hosts"));
			MemberUri uri = MemberUri.of(host.address(), MembershipBuilder.DEFAULT_PORT + i);
			this.hosts.put(uri, host);
			start(mesh, uri, mesh.members());
		}
	}

	private void start(ProcessMesh mesh, MemberUri uri, List<MemberUri> running) throws Exception {
		JavaCommand node = JavaCommand.of(NodeProcess.class, this.words.isOn("extensions"),
				this.words.isOn("lifelines"), uri);
		mesh.start(uri, this.hosts.get(uri).on(running.isEmpty() ? node : node.and(running.get(0))));
	}

	private void measure(ProcessMesh mesh) throws Exception {
		for (int i = 0; i < this.words.number("repetitions"); i++) {
			if (this.words.list("parts").contains("kill")) {
				settle(mesh, REFUSALS_RETURN);
				measureKill(mesh, anyOf(mesh));
			}
			if (this.words.list("parts").contains("stop")) {
				settle(mesh, Duration.ofSeconds(2));
				measureStop(mesh, anyOf(mesh));
			}
		}
	}

	/** Waits for convergence, then until a random point in the protocol period. */
	private void settle(ProcessMesh mesh, Duration rest) throws InterruptedException, TimeoutException {
		mesh.awaitHealth();
		TimeUnit.MILLISECONDS.sleep(rest.toMillis() + this.random.nextInt(1000));
		mesh.awaitHealth();
	}

	private MemberUri anyOf(ProcessMesh mesh) {
		return mesh.members().get(this.random.nextInt(mesh.members().size()));
	}

	private void measureKill(ProcessMesh mesh, MemberUri first) throws Exception {
		List<MemberUri> victims = Stream.concat(Stream.of(first), mesh.othersThan(first).stream())
			.filter((uri) -> uri.host().equals(first.host()))
			.limit(this.words.number("killed"))
			.toList();
		List<MemberUri> others = mesh.members().stream().filter((uri) -> !victims.contains(uri)).toList();
		long begin = Belief.now();
		victims.forEach(mesh::kill);
		if (this.words.isOn("doubt")) {
			mesh.child(others.get(0)).tell(first.toString());
		}
		noteDeath(mesh, victims, begin, KILL_SUSPECTED, KILL_FIRST, KILL_ALL);
		for (MemberUri victim : victims) {
			start(mesh, victim, others);
		}
	}

	private void measureStop(ProcessMesh mesh, MemberUri victim) throws Exception {
		Collection<MemberUri> others = mesh.othersThan(victim);
		long begin = Belief.now();
		long goesOn;
		try (Child.Stop stop = mesh.stop(victim)) {
			noteDeath(mesh, List.of(victim), begin, STOP_SUSPECTED, STOP_FIRST, STOP_ALL);
			goesOn = Belief.now();
		}
		mesh.observations()
			.await(victim + " is alive again", PATIENCE,
					() -> mesh.observations().see(others, victim, MemberStatus.ALIVE));
		long alive = mesh.observations().times(others, victim, MemberStatus.ALIVE, goesOn).getMax();
		note(CONTINUE_ALL, alive - goesOn);
		mesh.awaitHealth();
		note(CONTINUE_QUIET, mesh.observations().lastChange() - goesOn);
	}

	private void noteDeath(ProcessMesh mesh, List<MemberUri> victims, long begin, String suspected, String first,
			String all) throws InterruptedException, TimeoutException {
		List<MemberUri> others = mesh.members().stream().filter((uri) -> !victims.contains(uri)).toList();
		LongSummaryStatistics suspicions = new LongSummaryStatistics();
		LongSummaryStatistics deaths = new LongSummaryStatistics();
		for (MemberUri victim : victims) {
			mesh.observations()
				.await(victim + " is dead", PATIENCE, () -> mesh.observations().see(others, victim, MemberStatus.DEAD));
			suspicions.combine(mesh.observations().times(others, victim, MemberStatus.SUSPECT, begin));
			deaths.combine(mesh.observations().times(others, victim, MemberStatus.DEAD, begin));
		}
		if (suspicions.getCount() > 0) {
			note(suspected, suspicions.getMin() - begin);
		}
		note(first, deaths.getMin() - begin);
		note(all, deaths.getMax() - begin);
	}

	private void measureTogether() throws IOException, InterruptedException {
		String sinceFirst = this.words.number("together") + " in one process: all see all, since the first start";
		String sinceLast = this.words.number("together") + " in one process: all see all, since the last start";
		this.figures.goal(sinceFirst, 3);
		for (int i = 0; i < this.words.number("repetitions"); i++) {
			JavaCommand many = JavaCommand
				.of(ManyNodesProcess.class, this.words.isOn("extensions"), this.words.number("together"))
				.with("-Xmx512m");
			try (Child child = many.start((line) -> {
				String[] parts = line.split(" ", -1);
				if (parts[0].equals("took")) {
					note(sinceFirst, Long.parseLong(parts[1]));
					note(sinceLast, Long.parseLong(parts[2]));
				}
				else {
					System.out.println(line);
				}
			})) {
				child.await();
			}
		}
	}

	private synchronized void note(String name, long micros) {
		System.out.printf("%s: %.2f s%n", name, micros / 1e6);
		this.figures.add(name, micros);
	}

}
