package io.membership.test.report;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * One independent simulation run of an experiment.
 *
 * @param group the label that identifies the experimental conditions
 * @param seed the random seed
 * @param body the code that runs the simulation
 */
record SimulationJob(String group, long seed, Body body) {

	/**
	 * Runs the simulation. An exception is recorded as a failure in the results, so that
	 * the other jobs still run.
	 */
	ExperimentResults run() {
		ExperimentResults results = new ExperimentResults();
		ThreadMXBean thread = ManagementFactory.getThreadMXBean();
		long start = System.nanoTime();
		long cpuAtStart = thread.getCurrentThreadCpuTime();
		try {
			this.body.measure(this.seed, (metric, value) -> results.add(this.group, metric, value));
		}
		catch (RuntimeException | AssertionError ex) {
			results.addFailure(this.group + " with seed " + this.seed + ": " + ex.getMessage());
		}
		results.addTime((System.nanoTime() - start) / 1e9, (thread.getCurrentThreadCpuTime() - cpuAtStart) / 1e9);
		return results;
	}

	/** Runs a simulation and records its measurements. */
	@FunctionalInterface
	interface Body {

		void measure(long seed, Recorder recorder);

	}

	/** Collects measurements by metric name. */
	@FunctionalInterface
	interface Recorder {

		void add(String metric, double value);

		default void count(String metric, long value) {
			add(metric, (double) value);
		}

	}

}
