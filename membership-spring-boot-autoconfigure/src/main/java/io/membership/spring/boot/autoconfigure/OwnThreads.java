package io.membership.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.concurrent.Executor;

import io.membership.concurrent.Threads;

/**
 * Runs delayed tasks on dedicated threads instead of the common {@code ForkJoinPool}.
 *
 * @deprecated this internal utility was public by mistake. It keeps working, but
 * applications should use their own scheduler.
 */
@Deprecated
public final class OwnThreads {

	private OwnThreads() {
	}

	/**
	 * Returns an executor that runs each task on a new daemon thread after a delay.
	 * @param delay the delay before a task runs
	 * @param name the thread name
	 * @return the executor
	 */
	public static Executor after(Duration delay, String name) {
		return Threads.threadPerTask(name, delay);
	}

}
