package io.membership.benchmark;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

import io.membership.test.report.ExperimentResults;
import io.membership.test.report.MarkdownPageBuilder;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link PerformanceGoals}, with synthetic results.
 */
class PerformanceGoalsTests {

	private final Map<String, Map<Integer, ExperimentResults>> clusters = new LinkedHashMap<>();

	private final ExperimentResults micro = new ExperimentResults();

	private final ExperimentResults remote = new ExperimentResults();

	@Test
	void reportIsEmptyWithoutResults() {
		assertThat(report()).isEmpty();
	}

	@Test
	void theMedianAndTheBestPeerDecide() {
		addResults("membership", 20, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 0.3, 0.25, 9);
		addResults("membership-gcm", 20, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 0.1);
		addResults("scalecube", 20, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, Double.POSITIVE_INFINITY);
		addResults("serf", 20, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 1.6, 1.4, 5);
		assertThat(report()).contains("1 of 1 are met", "\t0.30 s\tSerf: 1.60 s\tmet\n");
		addResults("hazelcast", 20, BenchmarkScenarios.KILL + BenchmarkScenarios.LAST, 0.3);
		assertThat(report()).contains("0 of 1 are met", "\t0.30 s\tHazelcast: 0.30 s\tmissed\n");
	}

	@Test
	void timeoutMissesTheGoal() {
		addResults("membership", 20, BenchmarkScenarios.STOP + BenchmarkScenarios.LAST, Double.POSITIVE_INFINITY);
		assertThat(report()).contains("\tnever\t–\tmissed\n");
	}

	@Test
	void theSizeThatIsFurthestFromTheGoalDecides() {
		addResults("membership", 20, BenchmarkScenarios.BYTES, 150);
		addResults("membership", 50, BenchmarkScenarios.BYTES, 201);
		addResults("membership", 100, BenchmarkScenarios.BYTES, 180);
		addResults("memberlist", 20, BenchmarkScenarios.BYTES, 100);
		addResults("memberlist", 50, BenchmarkScenarios.BYTES, 201);
		assertThat(report()).contains("\t≤ 200 bytes at any N\t201 bytes (N = 50)\tmemberlist: 201 bytes\tmissed\n",
				"\t≤ 1.35 × at any N\t1.50 × (N = 20)\tmemberlist: 100 bytes\tmissed\n");
	}

	@Test
	void ratiosAreOfEqualSizes() {
		addResults("membership", 20, IdleCpuComparison.CPU, 1);
		addResults("scalecube", 20, IdleCpuComparison.CPU, 3.5);
		addResults("memberlist", 50, IdleCpuComparison.CPU, 0.5);
		assertThat(report()).contains("\t≤ 1/3 × at any N\t0.29 × (N = 20)\tScaleCube cluster: 3.50 ms\tmet\n")
			.doesNotContain("memberlist: ");
	}

	@Test
	void starvationGoalNeedsACompetitorWithFalsePositives() {
		addResults("membership", 50, BenchmarkScenarios.starved("20"), 0);
		addResults("memberlist", 50, BenchmarkScenarios.starved("20"), 0);
		assertThat(report()).contains("\t0 at 20 % of a processor\tno peer has any\tmissed\n");
		addResults("membership", 50, BenchmarkScenarios.starved("10"), 0);
		addResults("scalecube", 50, BenchmarkScenarios.starved("10"), 7);
		addResults("membership", 50, BenchmarkScenarios.starved("5"), 5);
		addResults("memberlist", 50, BenchmarkScenarios.starved("5"), 9);
		assertThat(report()).contains("\t0 at 10 % of a processor\tScaleCube cluster: 7\tmet\n");
	}

	@Test
	void competitorThatDoesNotRecoverCountsAtItsLastLimit() {
		addResults("membership", 50, BenchmarkScenarios.starved("10"), 0);
		addResults("scalecube", 50, BenchmarkScenarios.starved("10"), 7);
		addResults("membership", 50, BenchmarkScenarios.starved("5"), 0);
		assertThat(report()).contains("\t0 at 10 % of a processor\tScaleCube cluster: 7\tmet\n");
	}

	@Test
	void falsePositivesAtEveryLimitMissTheGoal() {
		addResults("membership", 50, BenchmarkScenarios.starved("10"), 3);
		addResults("scalecube", 50, BenchmarkScenarios.starved("10"), 7);
		assertThat(report()).contains("\t3 at 10 % of a processor\tScaleCube cluster: 7\tmissed\n");
	}

	@Test
	void aThousandMustBeWatchedForLongEnough() {
		watched(599, 0.5, 0);
		assertThat(report()).contains("\t0 in 599 s, 0.50 processors\t–\tmissed\n");
		watched(600.2, 0.5, 0);
		assertThat(report()).contains("\t0 in 600 s, 0.50 processors\t–\tmet\n");
		watched(600, 1.1, 0);
		assertThat(report()).contains("\tmissed\n");
		watched(600, 0.5, 1);
		assertThat(report()).contains("\tmissed\n");
	}

	private void watched(double seconds, double processors, double missed) {
		this.clusters.clear();
		addResults("membership", 1000, BenchmarkScenarios.WATCHED, seconds);
		addResults("membership", 1000, BenchmarkScenarios.WATCHED_CPU, processors);
		addResults("membership", 1000, BenchmarkScenarios.WATCHED_FALSE, missed);
	}

	@Test
	void operationsAndMemoryAreGoalsToo() {
		this.micro.add("answerAFullPing 10", Microbenchmarks.NANOS, 9000);
		this.micro.add("answerAFullPing 1000", Microbenchmarks.NANOS, 16_000);
		this.remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.KNOWN, 199.6);
		this.remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.CONTACTED, 300);
		assertThat(report()).contains("\t≤ 15 µs\t16 µs (among 1000 members)\t–\tmissed\n",
				"\t≤ 200 bytes\t200 bytes\t–\tmet\n", "\t≤ 200 bytes\t300 bytes\t–\tmissed\n");
	}

	@Test
	void explainsOnlyMissedGoals() {
		this.remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.KNOWN, 100);
		this.remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.CONTACTED, 300);
		assertThat(report()).contains("**Missed: heap per remote member that was talked to.**\nAddresses.")
			.doesNotContain("Objects.");
	}

	private void addResults(String engine, int nodes, String metric, double... values) {
		ExperimentResults results = this.clusters.computeIfAbsent(engine, (id) -> new TreeMap<>())
			.computeIfAbsent(nodes, (size) -> new ExperimentResults());
		for (double value : values) {
			results.add(nodes + " nodes", metric, value);
		}
	}

	private String report() {
		MarkdownPageBuilder section = new MarkdownPageBuilder("");
		new PerformanceGoals(this.clusters, this.micro, this.remote).write(
				MissedGoalExplanations.parse("## heap-known\n\nObjects.\n\n## heap-contacted\n\nAddresses.\n"),
				section);
		return section + String.join("", section.files().values());
	}

}
