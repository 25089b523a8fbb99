package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;

/**
 * The schedule of a job, applied to the runs of all instances. Every instance's scheduler
 * keeps calling the job; these rules decide which calls run and which are caught up.
 * Times are milliseconds since 1970 by {@link #now()}, and 0 means none.
 */
interface Schedule {

	/**
	 * How long before its own start an instance looks for a missed trigger time, and how
	 * far clocks may differ.
	 */
	long HORIZON_MILLIS = Duration.ofHours(1).toMillis();

	long now();

	/** Returns the trigger time of a call by a scheduled task that began a while ago. */
	long triggerTime(long millisAgo);

	/** Returns the earliest trigger time that has no run, or {@link Long#MAX_VALUE}. */
	long due(JobHistory history);

	/**
	 * Returns whether a call by the scheduler may run.
	 * @param isInStep whether the same scheduler also made the previous run
	 */
	boolean admits(long triggerTime, JobHistory history, boolean isInStep);

	/** Returns the trigger time that a skipped call has left without a run. */
	long afterSkip(long skipped, JobHistory history);

	/**
	 * Returns the trigger time that is missed because the scheduler started recently.
	 * @param hasCalled whether the scheduler has called the job since
	 */
	long afterStart(long schedulerStart, boolean hasCalled, JobHistory history);

	/** Counts the trigger times without a run before a given one. */
	int missedBefore(long triggerTime, JobHistory history);

	/** Counts those of them that did not pass during the job's own previous run. */
	int lostBefore(long triggerTime, JobHistory history);

	String description();

}
