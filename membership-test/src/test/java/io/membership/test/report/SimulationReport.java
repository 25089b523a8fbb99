package io.membership.test.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Runs the experiments and writes the simulation report. The arguments are {@code quick}
 * or {@code full}, the output directory, and optionally the names of the experiments to
 * run. The name {@code none} writes the report from stored results.
 */
final class SimulationReport {

	/** All experiments, in the order of the report. */
	static final List<SimulationExperiment> EXPERIMENTS = List.of(new TarantoolParityExperiment(),
			new SlowMembersExperiment(), new LossyMembersExperiment(), new DisseminationExperiment(),
			new EventDeliveryExperiment(), new PartitionRecoveryExperiment(), new CorruptionExperiment(),
			new GcPauseExperiment(), new KeyFailoverExperiment(), new TwoRegionExperiment(),
			new LargeClusterExperiment());

	private SimulationReport() {
	}

	public static void main(String[] args) throws IOException, InterruptedException {
		ExperimentScale scale = ExperimentScale.valueOf(args[0].toUpperCase(Locale.ROOT));
		write(scale, Path.of(args[1]), Path.of("target/simulation"), Arrays.asList(args).subList(2, args.length));
	}

	/**
	 * Runs experiments and writes the report.
	 * @param names the experiments to run, or an empty list for all; the other
	 * experiments keep their stored results
	 */
	static void write(ExperimentScale scale, Path output, Path results, List<String> names)
			throws IOException, InterruptedException {
		List<String> known = EXPERIMENTS.stream().map(SimulationExperiment::id).toList();
		names.stream().filter((name) -> !known.contains(name) && !name.equals("none")).findAny().ifPresent((name) -> {
			throw new IllegalArgumentException("Unknown experiment '" + name + "': use any of " + known);
		});
		List<SimulationExperiment> chosen = EXPERIMENTS.stream()
			.filter((experiment) -> names.isEmpty() || names.contains(experiment.id()))
			.toList();
		ExperimentRunner runner = new ExperimentRunner(results.resolve(scale.name().toLowerCase(Locale.ROOT)), scale,
				System.out);
		runner.run(chosen);
		new SimulationReportWriter(scale, runner).write(EXPERIMENTS, output);
	}

}
