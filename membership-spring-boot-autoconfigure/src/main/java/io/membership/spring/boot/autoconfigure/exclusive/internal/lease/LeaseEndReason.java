package io.membership.spring.boot.autoconfigure.exclusive.internal.lease;

/**
 * Every reason for which a {@link HeldLease} ends. The first four are handovers, which
 * wait for the end of a run. The others take effect at once. The lock's row is released
 * afterward, once the outcome of the last run is stored and no commit is in progress.
 */
public enum LeaseEndReason {

	/** No call needs a lock that is held only during its runs. */
	NO_CALL,

	/**
	 * This process no longer competes for the lock, because it shuts down, backs off
	 * after a run without a connection, or still has a run whose lease has ended.
	 */
	WITHDRAWN,

	/** Another process has a due job or a call that this one does not run. */
	CLAIMED,

	/** The process that the cluster prefers has called a job of the lock. */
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
	 * The last commit of an interrupted run may still be in progress, and only a new
	 * acquisition waits for it before the next run.
	 */
	COMMIT_UNCERTAIN,

	/** A run has exceeded its time limit, and must not commit any more. */
	TIME_LIMIT,

	/**
	 * An {@link Error} has prevented the normal end of a run, which the next holder then
	 * treats as after a crash.
	 */
	ERROR,

	/** The shutdown has stopped waiting for runs, and ends the session. */
	CLOSED,

	/** A test has taken the locks away. */
	REVOKED

}
