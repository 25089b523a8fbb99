package io.membership.measure;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.membership.MemberUri;
import io.membership.MembershipBuilder;
import io.membership.MembershipCipher;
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
 * Floods one of five nodes with invalid packets, then with fake members from a sender
 * that has the key. Each node runs in its own network namespace. Prints the flooded
 * node's statistics every second, and every status other than alive. Run this measurement
 * manually, as root on Linux: <pre>
 *  mvn -B -ntp verify -pl membership-core -Dtest=FloodMeasurement -Dmembership.flood="seconds=60 rate=50000"
 * </pre>
 * <p>
 * Optional settings, with defaults:
 * <ul>
 * <li>{@code nodes=5}
 * <li>{@code rate=50000}: packets per second
 * <li>{@code seconds=60}: duration of each part
 * <li>{@code sources=1}: number of source addresses
 * <li>{@code extensions=on} or {@code off}
 * <li>{@code cipher=NONE}, {@code AES_256_CBC} or {@code AES_256_GCM}
 * <li>{@code made-up=10000}: number of fake members
 * <li>{@code max-members=10000}
 * <li>{@code limit=5000}: packets accepted per source and second
 * <li>{@code parts=junk,members}
 * </ul>
 */
final class FloodMeasurement {

	private static final int MOST_REMOVALS = 20;

	private static final String JUNK = "junk";

	private static final String MEMBERS = "members";

	private final Words words = new Words(
			Map.of("nodes", "5", "rate", "50000", "seconds", "60", "sources", "1", "extensions", "on", "cipher", "NONE",
					"made-up", "10000", "max-members", "10000", "limit", "5000", "parts", JUNK + "," + MEMBERS));

	private final Map<MemberUri, NodeSample> samples = new ConcurrentHashMap<>();

	private volatile CountDownLatch awaited = new CountDownLatch(0);

	@Test
	@EnabledIfSystemProperty(named = "membership.flood", matches = ".*")
	void measure() throws Exception {
		main(System.getProperty("membership.flood").split(" ", -1));
	}

	/**
	 * Runs the measurement and prints the results.
	 * @param arguments the settings described in the class comment
	 */
	public static void main(String[] arguments) throws Exception {
		FloodMeasurement measurement = new FloodMeasurement();
		measurement.words.read(arguments);
		measurement.run();
	}

	private void run() throws Exception {
		System.out.println(this.words + ", " + Runtime.getRuntime().availableProcessors() + " processors, Java "
				+ Runtime.version());
		FloodedNodeProcess.Kind kind = new FloodedNodeProcess.Kind(this.words.isOn("extensions"),
				MembershipCipher.valueOf(this.words.text("cipher")), this.words.number("max-members"),
				this.words.number("limit"));
		try (NamespaceNetwork network = new NamespaceNetwork();
				ProcessMesh mesh = new ProcessMesh((uri, line) -> read(line))) {
			for (int i = 1; i <= this.words.number("nodes"); i++) {
				Host host = network.host(i);
				MemberUri uri = MemberUri.of(host.address(), MembershipBuilder.DEFAULT_PORT);
				JavaCommand node = JavaCommand.of(FloodedNodeProcess.class, kind, uri);
				mesh.start(uri, host.on(node.and(mesh.members().stream().limit(1).toArray())));
			}
			Host strangers = network.addStrangers();
			mesh.awaitHealth();
			MemberUri victim = mesh.members().get(mesh.members().size() / 2);
			System.out.println("victim " + victim);
			watch(mesh, victim, 5, "before");
			if (this.words.list("parts").contains(JUNK)) {
				try (Child flooder = start(strangers, JunkProcess.class, victim.host(), this.words.number("rate"),
						this.words.number("seconds"), this.words.number("sources"))) {
					watch(mesh, victim, this.words.number("seconds"), JUNK);
					flooder.await();
				}
				watch(mesh, victim, 10, "after the junk");
			}
			if (this.words.list("parts").contains(MEMBERS)) {
				try (Child liar = start(strangers, LiarProcess.class, victim.host(), this.words.number("made-up"))) {
					liar.await();
					watch(mesh, victim, this.words.number("seconds"), MEMBERS);
				}
				remove(mesh);
				watch(mesh, victim, 5, "after all removed them");
			}
		}
	}

	/**
	 * Removes the fake members from all nodes. Several rounds are needed, because gossip
	 * spreads them again.
	 */
	private void remove(ProcessMesh mesh) throws Exception {
		int left = 1;
		for (int round = 1; round <= MOST_REMOVALS && left > 0; round++) {
			mesh.tellAll(FloodedNodeProcess.REMOVE);
			TimeUnit.SECONDS.sleep(2);
			left = sample(mesh, FloodedNodeProcess.COLLECT).values().stream().mapToInt(NodeSample::madeUp).sum();
			System.out.println("removal " + round + ": all nodes together still know made-up=" + left);
		}
	}

	private Child start(Host host, Class<?> mainClass, Object... arguments) throws IOException {
		return host.on(JavaCommand.of(mainClass, arguments).and(this.words.text("cipher"))).start(System.out::println);
	}

	/**
	 * Prints the flooded node's statistics every second, then every status other than
	 * alive.
	 */
	private void watch(ProcessMesh mesh, MemberUri victim, int seconds, String phase) throws Exception {
		long begin = Belief.now();
		NodeSample first = collected(mesh, victim);
		NodeSample before = first;
		for (int second = 1; second <= seconds; second++) {
			TimeUnit.SECONDS.sleep(1);
			NodeSample now = sample(mesh, FloodedNodeProcess.REPORT).get(victim);
			if (now != null) {
				System.out.println(phase + " " + second + ": " + now.since(before));
				before = now;
			}
		}
		System.out.println(phase + " in all: " + collected(mesh, victim).since(first));
		List<Belief> doubts = mesh.observations().doubts(begin);
		System.out.println(phase + ": seen otherwise than alive: " + (doubts.isEmpty() ? "none" : doubts));
	}

	private NodeSample collected(ProcessMesh mesh, MemberUri victim) throws Exception {
		return sample(mesh, FloodedNodeProcess.COLLECT).get(victim);
	}

	private Map<MemberUri, NodeSample> sample(ProcessMesh mesh, String command) throws Exception {
		this.awaited = new CountDownLatch(mesh.members().size());
		mesh.tellAll(command);
		if (!this.awaited.await(30, TimeUnit.SECONDS)) {
			throw new IllegalStateException("A node does not answer any more");
		}
		return this.samples;
	}

	private void read(String line) {
		NodeSample sample = NodeSample.parse(line);
		if (sample != null) {
			this.samples.put(sample.node(), sample);
			this.awaited.countDown();
		}
		else {
			System.out.println(line);
		}
	}

}
