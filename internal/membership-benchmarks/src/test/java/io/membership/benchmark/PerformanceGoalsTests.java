package io.membership.benchmark;

import java.util.LinkedHashMap;
import java.util.List;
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
	void noGoalIsMetWithoutResults() {
		assertThat(report()).contains("met: 0, missed: 0,", "* 1,000 nodes form a cluster\n", "\tnot measured\n")
			.doesNotContain("\tmet\n", "\tmissed\n");
	}

	@Test
	void theMedianAndTheBestPeerDecide() {
		addResults("membership", 20, BenchmarkScenarios.ALL_FROM_LAST, 0.3, 0.25, 9);
		addResults("membership-gcm", 20, BenchmarkScenarios.ALL_FROM_LAST, 0.1);
		addResults(PerformanceGoals.RELEASE, 20, BenchmarkScenarios.ALL_FROM_LAST, 0.2);
		addResults("serf", 20, BenchmarkScenarios.ALL_FROM_LAST, 1.6, 1.4, 5);
		assertThat(report()).contains("\t0.30 s\t0.20 s\tSerf: 1.60 s\tnot measured\n");
		List.of("scalecube", "jgroups", "hazelcast", "pekko", "memberlist", "tarantool")
			.forEach((peer) -> addResults(peer, 20, BenchmarkScenarios.ALL_FROM_LAST, Double.POSITIVE_INFINITY));
		assertThat(report()).contains("\t0.30 s\t0.20 s\tSerf: 1.60 s\tmet\n");
		addResults("hazelcast", 20, BenchmarkScenarios.ALL_FROM_LAST, 0.3);
		assertThat(report()).contains("\t0.30 s\t0.20 s\tHazelcast: 0.30 s\tmissed\n");
	}

	@Test
	void timeoutMissesTheGoal() {
		addResults("membership", 20, BenchmarkScenarios.STOP + BenchmarkScenarios.LAST, Double.POSITIVE_INFINITY);
		assertThat(report()).contains("\tnever\t–\t–\tmissed\n");
	}

	@Test
	void goalRelativeToTheReleaseNeedsItsFigure() {
		addResults("membership", 1000, BenchmarkScenarios.FORMATION, 20);
		assertThat(report()).contains("\t20 s\t–\t–\tnot measured\n");
		addResults(PerformanceGoals.RELEASE, 1000, BenchmarkScenarios.FORMATION, Double.POSITIVE_INFINITY);
		assertThat(report()).contains("\t20 s\tnever\t–\tnot measured\n");
		addResults(PerformanceGoals.RELEASE, 1000, BenchmarkScenarios.FORMATION, 40);
		assertThat(report()).contains("\t20 s\t40 s\t–\tmet\n");
		addResults(PerformanceGoals.RELEASE, 1000, BenchmarkScenarios.FORMATION, 39, 39);
		assertThat(report()).contains("\t20 s\t39 s\t–\tmissed\n");
	}

	@Test
	void suspicionIsJudgedUpToAHundredNodes() {
		String metric = BenchmarkScenarios.LOST + BenchmarkScenarios.SUSPECTED + BenchmarkScenarios.LAST;
		addResults("membership", 20, metric, 0.9);
		addResults("membership", 200, metric, 2);
		assertThat(report()).contains("\t0.90 s (N = 20)\t–\t–\tnot measured\n");
		addResults("membership", 100, metric, 1.1);
		assertThat(report()).contains("\t1.10 s (N = 100)\t–\t–\tmet\n");
		addResults("membership", 50, metric, 1.2);
		assertThat(report()).contains("\t1.20 s (N = 50)\t–\t–\tmissed\n");
	}

	@Test
	void oneDeathInAnyRunMissesTheGoal() {
		addResults("membership", 20, BenchmarkScenarios.PAUSE_DEATHS, 0, 0, 0);
		assertThat(report()).contains("\tnone\t0 in 3 runs\t–\t–\tmet\n");
		addResults("membership", 100, BenchmarkScenarios.PAUSE_DEATHS, 0, 0, 1);
		assertThat(report()).contains("\tnone\t1 in 6 runs\t–\t–\tmissed\n");
	}

	@Test
	void theSizeThatIsFurthestFromTheGoalDecides() {
		addResults("membership", 20, BenchmarkScenarios.BYTES, 150);
		addResults("membership", 50, BenchmarkScenarios.BYTES, 201);
		addResults("membership", 100, BenchmarkScenarios.BYTES, 180);
		addResults("memberlist", 20, BenchmarkScenarios.BYTES, 100);
		addResults("memberlist", 50, BenchmarkScenarios.BYTES, 201);
		assertThat(report()).contains("\t≤ 131 bytes at any N\t201 bytes (N = 50)\t–\tmemberlist: 201 bytes\tmissed\n",
				"\t≤ 1.35 × at any N\t1.50 × (N = 20)\t–\tmemberlist: 100 bytes\tmissed\n");
	}

	@Test
	void ratiosAreOfEqualSizes() {
		addResults("membership", 20, IdleCpuComparison.CPU, 0.6);
		addResults("echo", 20, IdleCpuComparison.CPU, 0.5);
		addResults("memberlist", 50, IdleCpuComparison.CPU, 0.5);
		assertThat(report()).contains("\t≤ 1.25 × at any N\t1.20 × (N = 20)\t–\tsend-and-echo loop: 0.50 ms\tmet\n")
			.doesNotContain("memberlist: ");
	}

	@Test
	void starvationGoalNeedsACompetitorWithFalsePositives() {
		addResults("membership", 50, BenchmarkScenarios.starved("20"), 0);
		addResults("memberlist", 50, BenchmarkScenarios.starved("20"), 0);
		assertThat(report()).contains("\t0 at 20 % of a processor\t–\tno peer has any\tmissed\n");
		addResults("membership", 50, BenchmarkScenarios.starved("10"), 0);
		addResults("scalecube", 50, BenchmarkScenarios.starved("10"), 7);
		addResults("membership", 50, BenchmarkScenarios.starved("5"), 5);
		addResults("memberlist", 50, BenchmarkScenarios.starved("5"), 9);
		assertThat(report()).contains("\t0 at 10 % of a processor\t–\tScaleCube cluster: 7\tmet\n");
	}

	@Test
	void competitorThatDoesNotRecoverCountsAtItsLastLimit() {
		addResults("membership", 50, BenchmarkScenarios.starved("10"), 0);
		addResults("scalecube", 50, BenchmarkScenarios.starved("10"), 7);
		addResults("membership", 50, BenchmarkScenarios.starved("5"), 0);
		assertThat(report()).contains("\t0 at 10 % of a processor\t–\tScaleCube cluster: 7\tmet\n");
	}

	@Test
	void falsePositivesAtEveryLimitMissTheGoal() {
		addResults("membership", 50, BenchmarkScenarios.starved("10"), 3);
		addResults("scalecube", 50, BenchmarkScenarios.starved("10"), 7);
		assertThat(report()).contains("\t3 at 10 % of a processor\t–\tScaleCube cluster: 7\tmissed\n");
	}

	@Test
	void aThousandMustBeWatchedForLongEnough() {
		watched(599, 0.5, 0);
		assertThat(report()).contains("\t0 in 599 s, 0.50 processors\t–\t–\tnot measured\n");
		watched(600.2, 0.5, 0);
		assertThat(report()).contains("\t0 in 600 s, 0.50 processors\t–\t–\tmet\n");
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
		this.micro.add("answerAFullPing 10000", Microbenchmarks.NANOS, 16_000);
		this.remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.KNOWN, 147.4);
		this.remote.add(NodeFootprintScenario.GROUP, NodeFootprintScenario.CONTACTED, 300);
		assertThat(report()).contains("\t≤ 15 µs\t16 µs\t–\t–\tmissed\n", "\t≤ 147 bytes\t147 bytes\t–\t–\tmet\n",
				"\t≤ 194 bytes\t300 bytes\t–\t–\tmissed\n");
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
		new PerformanceGoals(this.clusters, this.micro, this.remote, new ExperimentResults()).write(
				MissedGoalExplanations.parse("## heap-known\n\nObjects.\n\n## heap-contacted\n\nAddresses.\n"),
				section);
		return section + String.join("", section.files().values());
	}

}
