package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * The state of one job in the database. Times are milliseconds since 1970, or 0 if unset.
 *
 * @param created when the first instance with this job started
 * @param requested when an operator last requested a run
 * @param done the latest cron time whose run has committed or ended; versions without a
 * run history also write this value
 * @param last the latest run
 */
public record StoredJobState(long created, long requested, long done, @Nullable RunRecord last) {

	/** Requests expire, so that an unserved request cannot start the job days later. */
	public static final long REQUEST_EXPIRY_MILLIS = Duration.ofHours(1).toMillis();

	public StoredJobState with(@Nullable RunRecord run) {
		return new StoredJobState(this.created, this.requested, this.done, run);
	}

	/** Whether an operator's request is still waiting for a run to start. */
	public boolean isRequested(long now) {
		return now - this.requested < REQUEST_EXPIRY_MILLIS
				&& (this.last == null || this.last.started() < this.requested);
	}

	/** Returns the latest run if it needs a retry, and otherwise {@code null}. */
	@Nullable public RunRecord runToRetry() {
		return (this.last != null && this.last.isRepeatable() && !isSuperseded(this.last)) ? this.last : null;
	}

	/** Whether the latest run was interrupted and will not be repeated. */
	public boolean isAbandoned() {
		return this.last != null && this.last.isInterrupted() && !this.last.isRepeatable() && !isSuperseded(this.last);
	}

	/**
	 * Whether a holder without a run history has since run this trigger time or a later
	 * one.
	 */
	private boolean isSuperseded(RunRecord run) {
		return this.done > run.trigger().time()
				|| (this.done == run.trigger().time() && !run.committed() && !run.trigger().resumed());
	}

}
