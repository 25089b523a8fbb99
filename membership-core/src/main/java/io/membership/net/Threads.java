package io.membership.net;

import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/** Inspects threads. */
public final class Threads {

	private Threads() {
	}

	/**
	 * Returns whether waiting for a thread would be a deadlock. That is the case for the
	 * current thread, and for a thread in {@link System#exit}, which waits for the
	 * shutdown hooks.
	 */
	public static boolean cannotBeAwaited(@Nullable Thread thread) {
		return thread != null && (thread.equals(Thread.currentThread()) || Stream.of(thread.getStackTrace())
			.anyMatch((frame) -> frame.getClassName().equals(Runtime.class.getName())
					&& frame.getMethodName().equals("exit")));
	}

}
