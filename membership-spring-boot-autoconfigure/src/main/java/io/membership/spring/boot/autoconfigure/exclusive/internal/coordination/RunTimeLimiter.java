package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import java.time.Duration;
import java.util.function.Consumer;

import io.membership.concurrent.ResilientExecutor;
import io.membership.concurrent.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Interrupts runs that exceed their time limit. It has its own thread, which starts with
 * the first limit, because the database can block the heartbeat. Each expiry gets a
 * further thread, because it waits for the database too. Thread-safe.
 */
final class RunTimeLimiter {

	private static final String THREAD_NAME = "membership-exclusive-time-limit";

	private final ResilientExecutor timer = new ResilientExecutor(Threads.factory(THREAD_NAME));

	/**
	 * Limits the run on the current thread.
	 * @param duration the limit, or {@code null} for none
	 * @param onExpiry receives the thread just before it is interrupted
	 */
	Limit start(@Nullable Duration duration, Consumer<Thread> onExpiry) {
		Limit limit = new Limit();
		if (duration != null) {
			limit.timeout = this.timer.scheduleOnNewThread(THREAD_NAME, duration, () -> limit.expire(onExpiry));
		}
		return limit;
	}

	void close() {
		this.timer.shutdownNow();
	}

	static final class Limit {

		private Thread thread = Thread.currentThread();

		private ResilientExecutor.@Nullable Task timeout;

		private boolean isOver;

		private synchronized void expire(Consumer<Thread> onExpiry) {
			if (!this.isOver) {
				this.isOver = true;
				try {
					onExpiry.accept(this.thread);
				}
				finally {
					this.thread.interrupt();
				}
			}
		}

		/** Starts a thread that continues the run in place of the current one. */
		synchronized void continueOn(Thread next) {
			next.start();
			this.thread = next;
			if (this.isOver) {
				Thread.interrupted();
				next.interrupt();
			}
		}

		/**
		 * Ends the limit on the run's thread, and returns whether the run was in time.
		 */
		synchronized boolean end() {
			if (this.isOver) {
				// The interrupt must not affect the caller's further work
				Thread.interrupted();
				return false;
			}
			this.isOver = true;
			if (this.timeout != null) {
				this.timeout.cancel();
			}
			return true;
		}

	}

}
