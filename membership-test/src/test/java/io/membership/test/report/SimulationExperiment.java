package io.membership.test.report;

import java.util.List;
import java.util.Map;

/**
 * One experiment of the simulation report. It defines the simulations to run and writes
 * its section of the report.
 */
interface SimulationExperiment {

	/** Returns the name that is used on the command line and in file names. */
	String id();

	/** Returns the heading of the section. */
	String title();

	/** Returns all simulations, in the order in which their results are merged. */
	List<SimulationJob> jobs(ExperimentScale scale);

	/** Writes the section. The same results must produce the same text. */
	void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section);

	/**
	 * Returns this experiment's cells in the table that compares all extensions. The
	 * cells hold the results for one configuration. The map's keys are the column
	 * headings.
	 */
	default Map<String, String> effects(EngineConfiguration setting, ExperimentResults results, ExperimentScale scale) {
		return Map.of();
	}

	/** Writes detailed tables to files next to the page. */
	default void writeDetails(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
	}

	/**
	 * Returns whether this experiment also measures real time and memory, and therefore
	 * must run alone.
	 */
	default boolean measuresRealTime() {
		return false;
	}

	/** Writes the real-time and memory measurements, which differ from run to run. */
	default void writeRealTimeResults(ExperimentResults results, MarkdownPageBuilder section) {
	}

}
