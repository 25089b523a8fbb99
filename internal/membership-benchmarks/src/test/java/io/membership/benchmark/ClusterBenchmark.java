package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import io.membership.benchmark.engine.BenchmarkedEngine;
import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.process.ChildProcess;
import io.membership.process.CommandLineSettings;
import io.membership.process.JavaCommand;
import io.membership.test.report.ExperimentResults;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Benchmarks clusters of this engine and of other libraries on this machine, one at a
 * time, and writes a report. Run it manually: <pre>
 *  mvn -B -ntp verify -Pbenchmarks -pl membership-core,membership-test,:membership-benchmarks \
 *      -Dsurefire.failIfNoSpecifiedTests=false -Dtest=ClusterBenchmark -Dmembership.benchmark=light
 * </pre>
 * <p>
 * The {@code light} preset takes under five minutes, and {@code full} takes hours.
 * Settings after the preset override it:
 * <ul>
 * <li>{@code engines=membership,scalecube}; an empty list only regenerates the report
 * <li>{@code nodes=20,100}
 * <li>{@code parts=idle,watch,payload,leave,kill,stop,starve,tenth,beside,remote}
 * <li>{@code watch=600}: seconds for which the part {@code watch} counts false positives
 * in a {@code membership} cluster of 1,000 nodes
 * <li>{@code beside=5,20,50,100}: cluster sizes for the part {@code beside}, which
 * measures the idle CPU time of {@code membership}, {@code memberlist} and {@code
 * scalecube} concurrently, after a warm-up of {@code warm=900} seconds
 * <li>{@code members=9999}: simulated members for the part {@code remote}, which measures
 * one node's heap, and its CPU time over {@code quiet=60} seconds
 * <li>{@code repetitions=10}, or fewer if they exceed {@code budget=30} seconds in total
 * <li>{@code rest=6}: seconds that a node is a member before it is killed
 * <li>{@code patience=40}: timeout in seconds for convergence and detection, extended for
 * slow engines
 * <li>{@code settle=30}: minimum seconds between startup and the idle measurement, which
 * lasts {@code idle=30} seconds
 * <li>{@code starve=30}: seconds for which a cluster of 50 runs under each CPU limit in
 * {@code quota=20,10,5,3} (percent of one CPU for all nodes together). One node is then
 * killed under the same limit. Needs root on Linux.
 * <li>{@code wait=60}: maximum seconds to wait before each cluster for the CPUs to be 90%
 * idle
 * <li>{@code processes=110}: clusters that need more processes are skipped
 * <li>{@code reference=DIRECTORY}: the location of Tarantool's Lua module
 * <li>{@code output=DIRECTORY}: the location of the report
 * </ul>
 * As root on Linux, each cluster spans three {@link BenchmarkHosts hosts}, and traffic is
 * counted.
 * <p>
 * Maven downloads the Java engines, which run with a 2 GB heap and the serial collector.
 * memberlist needs the Debian packages {@code golang-go} and {@code
 * golang-github-hashicorp-memberlist-dev}, and Serf needs {@code serf}. Results are
 * saved, so engines can be measured in separate runs.
 */
public final class ClusterBenchmark {

	private static final Path RESULTS = Path.of("target", "benchmarks");

	private static final Map<String, String> FULL = Map.ofEntries(Map.entry("engines", BenchmarkedEngines.ids()),
			Map.entry("nodes", "5,20,50,100,200,500,1000"),
			Map.entry("parts", "idle,watch,payload,leave,kill,stop,starve,tenth,beside,remote"),
			Map.entry("beside", "5,20,50,100"), Map.entry("warm", "900"), Map.entry("repetitions", "10"),
			Map.entry("budget", "30"), Map.entry("patience", "40"), Map.entry("settle", "30"), Map.entry("idle", "30"),
			Map.entry("starve", "30"), Map.entry("quota", "20,10,5,3"), Map.entry("wait", "60"),
			Map.entry("watch", "600"), Map.entry("members", "9999"), Map.entry("quiet", "60"), Map.entry("rest", "6"),
			Map.entry("processes", "110"), Map.entry("reference", ""), Map.entry("output", "../../docs"));

	private static final List<String> LIGHT = List.of("engines=membership,scalecube,jgroups,hazelcast", "nodes=20",
			"parts=idle,payload,leave,kill", "repetitions=3", "budget=20", "patience=40", "settle=5", "idle=10",
			"output=target/benchmarks");

	private final CommandLineSettings settings = new CommandLineSettings(FULL);

	private String command = "";

	private void read(String given) {
		this.command = given;
		String[] arguments = given.split(" ", -1);
		if (arguments[0].equals("light")) {
			this.settings.read(LIGHT.toArray(String[]::new));
		}
		this.settings.read(arguments);
	}

	@Test
	@EnabledIfSystemProperty(named = "membership.benchmark", matches = ".*")
	void measure() throws Exception {
		JavaCommand java = JavaCommand.of(ClusterBenchmark.class, System.getProperty("membership.benchmark"))
			.withOptions("-Xmx1g");
		try (ChildProcess child = java.start((line) -> System.out.println(line))) {
			child.await();
			assertThat(child.exitValue()).isZero();
		}
	}

