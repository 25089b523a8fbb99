package io.membership.reference;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * Retries an assertion until it passes or times out, like {@code retrying} in Tarantool's
 * tests.
 */
final class Eventually {

	/**
	 * The default timeout. Tarantool's tests allow 5 s, and the slowest case needs 3.6 s
	 * on an idle machine. This timeout is longer because all nodes share one process, and
	 * other builds may share the machine.
	 */
	static final Duration TIMEOUT = Duration.ofSeconds(30);

	/**
	 * The pause between attempts. It is shorter than the 0.1 s of Tarantool's tests,
	 * because polling in the same process is cheap.
	 */
	private static final long PAUSE_MILLIS = 20;

	private Eventually() {
	}

	/** Retries an assertion with the default timeout. */
	static void eventually(ThrowingCallable assertion) {
		eventually(TIMEOUT, assertion);
	}

	/** Retries an assertion with the given timeout. */
	static void eventually(Duration timeout, ThrowingCallable assertion) {
		long deadline = System.nanoTime() + timeout.toNanos();
		while (true) {
			try {
				assertion.call();
				return;
			}
			catch (AssertionError ex) {
				if (deadline - System.nanoTime() <= 0) {
					throw ex;
				}
			}
			catch (Throwable ex) {
				throw new AssertionError("The assertion threw an unexpected exception", ex);
			}
			pause();
		}
	}

	private static void pause() {
		try {
			// Poll, because the nodes run on real threads
			TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new AssertionError("Interrupted while waiting", ex);
		}
	}

}
