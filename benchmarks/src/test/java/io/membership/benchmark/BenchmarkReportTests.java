package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.membership.benchmark.engine.BenchmarkedEngines;
import io.membership.test.report.ExperimentResults;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link BenchmarkReport}, with synthetic results.
 */
class BenchmarkReportTests {

	@TempDir
	Path directory;

	private String report = "";

	@BeforeEach
	void write() throws IOException {
		save("membership", 20, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 0.25, 0.1, 1);
		save("membership", 200, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 0.5);
		save("jgroups", 20, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, Double.POSITIVE_INFINITY);
		ExperimentResults failed = new ExperimentResults();
		failed.addFailure("all see all 1000");
		failed.addCommand("full engines=jgroups nodes=1000");
		failed.save(this.directory.resolve(SavedResults.file("jgroups", 1000, BenchmarkPart.KILL)));
		new BenchmarkReport(this.directory).write(this.directory.resolve("docs"));
		this.report = Files.readString(this.directory.resolve("docs/benchmarks.md"));
	}

	private void save(String engine, int nodes, String metric, double... values) throws IOException {
		save(engine, nodes, BenchmarkPart.KILL, "aaaa", metric, values);
	}

	private void save(String engine, int nodes, BenchmarkPart part, String build, String metric, double... values)
			throws IOException {
		ExperimentResults results = new ExperimentResults();
		results.addCommand("full nodes=" + nodes + " build=" + build);
		results.addMachine("96 processors (Model A)");
		for (double value : values) {
			results.add(nodes + " nodes", metric, value);
		}
		results.save(this.directory.resolve(SavedResults.file(engine, nodes, part)));
	}

	@Test
	void enginesHaveARowAndSizesAColumn() {
		assertThat(this.report).contains("""
				| engine | N = 20 | N = 200 |
				| --- | --- | --- |
				| membership | 0.25 | 0.50 |
				| JGroups | never | – |
				""");
	}

	@Test
	void rangesAreInAFileOfTheirOwn() throws IOException {
		assertThat(Files.readAllLines(this.directory.resolve("docs/benchmarks.tsv"))).containsExactly(
				"engine\tN\tmeasure\tmedian\tsmallest\tlargest\tmeasurements\tbuild",
				"membership\t20\tkill -9, last\t0.25\t0.1\t1\t3\taaaa",
				"membership\t200\tkill -9, last\t0.5\t0.5\t0.5\t1\taaaa",
				"jgroups\t20\tkill -9, last\tnever\tnever\tnever\t1\t" + BenchmarkedEngines.of("jgroups").title());
	}

	@Test
	void listsEngineVersionsAndFailures() throws IOException {
		assertThat(table("engines"))
			.containsPattern("jgroups\tJGroups 5\\.\\S+\tits tcp.xml[^\t]*\twith 1000 nodes: all see all 1000\n");
		assertThat(this.report).contains("| JGroups | 1000 | all see all 1000 |");
		assertThat(table("engines")).containsPattern("pekko\tApache Pekko cluster 1\\..*\tnot run\n");
	}

	@Test
	void listsSizesMeasuredByEachCommand() throws IOException {
		assertThat(table("commands")).contains("full nodes=20 build=aaaa\tmembership 20; jgroups 20\n",
				"full nodes=200 build=aaaa\tmembership 200\n", "full engines=jgroups nodes=1000\tjgroups 1000\n");
	}

	private String table(String name) throws IOException {
		assertThat(this.report).contains("(benchmarks/" + name + ".tsv)");
		return Files.readString(this.directory.resolve("docs/benchmarks/" + name + ".tsv"));
	}

	@Test
	void thePageHasFewSizesAndOnlyDefaultOptions() throws IOException {
		save("membership", 5, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 1);
		save("membership", 50, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 1);
		save("membership-gcm", 1000, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 1);
		write();
		assertThat(this.report).contains("| engine | N = 20 | N = 200 | N = 1000 |")
			.doesNotContain("| membership, encrypted");
	}

	@Test
	void releaseHasARowBesideTheCurrentEngine() throws IOException {
		save(BenchmarkedEngines.RELEASE, 20, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 0.04);
		write();
		assertThat(this.report).contains("| membership | 0.25 | 0.50 |\n| membership, release 3414fb0f | 0.04 | – |");
		assertThat(this.directory.resolve("docs/benchmarks.tsv")).content().contains("\t0.04\t1\t3414fb0f\n");
	}

	@Test
	void partsFromSeparateRunsKeepTheirBuilds() throws IOException {
		String leave = BenchmarkScenarios.LEAVE + BenchmarkScenarios.LAST;
		save("membership", 20, BenchmarkPart.LEAVE, "bbbb", leave, 0.1);
		save("membership", 200, BenchmarkPart.LEAVE, "cccc", leave, 0.2);
		write();
		assertThat(this.report.replace('\n', ' ')).containsSubsequence("## A member is killed", "from build `aaaa`.",
				"## A member leaves", "from build `bbbb` (N = 20) and build `cccc` (N = 200).");
	}

