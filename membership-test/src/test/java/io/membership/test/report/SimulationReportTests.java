package io.membership.test.report;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Tests for {@link SimulationReport}. To write the real report, set {@code
 * -Dmembership.report=full}.
 */
class SimulationReportTests {

	private final SimulationExperiment tiny = new SimulationExperiment() {

		@Override
		public String id() {
			return "tiny";
		}

		@Override
		public String title() {
			return "A tiny experiment";
		}

		@Override
		public List<SimulationJob> jobs(ExperimentScale scale) {
			return List.of(TarantoolParityExperiment.job(5, 1), TarantoolParityExperiment.job(5, 2));
		}

		@Override
		public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
			SampleDistribution dead = results.sample("5", "dead.all");
			section
				.table(List.of("runs", "dead at all"),
						List.of(List.of(ReportNumberFormat.count(dead.size()), ReportNumberFormat.seconds(dead.max()))))
				.plot("tiny", new LinePlot("Dead at all", "seconds", "% of runs").distribution("N=5", dead))
				.goals(PerformanceGoal.atMost("dead at all within 10 s", 10, dead.max(), "s"));
		}

	};

	@TempDir
	Path directory;

	@Test
	void sameSeedsProduceTheSameReport() throws Exception {
		String first = report(this.directory.resolve("first"));
		String second = report(this.directory.resolve("second"));
		assertThat(first).isEqualTo(second).contains("| 2 | ");
		assertThat(this.directory.resolve("first/images/simulation/tiny.svg"))
			.hasSameTextualContentAs(this.directory.resolve("second/images/simulation/tiny.svg"));
	}

	@Test
	void goalsAreSummarized() throws Exception {
		assertThat(report(this.directory)).contains("1 of 1 are met.").contains("(simulation/goals.tsv)");
		assertThat(this.directory.resolve("simulation/goals.tsv")).content().contains("\ndead at all within 10 s\t");
	}

	@Test
	void unknownExperimentIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(
				() -> SimulationReport.write(ExperimentScale.QUICK, this.directory, this.directory, List.of("parrity")))
			.withMessageContaining("parity");
	}

	@Test
	void missingResultsAreMarkedAsNotRun() throws Exception {
		SimulationReport.write(ExperimentScale.QUICK, this.directory, this.directory, List.of("none"));
		assertThat(this.directory.resolve("simulation.md")).content()
			.contains("## Parity with Tarantool")
			.contains("Not run.");
	}

	@Test
	void exceptionIsRecordedAsAFailure() {
		ExperimentResults results = new SimulationJob("group", 7, (seed, recorder) -> {
			recorder.add("before", 1);
			throw new IllegalStateException("broken\nengine");
		}).run();
		assertThat(results.failures()).containsExactly("group with seed 7: broken engine");
		assertThat(results.sample("group", "before").size()).isEqualTo(1);
	}

	@Test
	void resultsRoundTripThroughAFile() throws Exception {
		Path file = this.directory.resolve("results.tsv");
		ExperimentResults results = TarantoolParityExperiment.job(5, 3).run();
		results.addFailure("something");
		results.save(file);
		ExperimentResults loaded = ExperimentResults.load(file);
		assertThat(loaded.sample("5", "dead.all").values()).isEqualTo(results.sample("5", "dead.all").values());
		assertThat(loaded.failures()).containsExactly("something");
		assertThat(loaded.wallSeconds()).isEqualTo(results.wallSeconds());
		assertThat(loaded.cpuSeconds()).isEqualTo(results.cpuSeconds());
	}

	private String report(Path output) throws Exception {
		ExperimentRunner runner = new ExperimentRunner(output.resolve("results"), ExperimentScale.QUICK, System.err);
		runner.run(List.of(this.tiny));
		new SimulationReportWriter(ExperimentScale.QUICK, runner).write(List.of(this.tiny), output);
		return Files.readString(output.resolve("simulation.md"));
	}

	@Test
	@EnabledIfSystemProperty(named = "membership.report", matches = "quick|full")
	void writeTheReport() throws Exception {
		ExperimentScale scale = ExperimentScale
			.valueOf(System.getProperty("membership.report").toUpperCase(Locale.ROOT));
		String output = System.getProperty("membership.report.output",
				scale.pick("target/simulation/quick", "../docs"));
		String names = System.getProperty("membership.report.experiments", "");
		SimulationReport.write(scale, Path.of(output), Path.of("target/simulation"),
				names.isEmpty() ? List.of() : Arrays.asList(names.split(",", -1)));
		assertThat(Path.of(output, "simulation.md")).exists();
	}

}
