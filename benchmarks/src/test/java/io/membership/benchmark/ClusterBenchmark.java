package io.membership.benchmark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import io.membership.benchmark.engine.BenchmarkedEngine;
import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.benchmark.engine.ExternalPrograms;
import io.membership.benchmark.engine.ReleasedEngine;
import io.membership.process.ChildProcess;
import io.membership.process.CommandLineSettings;
import io.membership.process.JavaCommand;
import io.membership.test.report.ExperimentResults;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.openjdk.jmh.runner.RunnerException;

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
 * <li>{@code engines=membership,scalecube}; an empty list only regenerates the report.
 * {@code membership-3414fb0f} is the latest release, and {@code echo} is the baseline of
 * the part {@code beside}.
 * <li>{@code nodes=20,100}
 * <li>{@code parts=start,kill}: any {@link BenchmarkPart}, {@code beside}, {@code remote}
 * and {@code operations}
 * <li>{@code starts=3}: clusters that the part {@code start} forms
 * <li>{@code batch=0}: nodes that join at the same time, or 0 for all. Any other value
 * omits the part {@code start}. If all nodes at once form no cluster, the failure is
 * recorded, and the other parts run on a cluster that is formed in batches of 10.
 * <li>{@code hold=10}: seconds for which all member lists must stay correct after a fault
 * <li>{@code micro=forks=2,seconds=1}: settings of {@link Microbenchmarks} for the part
 * {@code operations}
 * <li>{@code watch=600}: seconds for which the part {@code watch} counts false positives
 * in a {@code membership} cluster of 1,000 nodes
 * <li>{@code beside=5,20,50,100}: cluster sizes for the part {@code beside}, which
 * measures the idle CPU time of {@code membership}, the release, {@code echo},
 * {@code memberlist} and {@code
 * scalecube} concurrently, after a warm-up of {@code warm=900} seconds
 * <li>{@code members=9999}: simulated members for the part {@code remote}, which measures
 * one node's heap, and its CPU time over {@code quiet=60} seconds
 * <li>{@code repetitions=10}, or fewer if they exceed {@code budget=30} seconds in total
 * <li>{@code rest=6}: seconds that a node is a member before a fault
 * <li>{@code patience=40}: timeout in seconds for convergence and detection, extended for
 * slow engines
 * <li>{@code settle=30}: minimum seconds between startup and the first part. The idle
 * measurement lasts {@code idle=30} seconds
 * <li>{@code starve=30}: seconds for which a cluster of 50 runs under each CPU limit in
 * {@code quota=20,10,5,3} (percent of one CPU for all nodes together). One node is then
 * killed under the same limit. Needs root on Linux.
 * <li>{@code wait=60}: maximum seconds to wait before each cluster for the CPUs to be 90%
 * idle
 * <li>{@code processes=110}: clusters that need more processes are skipped
 * <li>{@code reference=DIRECTORY}: the location of Tarantool's Lua module
 * <li>{@code release=FILE}: the location of the released jar
 * <li>{@code build=NAME}: the build that the report names for the figures, by default the
 * last commit that changed the engine
 * <li>{@code results=DIRECTORY}: the location of the saved results
 * <li>{@code output=DIRECTORY}: the location of the report
 * </ul>
 * As root on Linux, each cluster spans three {@link BenchmarkHosts hosts}, and traffic is
 * counted. The parts {@code lost}, {@code outage} and {@code reject} need these hosts,
 * and {@code reject} also needs nftables.
 * <p>
 * Maven downloads the Java engines, which run with a 2 GB heap and the serial collector.
 * memberlist needs the Debian packages {@code golang-go} and {@code
 * golang-github-hashicorp-memberlist-dev}, and Serf needs {@code serf}.
 * <p>
 * Results are saved in one file for each engine, size and part. A run replaces only the
 * files that it measures, and writes the report from all files. The {@code full} preset
 * saves them in this module's directory {@code results}. Commit that directory together
 * with the report, so that a part can be measured again without losing the others. Mix
 * only results from the same kind of machine.
 */
public final class ClusterBenchmark {

	/** The Git pathspec of the engine's sources. */
	private static final String ENGINE_SOURCES = ":/membership-core/src/main";

