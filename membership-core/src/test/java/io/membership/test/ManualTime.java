package io.membership.test;

import java.time.Duration;

import io.membership.swim.Cancellable;

/**
 * {@link VirtualTime} as a protocol sees it, and as a test moves it by hand. Its
 * monotonic time begins shortly before it overflows, so that whatever compares two times
 * without care fails.
 */
public final class ManualTime {

	private static final long FIRST_NANO_TIME = Long.MAX_VALUE - Duration.ofSeconds(7).toNanos();

	private static final long SHORTEST_PAUSE_AFTER_FAILURE = Duration.ofMillis(10).toNanos();

	private static final long FIRST_MICROS = 1_700_000_000_000_000L;

	final VirtualTime time = new VirtualTime();

	public long nanoTime() {
		return FIRST_NANO_TIME + this.time.nanos();
	}

	public long micros() {
		return FIRST_MICROS + this.time.nanos() / 1000;
	}

	/** Returns the time since the beginning of this world. */
	public Duration elapsed() {
		return this.time.elapsed();
	}

	/** Runs a task later, and again after the same delay if memory or stack run out. */
	public Cancellable schedule(Duration delay, Runnable action) {
		Task task = new Task(delay.toNanos(), action);
		task.runAfter(delay.toNanos());
		return task;
	}

	/** Goes on, running what becomes due. */
	public void advance(Duration duration) {
		this.time.runUntil(() -> false, duration);
	}

	/** Goes on, but runs nothing: everybody is frozen, and what becomes due runs late. */
	public void freeze(Duration duration) {
		this.time.skipTo(this.time.nanos() + duration.toNanos());
	}

	/**
	 * Goes on to the next task and runs it.
	 * @return whether there was one before the limit
	 */
	public boolean stepWithin(Duration elapsedLimit) {
		return this.time.step(elapsedLimit.toNanos());
	}

	private final class Task implements Cancellable {

		private final long delayNanos;

		private Runnable action;

		Task(long delayNanos, Runnable action) {
			this.delayNanos = delayNanos;
			this.action = action;
		}

		void runAfter(long nanos) {
			ManualTime.this.time.at(ManualTime.this.time.nanos() + nanos, this::run);
		}

		private void run() {
			try {
				this.action.run();
			}
			catch (VirtualMachineError ex) {
				runAfter(Math.max(this.delayNanos, SHORTEST_PAUSE_AFTER_FAILURE));
				throw ex;
			}
		}

		@Override
		public void cancel() {
			this.action = () -> {
			};
		}

	}

}
