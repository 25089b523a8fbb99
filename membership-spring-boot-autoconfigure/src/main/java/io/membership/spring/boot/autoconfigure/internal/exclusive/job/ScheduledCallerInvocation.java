package io.membership.spring.boot.autoconfigure.internal.exclusive.job;

import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunRecord;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the exclusive calls that one invocation of a {@code ScheduledCaller} has made so
 * far. These calls belong to one trigger time, so one instance should run either all of
 * them or none. Not thread-safe: the owning {@link ExclusiveJob} synchronizes access.
 */
final class ScheduledCallerInvocation {

	/**
	 * How long the calls of an invocation are kept on one instance. A longer invocation
	 * may be a loop that waits for the lock, and must be able to continue on any
	 * instance.
	 */
	static final long GROUPING_WINDOW_MILLIS = 10_000;

	private final @Nullable Object id;

	private @Nullable RunRecord run;

	/** The time of the first skipped call, or 0. */
	private long skippedSince;

	ScheduledCallerInvocation(@Nullable Object id) {
		this.id = id;
	}

	boolean includes(JobCall call) {
		return this.id != null && this.id.equals(call.invocation());
	}

	/** Returns the latest run, whose trigger the next call reuses. */
	@Nullable RunRecord run() {
		return this.run;
	}

	/**
	 * Records the start or the end of a run. A run that will be retried is forgotten,
	 * because the retry starts again from the first call.
	 */
	void onRun(RunRecord latest) {
		this.run = latest.isRepeatable() ? null : latest;
		this.skippedSince = latest.isRepeatable() ? latest.ended() : 0;
	}

	void onSkipped(long now) {
		if (this.run == null && this.skippedSince == 0) {
			this.skippedSince = now;
		}
	}

	/**
	 * Whether further calls are skipped, because a catch-up will repeat the whole
	 * invocation.
	 */
	boolean isDeferredToCatchUp(long now) {
		return this.run == null && now - this.skippedSince < GROUPING_WINDOW_MILLIS;
	}

	/** Whether a run ended so recently that another call is likely to follow. */
	boolean hasJustRun(long now) {
		return this.id != null && this.run != null && now - this.run.ended() < GROUPING_WINDOW_MILLIS;
	}

}
