package io.membership.net;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread pool for blocking lookups, such as DNS queries. Threads start on demand and
 * end when idle.
 */
final class LookupThreads implements Executor, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(LookupThreads.class);

	private static final int IDLE_SECONDS = 5;

	private static final long PAUSE_AFTER_FAILURE = TimeUnit.MILLISECONDS.toNanos(10);

	/** How long {@link #close()} waits for the threads. */
	private static final Duration PATIENCE = Duration.ofMillis(200);

	private final ThreadPoolExecutor pool;

	/** The threads of the pool, including some that have already ended. */
	private final Set<Thread> created = ConcurrentHashMap.newKeySet();

	private LookupThreads(String name, int core, int most, BlockingQueue<Runnable> waiting) {
		this.pool = new ThreadPoolExecutor(core, most, IDLE_SECONDS, TimeUnit.SECONDS, waiting,
				(task) -> createThread(task, name));
		this.pool.allowCoreThreadTimeOut(core > 0);
	}

	/**
	 * Creates a pool that queues lookups while all threads are busy.
	 * @param name the name of the threads
	 * @param most the maximum number of threads
	 * @param mostWaiting the capacity of the queue
	 */
	static LookupThreads withQueue(String name, int most, int mostWaiting) {
		return new LookupThreads(name, most, most, new LinkedBlockingQueue<>(mostWaiting));
	}

	/**
	 * Creates a pool that rejects lookups while all threads are busy.
	 * @param name the name of the threads
	 * @param most the maximum number of threads
	 */
	static LookupThreads withoutQueue(String name, int most) {
		return new LookupThreads(name, 0, most, new SynchronousQueue<>());
	}

	private Thread createThread(Runnable task, String name) {
		Thread thread = new Thread(task, name);
		thread.setDaemon(true);
		this.created.removeIf((other) -> !other.isAlive());
		this.created.add(thread);
		return thread;
	}

	/**
	 * Runs a lookup.
	 * @param lookup the task, which may block
	 * @throws RejectedExecutionException if the pool is full or closed
	 */
	@Override
	public void execute(Runnable lookup) {
		this.pool.execute(lookup);
	}

	/**
	 * Wraps a query so that it always delivers a result to the owner's thread, even after
	 * an error. An owner that never received the result would never repeat the query.
	 * @param <T> the type of the result
	 * @param question the query, which may block
	 * @param otherwise the result to deliver if the query throws
	 * @param owner runs tasks on the thread that needs the result
	 * @param answer receives the result on that thread, unless the thread has ended
	 * @return a task that any thread may run
	 */
	static <T> Runnable lookup(Supplier<T> question, T otherwise, Executor owner, Consumer<T> answer) {
		return new Lookup<>(question, otherwise, owner, answer);
	}

	/** Returns whether the pool was closed. */
	boolean isClosed() {
		return this.pool.isShutdown();
	}

	/**
	 * Stops the threads and waits briefly for them. A running DNS lookup cannot be
	 * interrupted; its thread ends when the DNS server responds or times out.
	 */
	@Override
	public void close() {
		this.pool.shutdownNow();
		long deadline = System.nanoTime() + PATIENCE.toNanos();
		try {
			for (Thread thread : this.created) {
				TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * A query and its result. The callback is allocated in advance, so storing the result
	 * needs no memory.
	 */
	private static final class Lookup<T> implements Runnable {

		private final Supplier<T> question;

		private final Executor owner;

		private final Runnable handover;

		private T result;

		Lookup(Supplier<T> question, T otherwise, Executor owner, Consumer<T> answer) {
			this.question = question;
			this.result = otherwise;
			this.owner = owner;
			this.handover = () -> answer.accept(this.result);
		}

		@Override
		public void run() {
			try {
				this.result = this.question.get();
			}
			catch (Throwable ex) {
				// The query reports its own errors, so this happens only when memory runs
				// out
			}
			while (!isHandedOver()) {
				LockSupport.parkNanos(PAUSE_AFTER_FAILURE);
			}
		}

		private boolean isHandedOver() {
			try {
				this.owner.execute(this.handover);
				return true;
			}
			catch (RejectedExecutionException ex) {
				logger.debug("Discarding the result of a lookup because the requesting thread has ended", ex);
				return true;
			}
			catch (Throwable ex) {
				// Out of memory: retry after a backoff
				return false;
			}
		}

	}

}
