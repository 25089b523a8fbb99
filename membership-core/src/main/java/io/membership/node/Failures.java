package io.membership.node;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs unexpected errors. Each kind of error is logged at most once a minute,
 * with its context and stack trace. Reporting never throws, even when the JVM is out of
 * memory. Thread-safe.
 */
final class Failures {

	private static final Logger logger = LoggerFactory.getLogger(Failures.class);

	private static final long PAUSE = TimeUnit.MINUTES.toNanos(1);

	private static final long PAUSE_AFTER_FAILURE = TimeUnit.MILLISECONDS.toNanos(10);

	/** The maximum number of distinct kinds. Further kinds share one rate limit. */
	static final int MOST_KINDS = 64;

	private final Runnable counter;

	private final LongSupplier nanoTime;

	private final AtomicLong count = new AtomicLong();

	private final Map<String, Kind> kinds = new HashMap<>();

	/**
	 * Creates a reporter.
	 * @param counter called for each error; may throw
	 */
	Failures(Runnable counter) {
		this(counter, System::nanoTime);
	}

	Failures(Runnable counter, LongSupplier nanoTime) {
		this.counter = counter;
		this.nanoTime = nanoTime;
	}

	/** Returns the number of reported errors. */
	long count() {
		return this.count.get();
	}

	/**
	 * Counts an error, and logs it unless the rate limit is reached.
	 * @param where the activity that failed; converted to a string only if it is logged
	 * @param error the error
	 */
	void report(Object where, Throwable error) {
		this.count.incrementAndGet();
		try {
			this.counter.run();
		}
		catch (Throwable ex) {
			// Ignored, so that the original error is still logged
		}
		try {
			log(where, error);
		}
		catch (Throwable ex) {
			// Logging failed too, and the caller must be able to continue
		}
	}

	/**
	 * Runs a step until it returns {@code false}. If the step throws, the error is
	 * reported and the loop continues.
	 * @param where the activity, for the log
	 * @param step returns whether to continue
	 */
	void persist(String where, BooleanSupplier step) {
		boolean isMore = true;
		while (isMore) {
			try {
				isMore = step.getAsBoolean();
			}
			catch (Throwable ex) {
				report(where, ex);
				// Back off, because a lacking resource will not return immediately. A
				// pending interrupt would skip the wait.
				Thread.interrupted();
				LockSupport.parkNanos(PAUSE_AFTER_FAILURE);
			}
		}
	}

	private void log(Object where, Throwable error) {
		Long more = kind(error).next(this.nanoTime.getAsLong());
		if (more != null) {
			logger.error("Unexpected error in {}{}", where,
					(more > 0) ? " (" + more + " similar errors were suppressed)" : "", error);
		}
	}

	private Kind kind(Throwable error) {
		StackTraceElement[] trace = error.getStackTrace();
		// The location of a StackOverflowError or OutOfMemoryError is arbitrary
		boolean isPlaceKnown = trace.length > 0 && !(error instanceof VirtualMachineError);
		String name = error.getClass().getName() + (isPlaceKnown ? trace[0].toString() : "");
		synchronized (this.kinds) {
			boolean isOneOfMany = this.kinds.size() >= MOST_KINDS && !this.kinds.containsKey(name);
			return this.kinds.computeIfAbsent(isOneOfMany ? "" : name, (key) -> new Kind());
		}
	}

	/** The log rate limit for errors of one class that are thrown at one location. */
	private static final class Kind {

		private @Nullable Long loggedNanos;

		private long unlogged;

		/**
		 * Returns the number of errors that were suppressed since the last log line, or
		 * {@code null} if this error must be suppressed too.
		 */
		synchronized @Nullable Long next(long nowNanos) {
			if (this.loggedNanos != null && nowNanos - this.loggedNanos < PAUSE) {
				this.unlogged++;
				return null;
			}
			long more = this.unlogged;
			this.loggedNanos = nowNanos;
			this.unlogged = 0;
			return more;
		}

	}

}
