package io.membership.exclusive.faults;

import java.util.Locale;

/**
 * The exclusive jobs of a {@link WorkerApplication}. Each has its own lock, and commits
 * one transaction for each step.
 */
enum WorkerJobType {

	/**
	 * A job that runs so often that the gaps between its runs measure the takeover time.
	 */
	FREQUENT(1, WorkerJobType.FREQUENT_DELAY),

	/** A cron job whose loop stops when the lease is no longer valid. */
	LOOP(4, WorkerJobType.LOOP_SECONDS * 1000),

	/**
	 * A resumable job that ignores the lease. Its fixed delay is longer than a takeover,
	 * so a new holder could start it early.
	 */
	RESUMABLE(3, WorkerJobType.RESUMABLE_DELAY);

	static final int FREQUENT_DELAY = 150;

	static final int LOOP_SECONDS = 2;

	static final int RESUMABLE_DELAY = 2000;

	/** The default of {@code Exclusive.retries()}, which all jobs keep. */
	static final int RETRIES = 1;

	final int steps;

	/** The period of the cron expression or the fixed delay, in milliseconds. */
	final int interval;

	WorkerJobType(int steps, int interval) {
		this.steps = steps;
		this.interval = interval;
	}

	boolean isCron() {
		return this == LOOP;
	}

	boolean isResumable() {
		return this == RESUMABLE;
	}

	String lock(String team) {
		return team + "-" + name().toLowerCase(Locale.ROOT);
	}

}
