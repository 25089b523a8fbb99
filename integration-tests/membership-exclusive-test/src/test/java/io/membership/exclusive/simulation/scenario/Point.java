package io.membership.exclusive.simulation.scenario;

/**
 * Where a fault hits an instance. A fault with a point waits for the first instance that
 * passes it. "Before" means that a statement is on its way to the server, and "after"
 * that its answer is on the way back.
 */
public enum Point {

	/** The fault begins at its time. */
	ANYWHERE,

	BEFORE_SESSION_END, BEFORE_ACQUISITION, AFTER_ACQUISITION,

	/** The holder records that a former holder's run was interrupted. */
	BEFORE_ORPHAN_END,

	BEFORE_RUN_START, AFTER_RUN_START,

	/** The job's own code is entered. */
	RUN_BEGINS,

	BEFORE_FENCE, AFTER_FENCE, AFTER_COMMIT, BEFORE_RUN_END, BEFORE_RELEASE

}
