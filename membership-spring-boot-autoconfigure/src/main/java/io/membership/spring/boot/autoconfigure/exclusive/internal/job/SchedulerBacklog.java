package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.IntervalSchedule;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobSchedule;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls of a {@code fixedRate} job that the scheduler makes in a burst after a
 * pause of the process. A pause shows as a time with neither a heartbeat nor a call. The
 * heartbeats continue during a slow run or while the scheduler is busy, so the late calls
 * that those cause are not counted. Not thread-safe: the {@link ExclusiveJob}
 * synchronizes access.
 */
final class SchedulerBacklog {

	/** A shorter delay, as by a garbage collection, is made up for as in Spring. */
	static final long MIN_PAUSE_MILLIS = 5000;

	/**
	 * The monotonic time of the latest heartbeat or call. The scheduler uses that time
	 * too, so it makes no burst after a suspension or a step of a clock.
	 */
	private @Nullable Long activeAt;

	private long calls;

	void onHeartbeat(@Nullable JobSchedule schedule, long now) {
		if (schedule instanceof IntervalSchedule interval && interval.isRate()) {
			if (this.activeAt != null && now - this.activeAt >= MIN_PAUSE_MILLIS) {
				this.calls += (now - this.activeAt) / Math.max(1, interval.period().toMillis());
			}
			this.activeAt = now;
		}
	}

	/** Records a call by the scheduler, and returns whether it was due during a pause. */
	boolean takeCall(@Nullable JobSchedule schedule, long now) {
		// After a pause, the call can precede the heartbeat
		onHeartbeat(schedule, now);
		if (this.calls == 0) {
			return false;
		}
		this.calls--;
		return true;
	}

}
