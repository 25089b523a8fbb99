package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

import static org.awaitility.Awaitility.await;

/** Executes an action that has to wait for the turn on the dedicated connection. */
public final class WaitingThread {

	private final FutureTask<Boolean> task;

	private final Thread thread;

	/** Starts the action, and returns once it waits or has ended. */
	public WaitingThread(SqlAction action) {
		this.task = new FutureTask<>(() -> {
			action.run();
			return true;
		});
		this.thread = new Thread(this.task);
		this.thread.setDaemon(true);
		this.thread.start();
		awaitWaiting();
	}

	/** Interrupts the wait, so that the thread compares its deadline with the clock. */
	void interrupt() {
		this.thread.interrupt();
		awaitWaiting();
	}

	private void awaitWaiting() {
		await().pollInSameThread()
			.pollInterval(Duration.ofMillis(1))
			.until(() -> this.task.isDone()
					|| (!this.thread.isInterrupted() && LockSupport.getBlocker(this.thread) != null));
	}

	boolean isDone() {
		return this.task.isDone();
	}

	public void join() throws ExecutionException, InterruptedException {
		this.task.get();
	}

}
