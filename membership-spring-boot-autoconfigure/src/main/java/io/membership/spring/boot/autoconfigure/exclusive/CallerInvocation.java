package io.membership.spring.boot.autoconfigure.exclusive;

import org.jspecify.annotations.Nullable;

/**
 * The calls that one invocation of a {@link ScheduledCaller} has made so far. They belong
 * to one trigger time, so they should run on one instance, either all or none. Guarded by
 * its {@link Job}.
 */
final class CallerInvocation {

	/**
	 * For how long an invocation is kept together. One that takes longer may be a loop
	 * that waits for the lock, and must be able to continue on any instance.
	 */
	static final long COHESION_MILLIS = 10_000;

	private final @Nullable Object id;

	private @Nullable RunRecord run;

	/** When the calls began to be skipped, or 0. */
	private long skippedSince;

	CallerInvocation(@Nullable Object id) {
		this.id = id;
	}

	boolean includes(JobCall call) {
		return this.id != null && this.id.equals(call.invocation());
	}

	/** Returns the latest run, which the next call continues. */
	@Nullable RunRecord run() {
		return this.run;
	}

	/**
	 * Notes the start or the end of a run. One that is repeated starts from the first
	 * call again.
	 */
	void ran(RunRecord latest) {
		this.run = latest.isRepeatable() ? null : latest;
		this.skippedSince = latest.isRepeatable() ? latest.ended() : 0;
	}

	void skipped(long now) {
		if (this.run == null && this.skippedSince == 0) {
			this.skippedSince = now;
		}
	}

	/** Whether further calls are skipped, because a catch-up will make all of them. */
	boolean isLeftToCatchUp(long now) {
		return this.run == null && now - this.skippedSince < COHESION_MILLIS;
	}

	/** Whether another call is likely to follow a run. */
	boolean hasJustRun(long now) {
		return this.id != null && this.run != null && now - this.run.ended() < COHESION_MILLIS;
	}

}
