package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Runs the heartbeat thread, which executes a task once per period and earlier when it is
 * woken. Thread-safe.
 */
final class Heartbeat {

	static final long PERIOD_MILLIS = 1000;

	/** The minimum time between two heartbeats, regardless of wake-up requests. */
	private static final long PAUSE_MILLIS = 20;

	private final Semaphore reasons = new Semaphore(0);

	private final AtomicReference<CountDownLatch> next = new AtomicReference<>(new CountDownLatch(1));

	private final CountDownLatch ended = new CountDownLatch(1);

	private final MonotonicClock clock;

	private volatile boolean stopped;

	Heartbeat(MonotonicClock clock) {
		this.clock = clock;
	}

	/**
	 * Starts the thread.
	 * @param beat runs one heartbeat and returns the maximum milliseconds from its start
	 * to the next one; it must not throw an exception
	 * @param last runs on the thread after the last heartbeat
	 */
	void start(LongSupplier beat, Runnable last) {
		daemon("membership-exclusive", () -> {
			try {
				while (!this.stopped) {
					once(beat);
				}
				last.run();
			}
			finally {
				this.ended.countDown();
				Objects.requireNonNull(this.next.get()).countDown();
			}
		}).start();
	}

	private void once(LongSupplier beat) {
		this.reasons.drainPermits();
		CountDownLatch done = this.next.getAndSet(new CountDownLatch(1));
		long due = this.clock.millis() + beat.getAsLong();
		done.countDown();
		try {
			// Rate-limit heartbeats, so that frequent wake-ups do not flood the database
			Thread.sleep(PAUSE_MILLIS);
			boolean unused = this.stopped || this.reasons.tryAcquire(due - this.clock.millis(), TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			// Ignore interrupts: only stop() ends the thread
		}
	}

	void wake() {
		this.reasons.release();
	}

	/**
	 * Triggers a new heartbeat, and waits until it has finished or the timeout has
	 * passed.
	 */
	void awaitNext(long millis) {
		CountDownLatch done = Objects.requireNonNull(this.next.get());
		wake();
		await(done, millis);
	}

	void stop(long millis) {
		this.stopped = true;
		wake();
		await(this.ended, millis);
	}

	private static void await(CountDownLatch latch, long millis) {
		try {
			boolean unused = latch.await(millis, TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Creates a thread that inherits no thread-local values, such as a tenant. */
	static Thread daemon(String name, Runnable task) {
		Thread thread = new Thread(null, task, name, 0, false);
		thread.setDaemon(true);
		return thread;
	}

}