	private static final List<String> PARTS = Stream
		.concat(Stream.of(BenchmarkPart.values()).map(BenchmarkPart::id), Stream.of("beside", "remote", "operations"))
		.toList();

	private static final Map<String, String> FULL = Map.ofEntries(Map.entry("engines", BenchmarkedEngines.ids()),
			Map.entry("nodes", "5,20,50,100,200,500,1000"), Map.entry("parts", String.join(",", PARTS)),
			Map.entry("starts", "3"), Map.entry("batch", "0"), Map.entry("hold", "10"), Map.entry("micro", "forks=2"),
			Map.entry("build", ""), Map.entry("release", ReleasedEngine.DEFAULT_JAR),
			Map.entry("beside", "5,20,50,100"), Map.entry("warm", "900"), Map.entry("repetitions", "10"),
			Map.entry("budget", "30"), Map.entry("patience", "40"), Map.entry("settle", "30"), Map.entry("idle", "30"),
			Map.entry("starve", "30"), Map.entry("quota", "20,10,5,3"), Map.entry("wait", "60"),
			Map.entry("watch", "600"), Map.entry("members", "9999"), Map.entry("quiet", "60"), Map.entry("rest", "6"),
			Map.entry("processes", "110"), Map.entry("reference", ""), Map.entry("results", "results"),
			Map.entry("output", "../docs"));

	private static final List<String> LIGHT = List.of("engines=membership,scalecube,jgroups,hazelcast", "nodes=20",
			"parts=start,idle,payload,leave,kill", "starts=1", "repetitions=3", "budget=20", "patience=40", "settle=5",
			"idle=10", "results=target/benchmarks", "output=target/benchmarks");

	private final CommandLineSettings settings = new CommandLineSettings(FULL);

	private String command = "";

	private void read(String given) {
		this.command = given;
		String[] arguments = given.split(" ", -1);
		if (arguments[0].equals("light")) {
			this.settings.read(LIGHT.toArray(String[]::new));
		}
		this.settings.read(arguments);
		for (String part : this.settings.list("parts")) {
			if (!PARTS.contains(part)) {
				throw new IllegalArgumentException("Unknown part '" + part + "'. Use one of " + PARTS);
			}
		}
		if (this.settings.text("build").isEmpty()) {
			this.command += " build=" + currentBuild();
		}
	}

	/** Returns the last commit that changed the engine, and marks uncommitted changes. */
	private static String currentBuild() {
		String commit = ExternalPrograms.firstOutputLine("git", "log", "-1", "--abbrev=8", "--format=%h", "--",
				ENGINE_SOURCES);
		String change = ExternalPrograms.firstOutputLine("git", "status", "--porcelain", "--", ENGINE_SOURCES);
		return commit.isEmpty() ? "unknown" : commit + (change.isEmpty() ? "" : "-dirty");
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
		System.setProperty(ReleasedEngine.JAR_PROPERTY, benchmark.settings.text("release"));
		Files.createDirectories(benchmark.resultsDirectory());
		List<BenchmarkedEngine> engines = benchmark.availableEngines();
		for (BenchmarkedEngine engine : engines) {
			benchmark.run(engine);
		}
		List<String> ids = engines.stream().map(BenchmarkedEngine::id).toList();
		List<String> parts = benchmark.settings.list("parts");
		if (parts.contains("beside")) {
			benchmark.runSideBySide(ids);
		}
		if (parts.contains("remote") && ids.contains(BenchmarkedEngines.SUBJECT)) {
			benchmark.runRemoteMembers(false);
		}
		if (parts.contains("remote") && ids.contains(BenchmarkedEngines.RELEASE)) {
			benchmark.runRemoteMembers(true);
		}
		if (parts.contains("operations") && ids.contains(BenchmarkedEngines.SUBJECT)) {
			benchmark.runOperations();
		}
		new BenchmarkReport(benchmark.resultsDirectory()).write(Path.of(benchmark.settings.text("output")));
		Runtime.getRuntime().halt(0);
	}

	private Path resultsDirectory() {
		return Path.of(this.settings.text("results"));
	}

