package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The schedule of a job with a {@code fixedDelay} or {@code fixedRate}. The period counts
 * from the last recorded run on any instance.
 *
 * @param isRate {@code true} if the period counts from the time for which the last run
 * was scheduled, and {@code false} if it counts from that run's end
 * @param clock the database's clock, which all instances share
 */
public record IntervalSchedule(Duration period, boolean isRate, Duration initialDelay,
		LongSupplier clock) implements JobSchedule {

	/**
	 * The upper limit for durations, so that a period such as {@link Long#MAX_VALUE} ms
	 * cannot cause an overflow.
	 */
	private static final Duration MAX_DURATION = Duration.ofDays(365_000);

	/**
	 * If a recorded run lies at least this far in the future, the database's clock is
	 * assumed to have been set back.
	 */
	private static final long CLOCK_STEP_MILLIS = 10_000;

	@Override
	public long now() {
		return this.clock.getAsLong();
	}

	@Override
	public long triggerTime(long millisAgo) {
		return now();
	}

	@Override
	public long due(StoredJobState history) {
		RunRecord last = history.last();
		return (last != null) ? periodStart(last) + millis(this.period) : history.created() + millis(this.initialDelay);
	}

	/**
	 * Returns the time from which the period until the next run counts. There are two
	 * special cases:
	 * <ul>
	 * <li>If a {@code fixedRate} run was very late, the period counts from its actual
	 * start. That avoids a burst of runs.</li>
	 * <li>If the last run lies in the future because the clock was set back, the next run
	 * is due now.</li>
	 * </ul>
	 */
	private long periodStart(RunRecord last) {
		boolean isPunctual = last.started() - last.trigger().time() < millis(this.period);
		long periodStart = this.isRate ? (isPunctual ? last.trigger().time() : last.started())
				: Math.max(last.started(), last.ended());
		return (periodStart - now() < CLOCK_STEP_MILLIS) ? periodStart : now() - millis(this.period);
	}

	@Override
	public boolean allowsRun(long triggerTime, StoredJobState history, boolean isInPhase) {
		return isInPhase || history.last() == null || Math.max(triggerTime, due(history)) <= now();
	}

	/**
	 * Returns when to run the job to make up for a skipped call, or 0 if no call was
	 * skipped since the last run.
	 * <p>
	 * After a failover, this instance's scheduler may always call too early, so that each
	 * call is skipped and made up for later. Requiring a skipped call ensures that the
	 * job stops running once its task is canceled.
	 */
	@Override
	public long catchUpAfterSkip(long skipped, StoredJobState history) {
		RunRecord last = history.last();
		if (last == null) {
			return skipped;
		}
		return (skipped >= last.started()) ? Math.max(due(history), skipped) : 0;
	}

	/**
	 * Returns when to run the job while this instance's scheduler is still waiting for
	 * its initial delay, or 0.
	 * <p>
	 * Each new instance waits for the initial delay again, so frequent deployments could
	 * postpone the job indefinitely. A due run is therefore postponed by one initial
	 * delay at most. If the initial delay is at least as long as the period, it counts
	 * from the previous run.
	 */
	@Override
	public long catchUpAfterStart(long schedulerStart, boolean hasCalled, StoredJobState history) {
		long delay = millis(this.initialDelay);
		if (hasCalled || delay == 0) {
			return 0;
		}
		RunRecord last = history.last();
		long due = due(history);
		long latest = (last == null) ? due : ((delay < millis(this.period)) ? due : periodStart(last)) + delay;
		return Math.max(due, Math.min(schedulerStart + delay, latest));
	}

	@Override
	public int missedBefore(long triggerTime, StoredJobState history) {
		return 0;
	}

	@Override
	public int lostBefore(long triggerTime, StoredJobState history) {
		return 0;
	}

	@Override
	public String description() {
		return (this.isRate ? "fixedRate " : "fixedDelay ") + this.period;
	}

	private static long millis(Duration duration) {
		return ((duration.compareTo(MAX_DURATION) < 0) ? duration : MAX_DURATION).toMillis();
	}

}
