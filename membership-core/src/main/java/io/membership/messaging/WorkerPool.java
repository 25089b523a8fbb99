package io.membership.messaging;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

import io.membership.concurrent.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Runs application code in parallel, on single-threaded executors that the platform
 * provides. The most recently used worker gets the next task, so the threads of the other
 * workers end when they are not needed. Tasks wait while all workers are busy, and while
 * no thread can be started. Thread-safe.
 */
final class WorkerPool implements Executor {

	private static final int MAX_GROWTH_FACTOR = 8;

	private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

	private final int normalWorkers;

	private final int maxWorkers;

	private final Supplier<ExecutorService> factory;

	private final MessageCounters counters;

	private final Deque<ExecutorService> idle = new ArrayDeque<>(0);

	private final Deque<Runnable> waiting = new ArrayDeque<>(0);

	private int busy;

	private long finishedTasks;

	private boolean isCheckScheduled;

	private boolean keepsIdleWorkers;

	/**
	 * Creates a pool.
	 * @param normalWorkers the number of busy workers at which tasks begin to wait
	 * @param growsWhenStalled whether the pool grows to a multiple of that number if all
	 * workers are blocked, because they may wait for the tasks in its queue
	 */
	WorkerPool(int normalWorkers, boolean growsWhenStalled, MessageCounters counters,
			Supplier<ExecutorService> factory) {
		this.normalWorkers = normalWorkers;
		this.maxWorkers = growsWhenStalled ? normalWorkers * MAX_GROWTH_FACTOR : normalWorkers;
		this.factory = factory;
		this.counters = counters;
	}

	@Override
	public void execute(Runnable task) {
		synchronized (this) {
			this.waiting.add(task);
		}
		startWorkers(this.normalWorkers);
	}

	/** Starts workers for tasks that wait because no thread could be started. */
	void retry() {
		startWorkers(this.normalWorkers);
	}

	/**
	 * Starts workers until no task waits, the limit is reached, or one fails to start.
	 */
	private void startWorkers(int limit) {
		Runnable task = claimTask(limit);
		while (task != null && startWorker(task)) {
			task = claimTask(limit);
		}
		scheduleCheck();
	}

	private synchronized @Nullable Runnable claimTask(int limit) {
		if (this.busy >= limit || this.waiting.isEmpty()) {
			return null;
		}
		this.busy++;
		return this.waiting.remove();
	}

	/** Returns the task to the queue if the worker's thread cannot start. */
	private boolean startWorker(Runnable task) {
		ExecutorService worker;
		synchronized (this) {
			worker = this.idle.pollFirst();
		}
		try {
			worker = (worker != null) ? worker : this.factory.get();
			runOn(worker, task);
			return true;
		}
		catch (RuntimeException | Error ex) {
			if (worker != null) {
				// The executor may have queued the task, which must not run twice
				worker.shutdownNow();
			}
			synchronized (this) {
				this.busy--;
				this.waiting.addFirst(task);
			}
			this.counters.threadNotStarted(ex);
			return false;
		}
	}

	private void runOn(ExecutorService worker, Runnable task) {
		worker.execute(() -> run(task, worker));
	}

	/**
	 * Schedules a check if tasks wait and another worker could take them. Checks in real
	 * time, because threads block in real time even in a simulation.
	 */
	private synchronized void scheduleCheck() {
		boolean mayStartWorker = this.busy < this.normalWorkers || this.normalWorkers < this.maxWorkers;
		if (this.isCheckScheduled || this.waiting.isEmpty() || !mayStartWorker) {
			return;
		}
		long finished = this.finishedTasks;
		try {
			Threads.threadPerTask("membership-message-check", CHECK_INTERVAL).execute(() -> check(finished));
			this.isCheckScheduled = true;
		}
		catch (OutOfMemoryError ex) {
			// The next task or retry() tries again
			this.counters.threadNotStarted(ex);
		}
	}

	/** Replaces workers that failed to start, and grows if no task has finished. */
	private void check(long previouslyFinished) {
		int limit = this.normalWorkers;
		boolean isExhausted;
		synchronized (this) {
			this.isCheckScheduled = false;
			boolean isStalled = this.finishedTasks == previouslyFinished && !this.waiting.isEmpty();
			if (isStalled) {
				limit = Math.min(this.busy + this.normalWorkers, this.maxWorkers);
			}
			isExhausted = isStalled && this.busy >= this.maxWorkers && this.normalWorkers < this.maxWorkers;
		}
		if (isExhausted) {
			this.counters.callbacksBlocked(this.maxWorkers);
		}
		startWorkers(limit);
	}

	synchronized boolean hasWaitingTasks() {
		return !this.waiting.isEmpty();
	}

	private void run(Runnable task, ExecutorService worker) {
		try {
			task.run();
		}
		finally {
			continueOrRest(worker);
		}
	}

	private void continueOrRest(ExecutorService worker) {
		Runnable next;
		synchronized (this) {
			this.finishedTasks++;
			next = this.waiting.poll();
			if (next == null) {
				this.busy--;
				if (this.keepsIdleWorkers) {
					this.idle.addFirst(worker);
					return;
				}
			}
		}
		if (next != null) {
			runOn(worker, next);
		}
		else {
			worker.shutdown();
		}
	}

	/**
	 * Sets whether idle workers are kept for reuse. The pool runs tasks in either case,
	 * so that futures complete even after the node has stopped.
	 */
	void keepIdleWorkers(boolean keeps) {
		List<ExecutorService> unused;
		synchronized (this) {
			this.keepsIdleWorkers = keeps;
			unused = List.copyOf(this.idle);
			this.idle.clear();
		}
		unused.forEach(ExecutorService::shutdown);
	}

}
