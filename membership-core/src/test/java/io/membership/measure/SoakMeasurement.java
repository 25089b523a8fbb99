package io.membership.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.faults.Firewall;
import io.membership.faults.Host;
import io.membership.faults.NamespaceNetwork;
import io.membership.process.Child;
import io.membership.process.JavaCommand;
import io.membership.process.Words;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Soak test that randomly kills, pauses, moves and restarts nodes in four network
 * namespaces. Fails if a long-lived process leaks resources, a thread reports an error,
 * or the cluster does not converge at the end. Run it manually, as root on Linux: <pre>
 *  mvn -B -ntp verify -pl membership-core -Dtest=SoakMeasurement -Dmembership.soak="minutes=70"
 * </pre>
 * <p>
 * Optional settings, with defaults:
 * <ul>
 * <li>{@code minutes=70}: total duration
 * <li>{@code warm-up=10}: initial minutes that are not evaluated
 * <li>{@code sample=60}: seconds between samples
 * <li>{@code watched=6}: long-lived processes with two nodes
 * <li>{@code churned=18}: restarted processes with one node
 * <li>{@code pause=5}: mean seconds between faults
 * <li>{@code growth=10}: allowed growth per day, in percent
 * <li>{@code strangers=on} or {@code off}: whether to fill the sender caches first
 * <li>{@code firewall=PAIR}: the {@link Firewall}, which forces some TCP traffic
 * <li>{@code seed=}: the random seed
 * </ul>
 */
final class SoakMeasurement {

	private static final int HOSTS = 4;

	private static final Duration PATIENCE = Duration.ofMinutes(10);

	private final Words words = new Words(Map.of("minutes", "70", "warm-up", "10", "sample", "60", "watched", "6",
			"churned", "18", "pause", "5", "growth", "10", "strangers", "on", "firewall", "PAIR", "seed",
			String.valueOf(System.nanoTime() % 1_000_000)));

	private final Map<SoakNodes, Readings> samples = new LinkedHashMap<>();

	private final List<SoakNodes> processes = new ArrayList<>();

	private final List<MemberUri> seeds = new ArrayList<>();

	@Test
	@EnabledIfSystemProperty(named = "membership.soak", matches = ".*")
	void measure() throws Exception {
		main(System.getProperty("membership.soak").split(" ", -1));
	}

	/**
	 * Runs the measurement and prints the results.
	 * @param arguments the settings described in the class comment
	 */
	public static void main(String[] arguments) throws Exception {
		SoakMeasurement measurement = new SoakMeasurement();
		measurement.words.read(arguments);
		measurement.run();
	}

	private void run() throws Exception {
		System.out.println(this.words + ", " + Runtime.getRuntime().availableProcessors() + " processors, Java "
				+ Runtime.version());
		Path directory = Files.createTempDirectory("membership-soak");
		try (NamespaceNetwork network = new NamespaceNetwork()) {
			Firewall.valueOf(this.words.text("firewall")).raise(network, HOSTS, "input", "drop");
			startAll(network, directory);
			if (this.words.isOn("strangers")) {
				greetFrom(network.addStrangers());
			}
			churn();
			awaitAgreement();
			judge();
		}
		finally {
			this.processes.forEach(SoakNodes::close);
			delete(directory);
		}
	}

	private void startAll(NamespaceNetwork network, Path directory) throws IOException, InterruptedException {
		for (int i = 0; i < this.words.number("watched") + this.words.number("churned"); i++) {
			boolean watched = i < this.words.number("watched");
			SoakNodes process = new SoakNodes(network.host(1 + i % HOSTS), watched ? 1 : 0,
					(i % 2 == 0) ? directory.resolve("node-" + i).toString() : SoakNodeProcess.NO_SNAPSHOT,
					List.copyOf(this.seeds));
			this.processes.add(process);
			process.startAnywhere();
			if (watched) {
				this.samples.put(process, new Readings());
				this.seeds.addAll(process.staying());
			}
		}
	}

	private void greetFrom(Host strangers) throws IOException, InterruptedException {
		Child passersby = strangers.on(JavaCommand.of(Passersby.class, this.seeds.toArray()))
			.start(System.out::println);
		try (passersby) {
			passersby.await();
			if (passersby.exitValue() != 0) {
				throw new IllegalStateException("The process that fills the sender caches failed");
			}
		}
	}

	private void churn() throws Exception {
		Agenda agenda = new Agenda();
		Churn churn = new Churn(agenda, new Random(this.words.number("seed")),
				Duration.ofSeconds(this.words.number("pause")), this.processes);
		churn.next();
		agenda.every(Duration.ofSeconds(this.words.number("sample")), () -> sample(agenda.elapsed(), churn));
		agenda.runUntil(Duration.ofMinutes(this.words.number("minutes")));
		churn.end();
		System.out.println("the end: " + churn);
	}

	private void sample(Duration elapsed, Churn churn) throws IOException, InterruptedException {
		System.out.println(elapsed.toSeconds() + " s: " + churn);
		for (Map.Entry<SoakNodes, Readings> watched : this.samples.entrySet()) {
			Map<String, Long> figures = watched.getKey().sample();
			Map<String, Long> shown = new LinkedHashMap<>(figures);
			shown.keySet().removeIf((name) -> name.startsWith(Resources.OBJECTS_OF));
			System.out.println("  " + shown);
			if (elapsed.compareTo(Duration.ofMinutes(this.words.number("warm-up"))) >= 0) {
				watched.getValue().add(elapsed.toMillis() / 3.6e6, figures);
			}
		}
	}

	/** Waits until every member list contains exactly the running nodes, all alive. */
	private void awaitAgreement() throws IOException, InterruptedException {
		long begin = System.nanoTime();
		SeenViews views = views();
		while (!views.isAgreed(2 * this.words.number("watched") + this.words.number("churned"))) {
			if (System.nanoTime() - begin > PATIENCE.toNanos()) {
				throw new AssertionError("The members do not agree after " + PATIENCE + ":\n" + views.details());
			}
			System.out.println(views);
			TimeUnit.SECONDS.sleep(5);
			views = views();
		}
		System.out.println(
				"agreed after " + Duration.ofNanos(System.nanoTime() - begin).toSeconds() + " s: " + views.details());
	}

	private SeenViews views() throws IOException, InterruptedException {
		Map<MemberUri, String> views = new LinkedHashMap<>();
		for (SoakNodes process : this.processes) {
			views.putAll(process.views());
		}
		return new SeenViews(views);
	}

	private void judge() {
		Growth growth = new Growth(this.samples.values(), this.words.number("growth") / 100.0);
		System.out.println("\n" + growth);
		System.out.println("classes with growing instance counts: " + growth.foundBelow(Resources.OBJECTS_OF));
		this.samples.values().forEach((process) -> System.out.println(process.changes(Resources.OBJECTS_OF)));
		List<String> errors = new ArrayList<>();
		this.samples.values()
			.forEach((process) -> Stream.of("failures", "duplicates")
				.filter((name) -> process.max(name) > 0)
				.forEach(errors::add));
		if (!growth.found().isEmpty() || !errors.isEmpty()) {
			throw new AssertionError("Leaking metrics: " + growth.found() + ", errors: " + errors);
		}
	}

	private static void delete(Path directory) throws IOException {
		try (Stream<Path> files = Files.walk(directory)) {
			for (Path file : files.sorted((one, other) -> other.compareTo(one)).toList()) {
				Files.delete(file);
			}
		}
	}

}
