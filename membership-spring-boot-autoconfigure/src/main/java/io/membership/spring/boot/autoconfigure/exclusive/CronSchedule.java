package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Clock;

/**
 * Runs a job once for each time of its cron expressions. Of several missed times, only
 * the latest is caught up.
 */
record CronSchedule(CronTimes times, Clock clock) implements Schedule {

	/**
	 * Allows for the delay between the scheduler's start and the registration of
	 * triggers.
	 */
	private static final long REGISTRATION_MILLIS = 1000;

	/** Limits the counting of missed times, because counting costs CPU time. */
	static final int MAX_COUNT = 10_000;

	@Override
	public long now() {
		return this.clock.millis();
	}

	@Override
	public long triggerTime(long millisAgo) {
		return this.times.meant(now() - millisAgo);
	}

	@Override
	public long due(JobHistory history) {
		return this.times.next(Math.max(covered(history), history.created()));
	}

	@Override
	public boolean admits(long triggerTime, JobHistory history, boolean isInStep) {
		return triggerTime > position(history);
	}

	@Override
	public long afterSkip(long skipped, JobHistory history) {
		return (skipped > covered(history)) ? skipped : 0;
	}

	@Override
	public long afterStart(long schedulerStart, boolean hasCalled, JobHistory history) {
		long time = this.times.last(Math.min(now(), schedulerStart + REGISTRATION_MILLIS));
		return (schedulerStart - time < HORIZON_MILLIS && time >= due(history)) ? time : 0;
	}

	@Override
	public int missedBefore(long triggerTime, JobHistory history) {
		return count(this.times.next(Math.max(position(history), history.created())), triggerTime);
	}

	@Override
	public int lostBefore(long triggerTime, JobHistory history) {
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
	private long position(JobHistory history) {
		RunRecord last = history.last();
		return Math.max(plausible(history.done()), (last != null) ? plausible(last.trigger().time()) : 0);
	}

	/**
	 * Returns the time up to which no run is due. As in Spring's scheduler, trigger times
	 * during the previous run are skipped. That run is assumed to have started on time.
	 */
	private long covered(JobHistory history) {
		long position = position(history);
		RunRecord last = history.last();
		boolean coversItsDuration = last != null && last.trigger().time() == position && !last.isUnfinished()
				&& !last.isInterrupted() && last.trigger().cause().equals(Trigger.SCHEDULE);
		return (last != null && coversItsDuration) ? position + last.ended() - last.started() : position;
	}

	/**
	 * Returns 0 for a time far in the future, so that a host whose clock is days ahead
	 * cannot suspend the job for that long.
	 */
	private long plausible(long time) {
		return (time < now() + HORIZON_MILLIS) ? time : 0;
	}

	@Override
	public String description() {
		return "cron " + this.times.text();
	}

}
