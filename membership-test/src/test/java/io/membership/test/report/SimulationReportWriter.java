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
			# What simulation shows

			The real engine runs [in memory and in virtual time](testing.md#a-simulated-mesh), with default options and 200 to 500 µs of latency. Except for owners of keys, the network carries no TCP, so there are no lifelines.
			N is the number of members. *Off* means without [extensions](extensions.md), *all on* with all, and *log10(N)* with
			`membership.suspicion-scaling`. A false positive is a healthy member that another healthy member declares dead. Each experiment's
			[class](../membership-test/src/test/java/io/membership/test/report) has its exact method.
			""";

	private static final String HOW_TO_REPEAT = """
			```shell
			mvn verify -pl membership-core,membership-test -Dsurefire.failIfNoSpecifiedTests=false \\
				-Dtest=SimulationReportTests "-DargLine=-Xmx16g -XX:+UseParallelGC" -Dmembership.report=%s
			```

			`full` takes about an hour on two processors and writes this page; `quick` takes minutes and writes to `membership-test/target/simulation/quick`.
			`-Dmembership.report.experiments=` chooses experiments, and `-Dmembership.report.output` the directory.""";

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
			.paragraph(goals.stream().filter(PerformanceGoal::met).count() + " of " + goals.size() + " are met.")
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