	private List<BenchmarkedEngine> availableEngines() {
		List<BenchmarkedEngine> available = new ArrayList<>();
		for (BenchmarkedEngine engine : this.settings.list("engines").stream().map(BenchmarkedEngines::of).toList()) {
			String obstacle = engine.unavailableReason();
			if (obstacle == null) {
				available.add(engine);
			}
			else {
				System.out.println(engine.id() + " is not run: " + obstacle);
			}
		}
		return available;
	}

	/**
	 * Measures the idle CPU time of this library at the same time as that of the engines
	 * with which it is compared.
	 */
	private void runSideBySide(List<String> selected) throws IOException, InterruptedException {
		List<BenchmarkedEngine> engines = Stream
			.of(BenchmarkedEngines.SUBJECT, BenchmarkedEngines.RELEASE, BenchmarkedEngines.ECHO, "memberlist",
					"scalecube")
			.filter(selected::contains)
			.map(BenchmarkedEngines::of)
			.toList();
		if (engines.isEmpty()) {
			return;
		}
		for (int nodes : this.settings.list("beside").stream().map(Integer::valueOf).toList()) {
			awaitIdleMachine("side by side", nodes);
			try (IdleCpuComparison benchmark = new IdleCpuComparison(engines, nodes, this.settings, this::results)) {
				try {
					benchmark.run();
				}
				catch (TimeoutException | IOException ex) {
					System.out.println("side by side, " + nodes + " nodes: " + ex.getMessage());
					benchmark.addFailure("the part beside failed for one of its engines: " + ex.getMessage());
				}
				benchmark.save(resultsDirectory());
			}
		}
	}

	private void runRemoteMembers(boolean released) throws IOException, InterruptedException {
		ExperimentResults results = results();
		try {
			new NodeFootprintScenario(this.settings, results).run(released);
		}
		catch (TimeoutException | IOException ex) {
			results.addFailure(String.valueOf(ex.getMessage()));
		}
		results.save(
				resultsDirectory().resolve(released ? NodeFootprintScenario.RELEASE_FILE : NodeFootprintScenario.FILE));
	}

	/** Runs the microbenchmarks, and adds the command and build to their results. */
	private void runOperations() throws IOException, RunnerException {
		System.setProperty("membership.micro", String.join(" ", this.settings.list("micro")));
		new Microbenchmarks().measure();
		ExperimentResults results = results();
		results.addAll(ExperimentResults.load(Microbenchmarks.RESULTS));
		results.save(resultsDirectory().resolve(Microbenchmarks.FILE));
	}

	/** Measures each cluster size in order, until a size forms no cluster. */
	private void run(BenchmarkedEngine engine) throws IOException, InterruptedException {
		int failedSize = 0;
		for (int nodes : this.settings.list("nodes").stream().map(Integer::valueOf).toList()) {
			IdleMachineWaiter.kill(ProcessHandle.current().descendants().toList());
			ClusterRun run = new ClusterRun(engine, nodes, this.settings, resultsDirectory(), this::results);
			long begin = System.nanoTime();
			if (failedSize > 0 && nodes > failedSize) {
				run.skip("not tried, because " + failedSize + " nodes could not run");
			}
			else if (!run.run()) {
				failedSize = nodes;
			}
			System.out.printf("%s: %d nodes took %.0f s%n", engine.id(), nodes, (System.nanoTime() - begin) / 1e9);
		}
	}

	private void awaitIdleMachine(String description, int nodes) throws IOException, InterruptedException {
		double idle = IdleMachineWaiter.await(ProcessHandle.current().descendants().toList(),
				Duration.ofSeconds(this.settings.number("wait")));
		System.out.printf("%s: %d nodes start when %.0f %% of the processors are idle%n", description, nodes,
				idle * 100);
	}

	/** Returns empty results that record the benchmark's command line and machine. */
	private ExperimentResults results() {
		ExperimentResults results = new ExperimentResults();
		// Keep local paths out of the published report
		results.addCommand(this.command.replaceAll(" (output|results|release)=\\S*", "")
			.replaceAll("reference=\\S*", "reference=…"));
		results.addMachine(describeMachine());
		return results;
	}

	private static String describeMachine() {
		try {
			return "%d processors (%s, Java %s, %s)".formatted(Runtime.getRuntime().availableProcessors(),
					ProcFiles.cpuModel(), Runtime.version(), System.getProperty("os.name"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
