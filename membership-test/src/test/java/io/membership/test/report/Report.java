package io.membership.test.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The report as a file in Markdown and its plots, made of whatever results there are.
 */
final class Report {

	private static final String FILE = "simulation.md";

	private static final String INTRODUCTION = """
			# What simulation shows

			This page shows how fast the mesh notices changes, how often it is wrong, and what it sends. The real engine runs
			with its real datagrams [in memory and in virtual time](testing.md#a-simulated-mesh), so the same command gives the
			same figures on every machine.

			| in the tables | means |
			| --- | --- |
			| N | the number of members |
			| off | all [extensions](extensions.md) are off: the protocol of the reference, Tarantool's |
			| all on | all extensions are on but [lifelines](extensions.md#lifelines) |
			| log10(N) | the suspect timeout is 3 s × max(1, log10(N)) instead of 3 s: `membership.suspicion-scaling` |
			| p99 | 99 of 100 values are not larger |
			| never | not within the time that the experiment allows; this counts as the largest value |

			Unless a section says otherwise, the network is local (0.2 to 0.5 ms one way) and all other options have their
			defaults. More figures, and how to repeat all of this, are in the [appendix](#appendix).
			""";

	private static final String REPETITION = """
			```shell
			%s
			```

			%s

			Each experiment keeps its results in a file of its own. To run only some of them, add
			`-Dmembership.report.experiments=` and their names, separated by commas. `none` writes the page from the results
			that are there. `-Dmembership.report.output` chooses another directory.

			Each line of a table has the seeds 1, 2, 3 and so on. Percentiles are nearest ranks.
			""";

	private final Scale scale;

	private final Laboratory laboratory;

	Report(Scale scale, Laboratory laboratory) {
		this.scale = scale;
		this.laboratory = laboratory;
	}

	void write(List<Experiment> experiments, Path directory) throws IOException {
		Map<String, LinePlot> plots = new LinkedHashMap<>();
		List<Goal> goals = new ArrayList<>();
		StringBuilder sections = new StringBuilder();
		Section appendix = new Section().heading(2, "Appendix").heading(3, "How to repeat it").paragraph(repetition());
		writeEffects(experiments, appendix);
		Section machine = new Section();
		List<List<String>> times = new ArrayList<>();
		Results all = new Results();
		for (Experiment experiment : experiments) {
			Results results = this.laboratory.results(experiment);
			Section section = new Section().heading(2, experiment.title());
			write(experiment, results, section, appendix);
			experiment.writeAboutTheMachine(results, machine);
			sections.append(section);
			plots.putAll(section.plots());
			goals.addAll(section.goals());
			all.addTime(results.wallSeconds(), results.processorSeconds());
			times.add(times(experiment.id(), results));
		}
		times.add(times("all", all));
		appendix.heading(3, "The machine")
			.paragraph(
					"Only the figures of this section are different each time. The simulations ran on a machine with "
							+ Runtime.getRuntime().availableProcessors() + " processors, one on each.");
		if (!machine.goals().isEmpty()) {
			appendix.table(machine.goals());
		}
		appendix.table(List.of("experiment", "seconds", "seconds of a processor"), times);
		Files.createDirectories(directory);
		Files.writeString(directory.resolve(FILE),
				INTRODUCTION + "\n" + summary(goals) + sections + appendix.toString().stripTrailing() + "\n");
		write(plots, directory.resolve(Section.IMAGES));
	}

	/** Writes what each extension brings without the others. */
	private void writeEffects(List<Experiment> experiments, Section appendix) throws IOException {
		Map<Setting, Map<String, String>> effects = new LinkedHashMap<>();
		Setting.each().forEach((setting) -> effects.put(setting, new LinkedHashMap<>()));
		for (Experiment experiment : experiments) {
			Results results = this.laboratory.results(experiment);
			if (!results.isEmpty()) {
				effects.forEach((setting, row) -> row.putAll(experiment.effects(setting, results, this.scale)));
			}
		}
		List<String> header = new ArrayList<>(List.of(""));
		header.addAll(effects.getOrDefault(Setting.OFF, Map.of()).keySet());
		if (header.size() > 1) {
			appendix.heading(3, "Each extension alone")
				.paragraph(
						"Each row has only the named extension on. Meshes have 100 members and no loss. Figures are as above:"
								+ " seconds until all know of a change, and means per run.")
				.table(header, effects.entrySet().stream().map((setting) -> {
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

	private void write(Experiment experiment, Results results, Section section, Section appendix) {
		if (results.isEmpty()) {
			section.paragraph("Not run.");
			return;
		}
		experiment.write(results, this.scale, section);
		if (!results.failures().isEmpty()) {
			section.paragraph("**Simulations that failed:** " + String.join("; ", results.failures()));
		}
		experiment.writeDetails(results, this.scale, appendix);
	}

	private String repetition() {
		String command = "mvn verify -pl membership-core,membership-test -Dsurefire.failIfNoSpecifiedTests=false"
				+ " \\\n\t-Dtest=SimulationReportTests \"-DargLine=-Xmx16g -XX:+UseParallelGC\" -Dmembership.report=";
		return REPETITION.formatted(command + this.scale.name().toLowerCase(Locale.ROOT), this.scale.pick(
				"These are figures for a first look; those of `-Dmembership.report=full` are reliable.",
				"This takes one to three hours and writes this page. `quick` instead of `full` runs fewer and smaller"
						+ " simulations in a few minutes,\nand writes to `membership-test/target/simulation/quick`."));
	}

	private static Section summary(List<Goal> goals) {
		long met = goals.stream().filter(Goal::met).count();
		return new Section().heading(2, "Goals").paragraph(met + " of " + goals.size() + " are met.").table(goals);
	}

	private static void write(Map<String, LinePlot> plots, Path directory) throws IOException {
		Files.createDirectories(directory);
		for (Map.Entry<String, LinePlot> plot : plots.entrySet()) {
			Files.writeString(directory.resolve(plot.getKey() + ".svg"), plot.getValue().toSvg());
		}
	}

}
