package io.membership.test.report;

import java.util.List;
import java.util.Map;

/**
 * One experiment of the simulation report. It defines the simulations to run and writes
 * its section of the report.
 */
interface Experiment {

	/** Returns the name that is used on the command line and in file names. */
	String id();

	/** Returns the heading of the section. */
	String title();

	/** Returns all simulations, in the order in which their results are merged. */
	List<Job> jobs(Scale scale);

	/** Writes the section. The same results must produce the same text. */
	void write(Results results, Scale scale, Section section);

	/**
	 * Returns the results of one configuration by column heading, for the table that
	 * compares all extensions.
	 */
	default Map<String, String> effects(EngineSetting setting, Results results, Scale scale) {
		return Map.of();
	}

	/** Writes detailed tables to files next to the page. */
	default void writeDetails(Results results, Scale scale, Section section) {
	}

	/**
	 * Returns whether this experiment also measures real time and memory, and therefore
	 * must run alone.
	 */
	default boolean measuresTheMachine() {
		return false;
	}

	/** Writes the real-time and memory measurements, which differ from run to run. */
	default void writeAboutTheMachine(Results results, Section section) {
	}

}
