package io.membership.spring.boot.autoconfigure.exclusive;

import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.Lease;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * The outcome of a run and its reason. Both strings are stored in the database, and are
 * part of the API through {@link JobRun}.
 */
record RunEnd(String outcome, @Nullable String reason) {

	static final String FAILED = "failed";

	static final String INTERRUPTED = "interrupted";

	static final RunEnd COMPLETED = new RunEnd("completed", null);

	/** The job was asked to stop because the application was shutting down. */
	static final RunEnd STOPPED_FOR_SHUTDOWN = new RunEnd(INTERRUPTED, "stopped-for-shutdown");

	/** The job was asked to stop because the lease was lost or had expired. */
	static final RunEnd STOPPED = new RunEnd(INTERRUPTED, "stopped");

	/** A shutdown ended the run at a point from which it may not be able to resume. */
	static final RunEnd SHUTDOWN = new RunEnd(INTERRUPTED, "shutdown");

	static final RunEnd LEASE_LOST = new RunEnd(INTERRUPTED, "lease-lost");

	static final RunEnd NO_CONNECTION = new RunEnd(INTERRUPTED, "no-connection");

	/** A later holder found the run unfinished. */
	static final RunEnd HOLDER_GONE = new RunEnd(INTERRUPTED, "holder-gone");

	/** Records only the exception's class, because its message may contain secrets. */
	static RunEnd failed(Throwable failure) {
		return new RunEnd(FAILED, StringUtils.truncate(failure.getClass().getName(), 200));
	}

	boolean isInterrupted() {
		return this.outcome.equals(INTERRUPTED);
	}

	/** Whether the job ended because {@link Lease#isValid()} returned {@code false}. */
	boolean isStop() {
		return equals(STOPPED) || equals(STOPPED_FOR_SHUTDOWN);
	}

}
