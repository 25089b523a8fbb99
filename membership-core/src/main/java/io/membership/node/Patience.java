package io.membership.node;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Timed waits that an interrupt does not shorten. The interrupt status is restored
 * afterward. A node therefore leaves gracefully even if an interrupted thread closes it,
 * as happens when a thread pool shuts down.
 */
final class Patience {

	private Patience() {
	}

	/**
	 * Waits for an operation to complete.
	 * @param most the maximum time to wait
	 * @param end the interruptible wait
	 * @return whether the operation completed in time
	 */
	static boolean await(Duration most, End end) {
		long deadline = System.nanoTime() + most.toNanos();
		boolean interrupted = false;
		try {
			while (true) {
				try {
					return end.await(deadline - System.nanoTime());
				}
				catch (InterruptedException ex) {
					interrupted = true;
				}
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	/**
	 * Waits for a thread to terminate.
	 * @param thread the thread
	 * @param most the maximum time to wait
	 * @return whether the thread terminated in time
	 */
	static boolean awaitEnd(Thread thread, Duration most) {
		return await(most, (nanos) -> {
			TimeUnit.NANOSECONDS.timedJoin(thread, nanos);
			return !thread.isAlive();
		});
	}

	/** An interruptible wait with a timeout. */
	@FunctionalInterface
	interface End {

		/**
		 * Waits for the operation to complete.
		 * @param nanos the maximum time to wait; 0 or less does not wait
		 * @return whether the operation completed
		 * @throws InterruptedException if the thread was interrupted
		 */
		boolean await(long nanos) throws InterruptedException;

	}

}
