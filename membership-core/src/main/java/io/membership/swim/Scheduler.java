package io.membership.swim;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Supplies the protocol with time, delayed tasks and random numbers. The protocol has no
 * other source of these, so a simulation with a fixed seed is repeatable.
 */
public interface Scheduler {

	/**
	 * Returns the wall clock's time, for what others and people read.
	 * @return microseconds since the epoch
	 */
	long nowMicros();

	/**
	 * Returns a monotonic time, for timeouts.
	 * @return nanoseconds since some moment
	 */
	long nanoTime();

	/**
	 * Returns the source of all randomness.
	 * @return a generator
	 */
	RandomGenerator random();

	/**
	 * Runs a task later. One that runs out of memory or stack is not done, and runs again
	 * after the same delay or a little more, unless it was canceled meanwhile.
	 * @param delay the time from now, 0 or more
	 * @param task the task
	 * @return the means to prevent it
	 */
	Cancellable schedule(Duration delay, Runnable task);

}