	@Test
	void deathsAreSummedOverAllRuns() throws IOException {
		save("membership", 20, BenchmarkPart.OUTAGE, "aaaa", BenchmarkScenarios.OUTAGE_DEATHS, 0, 0, 19);
		write();
		assertThat(this.report).contains("| membership | 19 in 3 runs |");
	}

	@Test
	void includesSingleNodeSection() throws IOException {
		assertThat(this.report).doesNotContain("## One node");
		ExperimentResults remote = new ExperimentResults();
		remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.MEMBERS, 10_000);
		remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.KNOWN, 150.4);
		remote.add(NodeFootprintScenario.GROUP, "known: class A", 100);
		remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.CONTACTED, 250);
		remote.add(NodeFootprintScenario.GROUP, "talked to: class A", 101);
		remote.add(NodeFootprintScenario.GROUP, "talked to: class B", 102);
		remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.QUIET, 5);
		remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.QUIET_RATE, 1);
		remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.BUSY, 55);
		remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.BUSY_RATE, 1001);
		remote.save(this.directory.resolve(NodeFootprintScenario.FILE));
		write();
		assertThat(this.report).containsSubsequence("| 10,000 | 150 | 250 |", "takes 50.0 µs");
		assertThat(table("heap")).containsSubsequence("B\t–\t102.0", "A\t100.0\t101.0");
		assertThat(table("pings")).containsSubsequence("1\t5.00", "1,001\t55.00");
	}

	@Test
	void falsePositivesAreListedByCpuLimit() throws IOException {
		save("membership", 50, BenchmarkScenarios.starved("3"), 0);
		ExperimentResults scarce = ExperimentResults
			.load(this.directory.resolve(SavedResults.file("membership", 50, BenchmarkPart.KILL)));
		scarce.add("50 nodes", BenchmarkScenarios.IDLE, 0.75);
		scarce.save(this.directory.resolve(SavedResults.file("membership", 50, BenchmarkPart.KILL)));
		write();
		assertThat(this.report).contains("| engine | false positives at 3 % |", "| membership | 0 |");
		assertThat(table("engines")).contains("busy before it ran 50 nodes (75 % idle)");
	}

	@Test
	void namesTheMachineOfTheSavedResults() {
		assertThat(this.report).containsIgnoringWhitespaces("All nodes shared 96 processors (Model A), so");
	}

	@Test
	void warnsIfTheResultsComeFromDifferentMachines() throws IOException {
		ExperimentResults other = new ExperimentResults();
		other.add("20 nodes", IdleCpuComparison.CPU, 4);
		other.addMachine("48 processors (Model B)");
		other.save(this.directory.resolve(IdleCpuComparison.file("membership", 20)));
		write();
		assertThat(this.report)
			.containsIgnoringWhitespaces("may not be comparable:** 48 processors (Model B); 96 processors (Model A).")
			.doesNotContain("All nodes shared");
	}

	@Test
	void resultsWithoutAMachineAreNotAttributedToAnotherOne() throws IOException {
		ExperimentResults other = new ExperimentResults();
		other.add("20 nodes", IdleCpuComparison.CPU, 4);
		other.save(this.directory.resolve(IdleCpuComparison.file("membership", 20)));
		write();
		assertThat(this.report).containsIgnoringWhitespaces("96 processors (Model A); an unknown machine.");
	}

	@Test
	void includesSideBySideResults() throws IOException {
		ExperimentResults beside = new ExperimentResults();
		beside.add("20 nodes", IdleCpuComparison.CPU, 4);
		beside.addCommand("full parts=beside");
		beside.save(this.directory.resolve(IdleCpuComparison.file("membership", 20)));
		write();
		assertThat(this.report).contains("| membership | 4 |", "| membership | 0.25 | 0.50 |");
		assertThat(table("commands")).contains("full parts=beside\tmembership 20\n");
	}

	@Test
	void mediansAreRoundedOnlyOnce() throws IOException {
		save("membership", 100, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 0.0748);
		write();
		assertThat(this.report).contains("| membership | 0.25 | 0.07 | 0.50 |");
	}

	@Test
	void omitsEmptyTables() {
		assertThat(this.report).contains("## A member is killed").doesNotContain("## A member leaves");
	}

	@Test
	void eachTableHasItsPlot() {
		assertThat(this.report).contains("](images/benchmarks/a-member-is-killed.svg)");
		assertThat(this.directory.resolve("docs/images/benchmarks/a-member-is-killed.svg")).exists();
	}

}
