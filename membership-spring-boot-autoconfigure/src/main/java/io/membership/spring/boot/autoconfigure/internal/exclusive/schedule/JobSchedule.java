package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

import java.time.Duration;

/**
 * The schedule of an exclusive job, shared by all instances. Every instance's scheduler
 * keeps calling the job, and this schedule decides which calls run.
 * <p>
 * A trigger time is a time at which the job should start. A catch-up is a late run for a
 * missed trigger time. Times are milliseconds since 1970 by the clock of {@link #now()},
 * and 0 means none.
 */
public interface JobSchedule {

	/**
	 * A time limit with two uses. A starting instance makes up for a missed trigger time
	 * only if that time is more recent than this limit. Also, a recorded time that is
	 * further in the future than this limit is ignored, because it must come from a wrong
	 * clock.
	 */
	long HORIZON_MILLIS = Duration.ofHours(1).toMillis();

	long now();

	/**
	 * Returns the trigger time for which the scheduler made a call.
	 * @param millisAgo how many milliseconds ago the scheduler made the call
	 */
	long triggerTime(long millisAgo);

	/** Returns the earliest trigger time that has no run, or {@link Long#MAX_VALUE}. */
	long due(StoredJobState history);

	/**
	 * Returns whether a call by the scheduler may run.
	 * @param isInPhase whether the same scheduler also started the previous run
	 */
	boolean allowsRun(long triggerTime, StoredJobState history, boolean isInPhase);

	/** Returns the trigger time that needs a catch-up after a skipped call, or 0. */
	long catchUpAfterSkip(long skipped, StoredJobState history);

	/**
	 * Returns a trigger time that needs a catch-up because it comes before the
	 * scheduler's first call on this instance. Returns 0 if there is none.
	 * @param hasCalled whether the scheduler has called the job since it started
	 */
	long catchUpAfterStart(long schedulerStart, boolean hasCalled, StoredJobState history);

	/** Counts the trigger times before the given one that had no run. */
	int missedBefore(long triggerTime, StoredJobState history);

	/**
	 * Counts the missed trigger times before the given one. Unlike {@link #missedBefore},
	 * this method does not count trigger times that passed while the job's previous run
	 * was in progress.
	 */
	int lostBefore(long triggerTime, StoredJobState history);

	String description();

}
