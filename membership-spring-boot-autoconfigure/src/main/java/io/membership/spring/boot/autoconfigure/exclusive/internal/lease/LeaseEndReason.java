package io.membership.spring.boot.autoconfigure.exclusive.internal.lease;

import java.util.Locale;

/**
 * Every reason for which a {@link HeldLease} ends. With the first four, the holder gives
 * up its lock once no job's code runs under the lease. The others take effect at once. If
 * this process still holds the lock's row, the row is released once the outcome of the
 * last run is stored and no commit is in progress.
 */
public enum LeaseEndReason {

	/** No call needs a lock that is held only during its runs. */
	NO_CALL,

	/**
	 * This process is no candidate, because it accepts no runs (as during a shutdown),
	 * has no job for the lock, backs off after a failed run, or still has a run whose
	 * lease has ended.
	 */
	WITHDRAWN,

	/** Another process has a due job or a call that this one does not run. */
	CLAIMED,

	/**
	 * The process that the cluster prefers has called a job of the lock, or this process
	 * is outside the cluster and a member can take the lock.
	 */
	PREFERRED,

	/** The session has expired, and this process has opened a new one. */
	SESSION_EXPIRED,

	/** A read shows that the lock's row has another holder or epoch, or none. */
	TAKEN_OVER,

	/** A run's start or commit was refused, because the lock's row has changed. */
	WRITE_REFUSED,

	/**
	 * The database has lost a run or an acquisition, so the jobs' state must be read
	 * again, under a higher fencing token.
	 */
	WRITES_LOST,

	/**
	 * The statement that stores a run's start has failed but may have had its effect, so
	 * the job's state must be read again.
	 */
	START_UNCERTAIN,

	/**
	 * An interrupted run will be repeated, or was an unrecorded one under a per-run lock,
	 * and only a new acquisition waits for its last commit.
	 */
	COMMIT_UNCERTAIN,

	/** A run has exceeded its time limit, and must not commit any more. */
	TIME_LIMIT,

	/**
	 * An {@link Error} in the library has prevented the normal end of a run, which the
	 * next holder then treats as after a crash.
	 */
	ERROR,

	/** The shutdown has stopped waiting for runs, and ends the session. */
	CLOSED,

	/** A test has taken the locks away. */
	REVOKED;

	/** Returns the word in the log, which {@code docs/reference/jobs.md} explains. */
	String logName() {
		return name().toLowerCase(Locale.ROOT).replace('_', '-');
	}

}
