package io.membership.test.report;

/**
 * The number and size of the simulations that an experiment runs.
 */
enum ExperimentScale {

	/** A few small simulations, for a quick check. */
	QUICK,

	/** Enough simulations for the published report. */
	FULL;

	<T> T pick(T quick, T full) {
		return (this == QUICK) ? quick : full;
	}

}
