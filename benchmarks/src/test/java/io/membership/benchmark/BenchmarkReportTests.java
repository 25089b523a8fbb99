package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class BenchmarkReportTests {

	private static final String KILLED = BenchmarkScenarios.KILL + BenchmarkScenarios.LAST;

	@TempDir
	Path directory;

	@Test
	void publishedPageAgreesWithTheSavedResults() throws IOException {
		String page = Files.readString(Path.of("..", "docs", "benchmarks.md"));

		assertThat(new BenchmarkReport(Path.of("results")).fillTables(page)).isEqualTo(page);
	}

	@Test
	void valueIsTheMedianWithItsRange() throws IOException {
		save("serf", BenchmarkPart.KILL, KILLED, 7, 6, Double.POSITIVE_INFINITY, 12, 6.5);

		assertThat(table("failures")).contains("| Serf | 7.00 (6.00 to never) | – |");
	}

	@Test
	void valueFromFewRunsSaysSo() throws IOException {
		save("serf", BenchmarkPart.KILL, KILLED, 7, 6);

		assertThat(table("failures")).contains("6.00 (6.00 to 7.00, runs: 2)");
	}

	@Test
	void comparisonWithTheSameTimeoutIgnoresTheDefaultsOfAPeer() throws IOException {
		save("jgroups", BenchmarkPart.PAUSE, BenchmarkScenarios.SHORT_PAUSE_DEATHS, 0, 0, 0);
		save("jgroups-tuned", BenchmarkPart.PAUSE, BenchmarkScenarios.SHORT_PAUSE_DEATHS, 0, 19, 3);

		assertThat(table("same-timeout")).contains("| JGroups | – | 2 of 3 runs | – |");
	}

	@Test
	void comparisonWithTheSamePauseHasARowForEachTimeout() throws IOException {
		save("hazelcast-2000ms", BenchmarkPart.SHORT_PAUSE, BenchmarkScenarios.SHORT_PAUSE_DEATHS, 0, 19);
		save("hazelcast-3000ms", BenchmarkPart.SHORT_PAUSE, BenchmarkScenarios.SHORT_PAUSE_DEATHS, 0, 0);

		assertThat(table("same-pause")).contains("| Hazelcast | 2.00 | 1 of 2 runs | – |",
				"| Hazelcast | 3.00 | 0 of 2 runs | – |");
	}

	private void save(String engine, BenchmarkPart part, String metric, double... values) throws IOException {
		ExperimentResults results = new ExperimentResults();
		for (double value : values) {
			results.add(BenchmarkReport.NODES + " nodes", metric, value);
		}
		results.save(this.directory.resolve(BenchmarkReport.fileName(engine, BenchmarkReport.NODES, part)));
	}

	private String table(String name) throws IOException {
		return new BenchmarkReport(this.directory).fillTables("<!-- begin: " + name + " -->\n<!-- end -->");
	}

}
