package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Runs a job at a {@code fixedDelay} or {@code fixedRate} that counts from the last
 * recorded run on any instance.
 *
 * @param isRate whether the period counts from the trigger time instead of the end
 * @param clock the database's clock, which all instances share
 */
public record IntervalSchedule(Duration period, boolean isRate, Duration initialDelay,
		LongSupplier clock) implements JobSchedule {

	/**
	 * Caps durations, so that a period such as {@link Long#MAX_VALUE} ms cannot overflow.
	 */
	private static final Duration MAX_DURATION = Duration.ofDays(365_000);

	/**
	 * A run recorded at least this far in the future means that the clock was set back.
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
	 * Returns the time from which the period counts. A fixed rate restarts after a very
	 * late run, so that no burst follows. A run that lies in the future, because the
	 * database's clock was set back, does not delay the next run.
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
	 * Returns a catch-up time only if the scheduler has called since the last run. A
	 * scheduler that is out of phase with the recorded runs has one call skipped in each
	 * period. A canceled task makes no such call, so catch-ups do not keep it running.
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
	 * Each new instance waits for the initial delay, so frequent deployments could
	 * postpone the job indefinitely. The initial delay therefore postpones a due run only
	 * once. If it is at least as long as the period, it counts from the previous run.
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
