package io.membership.test.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes the simulation report as a Markdown page with plots and tables, from the stored
 * results of the experiments.
 */
final class SimulationReportWriter {

	private static final String PAGE = "simulation";

	private static final String INTRODUCTION = """
			# Simulation results

			This page shows how the protocol behaves under faults and at cluster sizes that are hard to test on real machines. For real
			processes, see the [benchmarks](benchmarks.md).

			The real engine runs [in memory and in virtual time](testing.md#simulate-a-large-cluster), with default options and
			200 to 500 µs of latency. The simulated network carries TCP only in the experiment on key ownership. The other experiments
			therefore have no lifelines (idle TCP connections for crash detection).

			| term | meaning |
			| --- | --- |
			| N | The number of members. |
			| off | All [extensions](extensions.md) are disabled. |
			| all on | All extensions are enabled. |
			| log10(N) | `membership.suspicion-scaling` is enabled. |
			| false positive | A healthy member that another healthy member declares dead. |
			| known to all | Every running member has applied the change to its member list (*view*). |

			Each experiment's [class](../membership-test/src/test/java/io/membership/test/report) describes its exact method.
			""";

	private static final String HOW_TO_REPEAT = """
			```shell
			mvn verify -pl membership-core,membership-test -Dsurefire.failIfNoSpecifiedTests=false \\
				-Dtest=SimulationReportTests "-DargLine=-Xmx16g -XX:+UseParallelGC" -Dmembership.report=%s
			```

			The `full` scale takes about an hour on two CPUs and regenerates this page. The `quick` scale takes minutes and writes to
			`membership-test/target/simulation/quick`. Use `-Dmembership.report.experiments=` to select experiments, and
			`-Dmembership.report.output` to set the output directory.""";

	private final ExperimentScale scale;

	private final ExperimentRunner runner;

	SimulationReportWriter(ExperimentScale scale, ExperimentRunner runner) {
		this.scale = scale;
		this.runner = runner;
	}

	void write(List<SimulationExperiment> experiments, Path directory) throws IOException {
		MarkdownPageBuilder page = new MarkdownPageBuilder(PAGE).paragraph(INTRODUCTION);
		MarkdownPageBuilder machine = new MarkdownPageBuilder(PAGE);
		List<List<String>> times = new ArrayList<>();
		ExperimentResults all = new ExperimentResults();
		for (SimulationExperiment experiment : experiments) {
			ExperimentResults results = this.runner.results(experiment);
			write(experiment, results, page.heading(2, experiment.title()));
			experiment.writeRealTimeResults(results, machine);
			all.addTime(results.wallSeconds(), results.cpuSeconds());
			times.add(times(experiment.id(), results));
		}
		times.add(times("all", all));
		List<PerformanceGoal> goals = page.goals();
		page.heading(2, "Goals")
			.paragraph(goals.stream().filter(PerformanceGoal::met).count() + " of " + goals.size()
					+ " are met. The goals are the performance targets that the project has set for these experiments.")
			.file("goals", goals);
		writeEffects(experiments, page);
		page.heading(2, "How to repeat it")
			.paragraph(HOW_TO_REPEAT.formatted(this.scale.name().toLowerCase(Locale.ROOT)))
			.file("simulator-goals", machine.goals())
			.file("simulator-times", List.of("experiment", "seconds", "seconds of a processor"), times)
			.save(directory);
	}

	/**
	 * Writes the table of the effect of each single extension, for 100 members without
	 * packet loss.
	 */
	private void writeEffects(List<SimulationExperiment> experiments, MarkdownPageBuilder page) throws IOException {
		Map<EngineConfiguration, Map<String, String>> effects = new LinkedHashMap<>();
		EngineConfiguration.allVariants().forEach((setting) -> effects.put(setting, new LinkedHashMap<>()));
		for (SimulationExperiment experiment : experiments) {
			ExperimentResults results = this.runner.results(experiment);
			if (!results.isEmpty()) {
				effects.forEach((setting, row) -> row.putAll(experiment.effects(setting, results, this.scale)));
			}
		}
		List<String> header = new ArrayList<>(List.of(""));
		header.addAll(effects.getOrDefault(EngineConfiguration.OFF, Map.of()).keySet());
		if (header.size() > 1) {
			page.file("each-extension-alone", header, effects.entrySet().stream().map((setting) -> {
				List<String> row = new ArrayList<>(List.of(setting.getKey().name()));
				row.addAll(setting.getValue().values());
				return row;
			}).toList());
		}
	}

	private static List<String> times(String label, ExperimentResults results) {
		return List.of(label, ReportNumberFormat.count(Math.rint(results.wallSeconds())),
				ReportNumberFormat.count(Math.rint(results.cpuSeconds())));
	}

	private void write(SimulationExperiment experiment, ExperimentResults results, MarkdownPageBuilder section) {
		if (results.isEmpty()) {
			section.paragraph("Not run.");
			return;
		}
		experiment.write(results, this.scale, section);
		if (!results.failures().isEmpty()) {
			section.paragraph("**Simulations that failed:** " + String.join("; ", results.failures()));
		}
		experiment.writeDetails(results, this.scale, section);
	}

}
