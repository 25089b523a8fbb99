package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
		failed.save(this.directory.resolve(BenchmarkReport.file("jgroups", "1000")));
		new BenchmarkReport(this.directory, MissedGoalExplanations.parse("## kill-20\n\nThe cause is unknown."))
			.write(this.directory.resolve("docs"));
		this.report = Files.readString(this.directory.resolve("docs/benchmarks.md"));
	}

	private void save(String engine, int nodes, String metric, double... values) throws IOException {
		ExperimentResults results = new ExperimentResults();
		results.addCommand("full nodes=" + nodes);
		for (double value : values) {
			results.add(nodes + " nodes", metric, value);
		}
		results.save(this.directory.resolve(BenchmarkReport.file(engine, String.valueOf(nodes))));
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
				"engine\tN\tmeasure\tmedian\tsmallest\tlargest\tmeasurements",
				"membership\t20\tkill -9, last\t0.25\t0.1\t1\t3", "membership\t200\tkill -9, last\t0.5\t0.5\t0.5\t1",
				"jgroups\t20\tkill -9, last\tnever\tnever\tnever\t1");
	}

	@Test
	void listsEngineVersionsAndFailures() throws IOException {
		assertThat(table("engines"))
			.containsPattern("jgroups\tJGroups 5\\.\\S+\tits tcp.xml[^\t]*\tended with 1000 nodes: all see all 1000\n");
		assertThat(table("engines")).containsPattern("pekko\tApache Pekko cluster 1\\..*\tnot run\n");
	}

	@Test
	void listsSizesMeasuredByEachCommand() throws IOException {
		assertThat(table("commands")).contains("full nodes=20\tmembership 20; jgroups 20\n",
				"full nodes=200\tmembership 200\n", "full engines=jgroups nodes=1000\tjgroups 1000\n");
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
	void goalsComeFirst() {
		assertThat(this.report).containsSubsequence("## Goals", "2 of 2 are met", "## Engines");
		assertThat(this.report).doesNotContain("The cause is unknown");
	}

	@Test
	void keepsTheHandWrittenSectionOnVerifyingDeaths() throws IOException {
		MissedGoalExplanations explanations = MissedGoalExplanations.load();
		new BenchmarkReport(this.directory, explanations).write(this.directory.resolve("docs"));
		assertThat(this.directory.resolve("docs/benchmarks.md")).content()
			.contains("## The cost of verifying deaths\n\n" + explanations.of("verifying-deaths") + "\n\n## Goals");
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
			.load(this.directory.resolve(BenchmarkReport.file("membership", "50")));
		scarce.add("50 nodes", BenchmarkScenarios.IDLE, 0.75);
		scarce.save(this.directory.resolve(BenchmarkReport.file("membership", "50")));
		write();
		assertThat(this.report).contains("| engine | false positives at 3 % |", "| membership | 0 |");
		assertThat(table("engines")).contains("busy before it ran 50 nodes (75 % idle)");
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
	void omitsEmptyTables() {
		assertThat(this.report).contains("## A member is killed").doesNotContain("## A member leaves");
	}

	@Test
	void eachTableHasItsPlot() {
		assertThat(this.report).contains("](images/benchmarks/a-member-is-killed.svg)");
		assertThat(this.directory.resolve("docs/images/benchmarks/a-member-is-killed.svg")).exists();
	}

}
