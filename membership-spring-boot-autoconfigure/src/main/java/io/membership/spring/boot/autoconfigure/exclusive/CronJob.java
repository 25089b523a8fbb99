package io.membership.spring.boot.autoconfigure.exclusive;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.scheduling.support.TaskUtils;
import org.springframework.util.StringUtils;

/**
 * An exclusive method with cron expressions. The scheduler of each process calls it at
 * each of their times, and the database has the last time that was done. So a new holder
 * repeats none, and knows whether the last call that it skipped is still owed.
 * Thread-safe.
 */
final class CronJob {

	/** No holder has had the job before. */
	private static final long UNKNOWN = -1;

	private static final Logger logger = LoggerFactory.getLogger(CronJob.class);

	/**
	 * How long before its start a process looks for a time that is owed, and how far
	 * clocks may differ.
	 */
	static final long HORIZON_MILLIS = Duration.ofHours(1).toMillis();

	private final String key;

	private final CronTimes times;

	private final Clock clock;

	private final @Nullable Runnable catchUp;

	private final long beforeStart;

	private @Nullable HeldLease heldLease;

	private long done;

	private long due;

	private long unsaved;

	private @Nullable Thread catcher;

	/**
	 * Creates a job.
	 * @param name tells it from all others
	 * @param catchUp calls the method, unless nothing is to be caught up
	 */
	CronJob(String name, CronTimes times, Clock clock, @Nullable Runnable catchUp) {
		// With other times it is another job, or one of them would seem to be missed
		this.key = StringUtils.truncate(name, 200) + " "
				+ UUID.nameUUIDFromBytes((name + times).getBytes(StandardCharsets.UTF_8));
		this.times = times;
		this.clock = clock;
		this.catchUp = catchUp;
		long last = times.last(clock.millis());
		this.beforeStart = (clock.millis() - last < HORIZON_MILLIS) ? last : 0;
	}

	String key() {
		return this.key;
	}

	/**
	 * Returns the turn of a call, or {@code null} for one by the application, which has
	 * none.
	 */
	synchronized @Nullable Turn turn(boolean byScheduler) {
		if (Thread.currentThread().equals(this.catcher)) {
			return new Turn(this.due, true);
		}
		return byScheduler ? new Turn(this.times.meant(this.clock.millis()), false) : null;
	}

	/**
	 * Reads what former holders have done, or writes what no transaction of this one has.
	 * A job of the work that this process lacks may be this one under another name or in
	 * another time zone, so its times count as done.
	 * @param all the jobs of the work in this process
	 */
	void synchronize(HeldLease current, Collection<CronJob> all, LeaseStorage storage) throws SQLException {
		if (!knows(current)) {
			Map<String, Long> rows = new HashMap<>(storage.done(current.work()));
			long own = rows.getOrDefault(this.key, UNKNOWN);
			if (own == UNKNOWN) {
				storage.addJob(this.key, current.work());
			}
			all.forEach((job) -> rows.remove(job.key));
			learn(current, own, rows.values().stream().reduce(own, Math::max));
		}
		long time = unsaved();
		if (time != 0) {
			storage.markDone(this.key, time, current.work(), current.row().epoch());
			saved(time);
		}
	}

	synchronized boolean knows(@Nullable HeldLease current) {
		return this.heldLease == current;
	}

	private synchronized void learn(HeldLease current, long time, long underAnyName) {
		this.heldLease = current;
		this.done = Math.max(underAnyName, this.unsaved);
		if (time == UNKNOWN) {
			// An earlier version of the application may have done it under another name
			this.due = 0;
		}
		else if (time != 0) {
			this.due = Math.max(this.due, this.beforeStart);
		}
	}

	private synchronized long unsaved() {
		return this.unsaved;
	}

	private synchronized void saved(long time) {
		if (this.unsaved == time) {
			this.unsaved = 0;
		}
	}

	synchronized boolean isOwed() {
		return this.due > this.done;
	}

	/** Calls the method on a new thread, if a time is owed. */
	synchronized void catchUp() {
		Runnable call = this.catchUp;
		if (call != null && isOwed() && (this.catcher == null || !this.catcher.isAlive())) {
			logger.info("Catches up: job={} due={}", this.key, Instant.ofEpochMilli(this.due));
			this.catcher = Heartbeat.daemon("membership-exclusive-catch-up",
					TaskUtils.decorateTaskWithErrorHandler(call, null, true));
			this.catcher.start();
		}
	}

	/** One time of the job. */
	final class Turn {

		private final long time;

		private final boolean caughtUp;

		private Turn(long time, boolean caughtUp) {
			this.time = time;
			this.caughtUp = caughtUp;
		}

		/** Tells whether this process catches it up if its run is cut short. */
		boolean hasSecondTry() {
			return !this.caughtUp && CronJob.this.catchUp != null;
		}

		String job() {
			return CronJob.this.key;
		}

		long time() {
			return this.time;
		}

		/** Tells whether it is still to be done, which it is not afterwards. */
		boolean claim(HeldLease current) {
			synchronized (CronJob.this) {
				long last = CronJob.this.done;
				// A host whose clock is far ahead must not stop the job for so long
				if (!knows(current) || (this.time <= last && last < CronJob.this.clock.millis() + HORIZON_MILLIS)) {
					return false;
				}
				CronJob.this.done = this.time;
				return true;
			}
		}

		/**
		 * Takes in that its call is over, run or skipped.
		 * @param save whether it is done, and no transaction has said so
		 */
		void passed(boolean save) {
			synchronized (CronJob.this) {
				CronJob.this.due = Math.max(CronJob.this.due, this.time);
				if (save) {
					CronJob.this.unsaved = this.time;
				}
			}
		}

	}

}
