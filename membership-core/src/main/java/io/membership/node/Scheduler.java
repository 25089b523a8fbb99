package io.membership.node;

import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

import io.membership.swim.Cancellable;

/**
 * The monotonic clock and the timers of the protocol thread.
 */
final class Scheduler {

	private final LongSupplier clock;

	private final BiFunction<Duration, Runnable, Cancellable> timers;

	Scheduler(LongSupplier clock, BiFunction<Duration, Runnable, Cancellable> timers) {
		this.clock = clock;
		this.timers = timers;
	}

	long nanoTime() {
		return this.clock.getAsLong();
	}

	/** Runs a task on the protocol thread after a delay. */
	Cancellable schedule(Duration delay, Runnable task) {
		return this.timers.apply(delay, task);
	}

}
