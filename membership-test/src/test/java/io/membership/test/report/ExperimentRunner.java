package io.membership.test.report;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs experiments and stores their results in files. Simulations are independent and
 * single-threaded, so one runs on each CPU core.
 */
final class ExperimentRunner {

	private final Path directory;

	private final ExperimentScale scale;

	private final PrintStream out;

	/**
	 * Creates a runner.
	 * @param directory the directory for the results, with one file per experiment
	 */
	ExperimentRunner(Path directory, ExperimentScale scale, PrintStream out) {
		this.directory = directory;
		this.scale = scale;
		this.out = out;
	}

	/**
	 * Runs the experiments in parallel, and then sequentially those that measure real
	 * time.
	 */
	void run(List<SimulationExperiment> experiments) throws IOException, InterruptedException {
		run(experiments.stream().filter((experiment) -> !experiment.measuresRealTime()).toList(),
				Runtime.getRuntime().availableProcessors());
		run(experiments.stream().filter(SimulationExperiment::measuresRealTime).toList(), 1);
	}

	private void run(List<SimulationExperiment> experiments, int threads) throws IOException, InterruptedException {
		ExecutorService pool = Executors.newFixedThreadPool(threads);
		try {
			Map<SimulationExperiment, List<Future<ExperimentResults>>> running = new LinkedHashMap<>();
			for (SimulationExperiment experiment : experiments) {
				List<Future<ExperimentResults>> jobs = new ArrayList<>();
				experiment.jobs(this.scale).forEach((job) -> jobs.add(pool.submit(job::run)));
				running.put(experiment, jobs);
			}
			for (SimulationExperiment experiment : experiments) {
				collectAndSave(experiment, running.getOrDefault(experiment, List.of()));
			}
		}
		finally {
			pool.shutdownNow();
		}
	}

	private void collectAndSave(SimulationExperiment experiment, List<Future<ExperimentResults>> jobs)
			throws IOException, InterruptedException {
		ExperimentResults results = new ExperimentResults();
		for (Future<ExperimentResults> job : jobs) {
			try {
				results.addAll(job.get());
			}
			catch (ExecutionException ex) {
				throw new IllegalStateException("Experiment " + experiment.id() + " failed", ex.getCause());
			}
		}
		results.save(file(experiment));
		this.out.printf(Locale.ROOT, "%s: %d simulations, %.0f s of CPU time%n", experiment.id(), jobs.size(),
				results.cpuSeconds());
		results.failures().forEach(this.out::println);
	}

	/** Loads the results of an experiment, which are empty if it has never run. */
	ExperimentResults results(SimulationExperiment experiment) throws IOException {
		return ExperimentResults.load(file(experiment));
	}

	private Path file(SimulationExperiment experiment) {
		return this.directory.resolve(experiment.id() + ".tsv");
	}

}
