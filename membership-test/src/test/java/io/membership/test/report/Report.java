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
final class Report {

	private static final String PAGE = "simulation";

	private static final String INTRODUCTION = """
			# What simulation shows

			The real engine runs [in memory and in virtual time](testing.md#a-simulated-mesh), with default options and 200 to 500 µs of latency. Except for owners of keys, the network carries no TCP, so there are no lifelines.
			N is the number of members. *Off* means without [extensions](extensions.md), *all on* with all, and *log10(N)* with
			`membership.suspicion-scaling`. A false positive is a healthy member that another healthy member declares dead. Each experiment's
			[class](../membership-test/src/test/java/io/membership/test/report) has its exact method.
			""";

	private static final String REPETITION = """
			```shell
			mvn verify -pl membership-core,membership-test -Dsurefire.failIfNoSpecifiedTests=false \\
				-Dtest=SimulationReportTests "-DargLine=-Xmx16g -XX:+UseParallelGC" -Dmembership.report=%s
			```

			`full` takes about an hour on two processors and writes this page; `quick` takes minutes and writes to `membership-test/target/simulation/quick`.
			`-Dmembership.report.experiments=` chooses experiments, and `-Dmembership.report.output` the directory.""";

	private final Scale scale;

	private final Laboratory laboratory;

	Report(Scale scale, Laboratory laboratory) {
		this.scale = scale;
		this.laboratory = laboratory;
	}

	void write(List<Experiment> experiments, Path directory) throws IOException {
		Section page = new Section(PAGE).paragraph(INTRODUCTION);
		Section machine = new Section(PAGE);
		List<List<String>> times = new ArrayList<>();
		Results all = new Results();
		for (Experiment experiment : experiments) {
			Results results = this.laboratory.results(experiment);
			write(experiment, results, page.heading(2, experiment.title()));
			experiment.writeAboutTheMachine(results, machine);
			all.addTime(results.wallSeconds(), results.processorSeconds());
			times.add(times(experiment.id(), results));
		}
		times.add(times("all", all));
		List<Goal> goals = page.goals();
		page.heading(2, "Goals")
			.paragraph(goals.stream().filter(Goal::met).count() + " of " + goals.size() + " are met.")
			.file("goals", goals);
		writeEffects(experiments, page);
		page.heading(2, "How to repeat it")
			.paragraph(REPETITION.formatted(this.scale.name().toLowerCase(Locale.ROOT)))
			.file("simulator-goals", machine.goals())
			.file("simulator-times", List.of("experiment", "seconds", "seconds of a processor"), times)
			.save(directory);
	}

	/**
	 * Writes the table of the effect of each single extension, for 100 members without
	 * packet loss.
	 */
	private void writeEffects(List<Experiment> experiments, Section page) throws IOException {
		Map<EngineSetting, Map<String, String>> effects = new LinkedHashMap<>();
		EngineSetting.each().forEach((setting) -> effects.put(setting, new LinkedHashMap<>()));
		for (Experiment experiment : experiments) {
			Results results = this.laboratory.results(experiment);
			if (!results.isEmpty()) {
				effects.forEach((setting, row) -> row.putAll(experiment.effects(setting, results, this.scale)));
			}
		}
		List<String> header = new ArrayList<>(List.of(""));
		header.addAll(effects.getOrDefault(EngineSetting.OFF, Map.of()).keySet());
		if (header.size() > 1) {
			page.file("each-extension-alone", header, effects.entrySet().stream().map((setting) -> {
				List<String> row = new ArrayList<>(List.of(setting.getKey().name()));
				row.addAll(setting.getValue().values());
				return row;
			}).toList());
		}
	}

	private static List<String> times(String what, Results results) {
		return List.of(what, Numbers.count(Math.rint(results.wallSeconds())),
				Numbers.count(Math.rint(results.processorSeconds())));
	}

	private void write(Experiment experiment, Results results, Section section) {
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
