package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobSchedule;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.MonotonicClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this process's run under a lock makes no progress. A run shows progress by
 * committing or by checking its lease. It is expected to do so before its job is due
 * again, or regularly if it has no schedule. Thread-safe.
 */
public final class HangingRunDetector {

	private static final Logger logger = LoggerFactory.getLogger(HangingRunDetector.class);

	private static final int LOGGED_FRAMES = 20;

	private final String lockName;

	private final MonotonicClock clock;

	private @Nullable Run run;

	private long progress;

	private long progressAt;

	private boolean isHanging;

	private boolean isLogged;

	HangingRunDetector(String lockName, MonotonicClock clock) {
		this.lockName = lockName;
		this.clock = clock;
	}

	/**
	 * Watches the run on the current thread.
	 * @param progress a number that changes whenever the run shows progress
	 */
	public synchronized void watch(@Nullable ExclusiveJob job, LongSupplier progress) {
		this.run = new Run(job, progress, Thread.currentThread());
		this.progress = progress.getAsLong();
		this.progressAt = this.clock.millis();
		this.isLogged = false;
	}

	synchronized void replaceThread(Thread former, Thread next) {
		if (this.run != null && this.run.thread().equals(former)) {
			this.run = new Run(this.run.job(), this.run.progress(), next);
		}
	}

	public synchronized void stopWatching() {
		this.run = null;
		this.isHanging = false;
	}

	/**
	 * Returns for how many milliseconds the run has hung, or 0 if that is within the
	 * tolerance.
	 */
	synchronized long check(Duration tolerance) {
		Run current = this.run;
		if (current == null) {
			return 0;
		}
		long latest = current.progress().getAsLong();
		if (latest != this.progress) {
			this.progress = latest;
			this.progressAt = this.clock.millis();
		}
		long millis = Math.min(this.clock.millis() - this.progressAt, millisSinceDue(current.job()));
		this.isHanging = millis > tolerance.toMillis();
		if (this.isHanging && !this.isLogged) {
			this.isLogged = true;
			logger.warn("A run of an exclusive job may hang, because it has neither committed nor called "
					+ "Lease.isValid() for {} s: lock={}. It keeps the lock until it ends, or exceeds its time limit "
					+ "if it has one. {}. " + JobAdvice.TIME_LIMIT, (this.clock.millis() - this.progressAt) / 1000,
					this.lockName, describe(current.thread()));
		}
		return this.isHanging ? millis : 0;
	}

	private static long millisSinceDue(@Nullable ExclusiveJob job) {
		JobSchedule schedule = (job != null) ? job.definition().schedule() : null;
		return (job != null && schedule != null) ? schedule.now() - schedule.due(job.history()) : Long.MAX_VALUE;
	}

	public synchronized boolean isHanging() {
		return this.isHanging;
	}

	/** Says where a thread is, for a log message. */
	public static String describe(Thread thread) {
		return "Its thread '" + thread.getName() + "' is at "
				+ Stream.of(thread.getStackTrace()).limit(LOGGED_FRAMES).toList();
	}

	private record Run(@Nullable ExclusiveJob job, LongSupplier progress, Thread thread) {
	}

}
