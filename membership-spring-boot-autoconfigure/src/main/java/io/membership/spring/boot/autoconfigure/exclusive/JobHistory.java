package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * What the database knows about one job. Times are milliseconds since 1970, or 0.
 *
 * @param created when the first instance with this job started
 * @param requested when an operator last requested a run
 * @param done the latest cron time whose run has committed or ended, which versions
 * without a run history also write
 * @param last the latest run
 */
record JobHistory(long created, long requested, long done, @Nullable RunRecord last) {

	/** A request that no holder serves must not start the job days later. */
	static final long REQUEST_EXPIRY_MILLIS = Duration.ofHours(1).toMillis();

	JobHistory with(@Nullable RunRecord run) {
		return new JobHistory(this.created, this.requested, this.done, run);
	}

	/** Whether a request is waiting for a run to start. */
	boolean isRequested(long now) {
		return now - this.requested < REQUEST_EXPIRY_MILLIS
				&& (this.last == null || this.last.started() < this.requested);
	}

	/** Returns the latest run if it is to be repeated. */
	@Nullable RunRecord toRepeat() {
		return (this.last != null && this.last.isRepeatable() && !isSuperseded(this.last)) ? this.last : null;
	}

	/** Whether the latest run was interrupted and will not be repeated. */
	boolean isAbandoned() {
		return this.last != null && this.last.isInterrupted() && !this.last.isRepeatable() && !isSuperseded(this.last);
	}

	/**
	 * Whether a holder that records no runs has since run this trigger or a later one.
	 */
	private boolean isSuperseded(RunRecord run) {
		return this.done > run.trigger().time()
				|| (this.done == run.trigger().time() && !run.committed() && !run.trigger().resumed());
	}

}
