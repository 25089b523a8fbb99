package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

import java.time.Clock;

/**
 * Runs a job once for each time of its cron expressions. Of several missed times, only
 * the latest is caught up.
 */
public record CronSchedule(CronTriggerTimes times, Clock clock) implements JobSchedule {

	/**
	 * Allows for the delay between the scheduler's start and the registration of
	 * triggers.
	 */
	private static final long REGISTRATION_MILLIS = 1000;

	/** Limits the counting of missed times, because counting costs CPU time. */
	public static final int MAX_COUNT = 10_000;

	@Override
	public long now() {
		return this.clock.millis();
	}

	@Override
	public long triggerTime(long millisAgo) {
		return this.times.intendedTime(now() - millisAgo);
	}

	@Override
	public long due(StoredJobState history) {
		return this.times.next(Math.max(coveredUntil(history), history.created()));
	}

	@Override
	public boolean allowsRun(long triggerTime, StoredJobState history, boolean isInPhase) {
		return triggerTime > lastTriggerTime(history);
	}

	@Override
	public long catchUpAfterSkip(long skipped, StoredJobState history) {
		return (skipped > coveredUntil(history)) ? skipped : 0;
	}

	@Override
	public long catchUpAfterStart(long schedulerStart, boolean hasCalled, StoredJobState history) {
		long time = this.times.last(Math.min(now(), schedulerStart + REGISTRATION_MILLIS));
		return (schedulerStart - time < HORIZON_MILLIS && time >= due(history)) ? time : 0;
	}

	@Override
	public int missedBefore(long triggerTime, StoredJobState history) {
		return count(this.times.next(Math.max(lastTriggerTime(history), history.created())), triggerTime);
	}

	@Override
	public int lostBefore(long triggerTime, StoredJobState history) {
		return count(due(history), triggerTime);
	}

	private int count(long from, long before) {
		int count = 0;
		for (long time = from; time < before && count < MAX_COUNT; time = this.times.next(time)) {
			count++;
		}
		return count;
	}

	/** Returns the latest trigger time that has a run. */
	private long lastTriggerTime(StoredJobState history) {
		RunRecord last = history.last();
		return Math.max(ignoreIfFarAhead(history.done()), (last != null) ? ignoreIfFarAhead(last.trigger().time()) : 0);
	}

	/**
	 * Returns the time up to which no run is due. As in Spring's scheduler, trigger times
	 * during the previous run are skipped. That run is assumed to have started on time.
	 */
	private long coveredUntil(StoredJobState history) {
		long lastTriggerTime = lastTriggerTime(history);
		RunRecord last = history.last();
		boolean coversItsDuration = last != null && last.trigger().time() == lastTriggerTime && !last.isUnfinished()
				&& !last.isInterrupted() && last.trigger().cause().equals(RunTrigger.SCHEDULE);
		return (last != null && coversItsDuration) ? lastTriggerTime + last.ended() - last.started() : lastTriggerTime;
	}

	/**
	 * Returns 0 for a time far in the future, so that a host whose clock is days ahead
	 * cannot suspend the job for that long.
	 */
	private long ignoreIfFarAhead(long time) {
		return (time < now() + HORIZON_MILLIS) ? time : 0;
	}

	@Override
	public String description() {
		return "cron " + this.times.text();
	}

}
