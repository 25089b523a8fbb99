package io.membership.concurrent;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * A task that runs on another thread while the creating thread waits for the result.
 * Completing the task allocates no memory, so the waiting thread is released even after
 * an {@link OutOfMemoryError}.
 *
 * @param <T> the type of the result
 */
public final class BlockingCall<T extends @Nullable Object> implements Runnable {

	private final Supplier<T> task;

	private final Thread caller = Thread.currentThread();

	private @Nullable T result;

	private @Nullable Throwable error;

	private volatile boolean isComplete;

	public BlockingCall(Supplier<T> task) {
		this.task = task;
	}

	@Override
	public void run() {
		try {
			this.result = this.task.get();
		}
		catch (Throwable ex) {
			this.error = ex;
		}
		finally {
			this.isComplete = true;
			LockSupport.unpark(this.caller);
		}
	}

	/**
	 * Waits for the result, or rethrows the task's exception. Only the creating thread
	 * may call this method.
	 */
	@SuppressWarnings("NullAway") // The result is null only if T is nullable
	public T await() {
		boolean interrupted = false;
		while (!this.isComplete) {
			LockSupport.park(this);
			interrupted |= Thread.interrupted();
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
		if (this.error instanceof RuntimeException ex) {
			throw ex;
		}
		if (this.error instanceof Error ex) {
			throw ex;
		}
		return this.result;
	}

}
