package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * The thread that talks to the database: once in a period, and sooner when there is a
 * reason. Thread-safe.
 */
final class Heartbeat {

	static final long PERIOD_MILLIS = 1000;

	/** Between two beats, however many reasons there are. */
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
	 * @param beat returns the most milliseconds from its begin to the next one, and
	 * throws nothing
	 * @param last what the thread does when it is stopped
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
			// Many reasons in a row shall not flood the database with beats
			Thread.sleep(PAUSE_MILLIS);
			boolean unused = this.stopped || this.reasons.tryAcquire(due - this.clock.millis(), TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			// Only stop() ends the beats
		}
	}

	void wake() {
		this.reasons.release();
	}

	/** Waits for the end of a beat that has not begun yet. */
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
