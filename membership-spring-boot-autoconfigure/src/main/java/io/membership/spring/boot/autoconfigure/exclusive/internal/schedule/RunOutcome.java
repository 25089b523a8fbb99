package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.Lease;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * The outcome of a run and its reason. Both strings are stored in the database, and are
 * part of the API through {@link JobRun}.
 */
public record RunOutcome(String outcome, @Nullable String reason) {

	public static final String FAILED = "failed";

	public static final String INTERRUPTED = "interrupted";

	public static final RunOutcome COMPLETED = new RunOutcome("completed", null);

	/** The job was asked to stop because the application was shutting down. */
	public static final RunOutcome STOPPED_FOR_SHUTDOWN = new RunOutcome(INTERRUPTED, "stopped-for-shutdown");

	/** The job was asked to stop because the lease was lost or had expired. */
	public static final RunOutcome STOPPED = new RunOutcome(INTERRUPTED, "stopped");

	/**
	 * The job was asked to stop because the instance declines work. The rules are those
	 * of {@link #STOPPED_FOR_SHUTDOWN}, but the run is {@linkplain #stored() stored} as
	 * {@link #STOPPED}, with one more retry.
	 */
	public static final RunOutcome STOPPED_FOR_DECLINING = new RunOutcome(INTERRUPTED, "stopped-for-declining");

	/** Like {@link #SHUTDOWN}, but because the instance declines work. */
	public static final RunOutcome DECLINED = new RunOutcome(INTERRUPTED, "declined");

	/**
	 * A shutdown interrupted the run, and the job did not stop cleanly. Repeating the run
	 * may not be safe.
	 */
	public static final RunOutcome SHUTDOWN = new RunOutcome(INTERRUPTED, "shutdown");

	public static final RunOutcome LEASE_LOST = new RunOutcome(INTERRUPTED, "lease-lost");

	/**
	 * The run has exceeded its time limit. Its thread may still be busy, so it is not
	 * repeated.
	 */
	public static final RunOutcome TIME_LIMIT = new RunOutcome(INTERRUPTED, "time-limit");

	public static final RunOutcome NO_CONNECTION = new RunOutcome(INTERRUPTED, "no-connection");

	/**
	 * The process lost its lock without recording an outcome, for example because it
	 * crashed. The next lock holder records this outcome.
	 */
	public static final RunOutcome HOLDER_GONE = new RunOutcome(INTERRUPTED, "holder-gone");

	/**
	 * Returns the outcome for a job that threw an exception. Only the exception's class
	 * is recorded, because its message may contain secrets.
	 */
	public static RunOutcome failed(Throwable failure) {
		return new RunOutcome(FAILED, StringUtils.truncate(failure.getClass().getName(), 200));
	}

	public boolean isInterrupted() {
		return this.outcome.equals(INTERRUPTED);
	}

	/** Whether the job ended because {@link Lease#isValid()} returned {@code false}. */
	boolean isStop() {
		return equals(STOPPED) || isHandover();
	}

	/**
	 * Whether the job stopped so that another instance continues, which costs no retry.
	 */
	public boolean isHandover() {
		return equals(STOPPED_FOR_SHUTDOWN) || equals(STOPPED_FOR_DECLINING);
	}

	/** Returns the outcome as the database and the history show it. */
	public RunOutcome stored() {
		return equals(STOPPED_FOR_DECLINING) ? STOPPED : this;
	}

}
