package io.membership.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.concurrent.Executor;

import io.membership.spring.boot.autoconfigure.internal.ContextTimer;

/**
 * Does something later on a new thread, and not on one of Java's common pool.
 *
 * @deprecated a helper of this library that was not meant for programs, and keeps
 * working. Use a scheduler of the application.
 */
@Deprecated
public final class OwnThreads {

	private OwnThreads() {
	}

	/**
	 * Returns who does something later.
	 * @param delay how much later
	 * @param name the name of the thread
	 * @return an executor
	 */
	public static Executor after(Duration delay, String name) {
		return ContextTimer.once(delay, name);
	}

}
