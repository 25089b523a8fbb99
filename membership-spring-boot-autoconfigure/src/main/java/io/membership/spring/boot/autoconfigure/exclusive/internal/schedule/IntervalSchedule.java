package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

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
		boolean isOnTime = last.started() - last.trigger().time() < millis(this.period);
		long periodStart;
		if (this.isRate) {
			periodStart = isOnTime ? last.trigger().time() : last.started();
		}
		else {
			periodStart = Math.max(last.started(), last.ended());
		}
		return (periodStart - now() < CLOCK_STEP_MILLIS) ? periodStart : now() - millis(this.period);
	}

	@Override
	public boolean allowsRun(long triggerTime, StoredJobState history, boolean isInPhase) {
		return isInPhase || history.last() == null || Math.max(triggerTime, due(history)) <= now();
	}

	/**
	 * Returns when to run the job to make up for a skipped call. Returns 0 if no call was
	 * skipped since the last run.
	 * <p>
	 * Such an extra run is needed after a failover, because this instance's scheduler
	 * does not know when the job last ran elsewhere. For example, an hourly job last ran
	 * on another instance at 10:00. This instance's scheduler calls the job at 10:50,
	 * which is too early, so the call is skipped. The extra run happens at 11:00. Without
	 * the extra run, the job would wait until 11:50.
	 * <p>
	 * Each extra run requires a skipped call. If the application cancels the scheduled
	 * task, the calls stop, and so do the extra runs.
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
	 * the initial delay. Returns 0 if there is no initial delay, or if the scheduler has
	 * already called the job.
	 * <p>
	 * Each new instance waits for the initial delay again, so frequent deployments could
	 * postpone the job indefinitely. This method limits the postponement:
	 * <ul>
	 * <li>If the initial delay is shorter than the period, the job runs no later than one
	 * initial delay after it became due.</li>
	 * <li>Otherwise, the job runs no later than one initial delay after the previous
	 * run.</li>
	 * </ul>
	 * For example, an hourly job with an initial delay of 10 minutes is due at 11:00. The
	 * job runs by 11:10, even if this instance started at 11:05.
	 */
	@Override
	public long catchUpAfterStart(long schedulerStart, boolean hasCalled, StoredJobState history) {
		long delay = millis(this.initialDelay);
		if (hasCalled || delay == 0) {
			return 0;
		}
		RunRecord last = history.last();
		long due = due(history);
		long latest = due;
		if (last != null) {
			long delayStart = (delay < millis(this.period)) ? due : periodStart(last);
			latest = delayStart + delay;
		}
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