	/**
	 * Runs the benchmarks and writes the report.
	 * @param arguments the settings described in the class comment
	 */
	public static void main(String[] arguments) throws Exception {
		ClusterBenchmark benchmark = new ClusterBenchmark();
		benchmark.read(String.join(" ", arguments));
		System.setProperty(BenchmarkedEngines.TARANTOOL_DIRECTORY_PROPERTY, benchmark.settings.text("reference"));
		Files.createDirectories(RESULTS);
		for (String id : benchmark.settings.list("engines")) {
			BenchmarkedEngine engine = BenchmarkedEngines.of(id);
			if (engine.unavailableReason() == null) {
				benchmark.run(engine);
			}
		}
		if (benchmark.settings.list("parts").contains("beside")) {
			benchmark.runSideBySide();
		}
		if (benchmark.settings.list("parts").contains("remote")
				&& benchmark.settings.list("engines").contains(PerformanceGoals.SUBJECT)) {
			benchmark.runRemoteMembers();
		}
		new BenchmarkReport(RESULTS, MissedGoalExplanations.load()).write(Path.of(benchmark.settings.text("output")));
		Runtime.getRuntime().halt(0);
	}

	/**
	 * Measures the idle CPU time of this library, memberlist and ScaleCube at the same
	 * time. The CPU goals compare this library with those two.
	 */
	private void runSideBySide() throws IOException, InterruptedException {
		List<BenchmarkedEngine> engines = Stream
			.of(PerformanceGoals.SUBJECT, PerformanceGoals.MEMBERLIST, PerformanceGoals.SCALECUBE)
			.filter(this.settings.list("engines")::contains)
			.map(BenchmarkedEngines::of)
			.filter((engine) -> engine.unavailableReason() == null)
			.toList();
		for (int nodes : this.settings.list("beside").stream().map(Integer::valueOf).toList()) {
			awaitIdleMachine("side by side", nodes);
			try (IdleCpuComparison benchmark = new IdleCpuComparison(engines, nodes, this.settings, this::results)) {
				benchmark.run();
				benchmark.save(RESULTS);
			}
			catch (TimeoutException ex) {
				System.out.println("side by side, " + nodes + " nodes: " + ex.getMessage());
				return;
			}
		}
	}

	private void runRemoteMembers() throws IOException, InterruptedException {
		ExperimentResults results = new ExperimentResults();
		try {
			new NodeFootprintScenario(this.settings, results).run();
		}
		catch (TimeoutException | IOException ex) {
			results.addFailure(String.valueOf(ex.getMessage()));
		}
		results.save(RESULTS.resolve(NodeFootprintScenario.FILE));
	}

	/** Measures each cluster size in order, and stops at the first failure. */
	private void run(BenchmarkedEngine engine) throws IOException, InterruptedException {
		for (String nodes : this.settings.list("nodes")) {
			ExperimentResults results = results();
			long begin = System.nanoTime();
			int processes = BenchmarkCluster.processes(engine, Integer.parseInt(nodes));
			String failure = (processes <= this.settings.number("processes"))
					? attempt(engine, Integer.parseInt(nodes), results) : "it would take " + processes + " processes";
			if (failure != null) {
				System.out.println(engine.id() + " " + nodes + ": " + failure);
				results.addFailure(failure);
			}
			results.addTime((System.nanoTime() - begin) / 1e9, 0);
			System.out.printf("%s: %s nodes took %.0f s%n", engine.id(), nodes, results.wallSeconds());
			results.save(RESULTS.resolve(BenchmarkReport.file(engine.id(), nodes)));
			if (failure != null) {
				return;
			}
		}
	}

	private @Nullable String attempt(BenchmarkedEngine engine, int nodes, ExperimentResults results)
			throws IOException, InterruptedException {
		results.add(nodes + " nodes", BenchmarkScenarios.IDLE, awaitIdleMachine(engine.id(), nodes));
		try (BenchmarkCluster cluster = new BenchmarkCluster(engine,
				Duration.ofSeconds(this.settings.number("patience")))) {
			new BenchmarkScenarios(cluster, this.settings, results, nodes + " nodes").run(nodes);
			return null;
		}
		catch (TimeoutException ex) {
			return String.valueOf(ex.getMessage());
		}
	}

	private double awaitIdleMachine(String description, int nodes) throws IOException, InterruptedException {
		double idle = IdleMachineWaiter.await(ProcessHandle.current().descendants().toList(),
				Duration.ofSeconds(this.settings.number("wait")));
		System.out.printf("%s: %d nodes start when %.0f %% of the processors are idle%n", description, nodes,
				idle * 100);
		return idle;
	}

	/** Returns empty results that record the benchmark's command line. */
	private ExperimentResults results() {
		ExperimentResults results = new ExperimentResults();
		// Keep local paths out of the published report
		results.addCommand(this.command.replaceAll(" output=\\S*", "").replaceAll("reference=\\S*", "reference=…"));
		return results;
	}

}
