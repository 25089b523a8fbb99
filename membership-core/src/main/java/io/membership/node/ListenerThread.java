package io.membership.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;

import io.membership.MembershipObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that calls listeners, one at a time and in order. An exception from one
 * listener is counted and does not affect the others. A slow listener is logged. Delivery
 * continues after an {@code OutOfMemoryError}. The {@link Backlog} stores and limits the
 * pending events. Thread-safe.
 */
final class ListenerThread {

	/**
	 * All warnings about listeners use the dispatcher's logger, which users configure.
	 */
	private static final Logger logger = LoggerFactory.getLogger(EventDispatcher.class);

	/** A listener call that takes longer than this is logged. */
	static final Duration LONG = Duration.ofSeconds(5);

	private final Backlog backlog;

	private final Failures failures;

	private final Failures failuresOfListeners;

	private final Function<ThreadFactory, ExecutorService> threads;

	/** The delivery in progress. It is resumed after an {@code OutOfMemoryError}. */
	private @Nullable Delivery<?> current;

	/** The number of listeners that have received the current delivery. */
	private int served;

	/** Whether a thread is running the delivery loop. */
	private boolean delivering;

	/**
	 * Whether deliveries are pending but the loop has not started. Starting it can fail.
	 */
	private volatile boolean awaited;

	private @Nullable ExecutorService executor;

	private volatile @Nullable Thread thread;

	private volatile @Nullable Call call;

	/** The elapsed time at which the current slow call is logged next. */
	private Duration patience = LONG;

	/**
	 * Creates an instance without a thread. The thread is created for the first delivery
	 * after {@link #start}.
	 * @param threads creates a single-thread executor from a thread factory
	 */
	ListenerThread(Backlog backlog, MembershipObserver observer, Failures failures,
			Function<ThreadFactory, ExecutorService> threads) {
		this.backlog = backlog;
		this.failures = failures;
		this.failuresOfListeners = new Failures(observer::listenerFailed);
		this.threads = threads;
	}

	/** Creates the executor, unless it already exists. */
	synchronized void start(String threadName) {
		if (this.executor == null) {
			this.executor = this.threads.apply((task) -> {
				Thread created = new Thread(task, threadName);
				created.setDaemon(true);
				this.thread = created;
				return created;
			});
			deliverSoon();
		}
	}

	synchronized boolean isStarted() {
		return this.executor != null;
	}

	/** Runs an action that adds to the backlog, and wakes the thread. */
	synchronized void add(Runnable addition) {
		addition.run();
		deliverSoon();
	}

	/**
	 * Runs an action that adds to the backlog, without waking the thread. The caller must
	 * call {@link #deliverSoon()} at the end of the batch.
	 */
	synchronized void collect(Runnable addition) {
		addition.run();
		this.awaited = needed() != null;
	}

	/**
	 * Adds to the backlog if the thread is started, and returns whether it is. May be
	 * called by any thread. The executor is called outside the lock to avoid a deadlock:
	 * a simulated executor holds its own lock while it calls this class.
	 */
	boolean addIfStarted(Runnable addition) {
		ExecutorService asked;
		synchronized (this) {
			if (this.executor == null) {
				return false;
			}
			addition.run();
			asked = needed();
		}
		wake(asked);
		return true;
	}

	synchronized int waiting() {
		return this.backlog.size();
	}

	/**
	 * Waits until a condition holds, or until {@link #LONG} has elapsed.
	 * @param isEnough the condition, which receives the number of unfinished deliveries
	 */
	void await(IntPredicate isEnough) {
		Patience.await(LONG, (nanos) -> {
			long deadline = System.nanoTime() + nanos;
			synchronized (this) {
				while (!isEnough.test(unfinished()) && deadline - System.nanoTime() > 0) {
					TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
				}
				return true;
			}
		});
	}

	private int unfinished() {
		return waiting() + ((this.current != null) ? 1 : 0);
	}

	/**
	 * Logs a slow listener, and retries waking the thread in case an earlier attempt ran
	 * out of memory. Must be called periodically, always by the same thread.
	 */
	void checkProgress() {
		Call slow = this.call;
		if (slow == null || slow.elapsed().compareTo(LONG) < 0) {
			this.patience = LONG;
		}
		else if (slow.elapsed().compareTo(this.patience) >= 0) {
			this.patience = slow.elapsed().multipliedBy(2);
			// Log on another thread, because the listener's toString() may block on the
			// listener's lock
			ForkJoinPool.commonPool().execute(() -> name(slow));
		}
		if (this.awaited) {
			deliverSoon();
		}
	}

	/** Logs a slow call, unless it has finished in the meantime. */
	private void name(Call slow) {
		Throwable where = slow.where();
		Call now = this.call;
		if (now != null && now.begunNanos() == slow.begunNanos()) {
			logger.warn(
					"A listener is slow: listener={} elapsed={}s waiting={} event={}. It delays other listeners;"
							+ " move long-running work to an executor.",
					slow.listener().toString(), slow.elapsed().toSeconds(), waiting(), slow.delivery().subject(),
					where);
		}
	}

	synchronized void deliverSoon() {
		wake(needed());
	}

	/** Returns the executor if deliveries are pending and the loop is not running. */
	private synchronized @Nullable ExecutorService needed() {
		this.awaited = this.executor != null && !this.delivering && unfinished() > 0;
		return this.awaited ? this.executor : null;
	}

	private void wake(@Nullable ExecutorService asked) {
		if (asked == null) {
			return;
		}
		try {
			ask(asked);
		}
		catch (Throwable ex) {
			if (!asked.isShutdown()) {
				this.failures.report("starting the listener thread", ex);
			}
		}
	}

	private void ask(ExecutorService asked) {
		BooleanSupplier step = () -> deliverNext(asked);
		asked.execute(() -> deliverAll(step));
	}

	/** Runs the delivery loop, which continues after any error. */
	private void deliverAll(BooleanSupplier step) {
		synchronized (this) {
			if (this.delivering) {
				return;
			}
			this.delivering = true;
			this.awaited = false;
		}
		this.failures.persist("event delivery", step);
	}

	private boolean deliverNext(ExecutorService mine) {
		Delivery<?> delivery = next(mine);
		if (delivery == null) {
			return false;
		}
		deliver(delivery, mine);
		this.call = null;
		this.current = null;
		return true;
	}

	/**
	 * Returns the next delivery, or {@code null} if there is none or this executor was
	 * replaced.
	 */
	private synchronized @Nullable Delivery<?> next(ExecutorService mine) {
		if (this.executor != null && this.executor != mine) {
			ask(this.executor);
			this.delivering = false;
			return null;
		}
		if (this.current == null) {
			this.served = 0;
			this.current = this.backlog.poll();
		}
		this.delivering = this.current != null;
		notifyAll();
		return this.current;
	}

	private <L> void deliver(Delivery<L> delivery, ExecutorService mine) {
		delivery.awaitTurn();
		List<L> listeners = delivery.listeners();
		while (this.served < listeners.size()) {
			if (!mine.isShutdown()) {
				// Clear an interrupt that the previous listener may have left
				Thread.interrupted();
			}
			L listener = listeners.get(this.served);
			Call begun = new Call(listener, delivery, Thread.currentThread(), System.nanoTime());
			this.call = begun;
			this.served++;
			try {
				delivery.call(listener);
			}
			catch (Throwable ex) {
				this.failuresOfListeners.report(begun, ex);
			}
		}
	}

	/**
	 * Stops the thread after the pending deliveries, without blocking. Later events stay
	 * queued until the next {@link #start}.
	 */
	Ending release() {
		ExecutorService released;
		Thread last;
		boolean isPending;
		synchronized (this) {
			released = this.executor;
			last = this.thread;
			isPending = this.awaited;
			this.executor = null;
		}
		if (released == null) {
			return Ending.of(List.of());
		}
		if (isPending) {
			// The thread that added the last event may not wake the executor before it
			// shuts down
			wake(released);
		}
		released.shutdown();
		return (most) -> awaitEnd(released, last, most);
	}

	private void awaitEnd(ExecutorService ending, @Nullable Thread last, Duration most) {
		if (Thread.currentThread() == last) {
			return;
		}
		if (!Patience.await(most, (nanos) -> ending.awaitTermination(nanos, TimeUnit.NANOSECONDS))) {
			Call slow = this.call;
			Throwable where = (slow != null) ? slow.where() : null;
			int lost = dropBacklog();
			ending.shutdownNow();
			logger
				.warn("A listener did not return within the shutdown timeout. It was interrupted, and {} pending events"
						+ " were discarded. Move long-running work to an executor.", lost, where);
		}
		else if (last != null) {
			Patience.awaitEnd(last, most);
		}
	}

	/**
	 * Discards the backlog and returns its size. Does nothing if a new executor has been
	 * started.
	 */
	private synchronized int dropBacklog() {
		if (this.executor != null) {
			return 0;
		}
		int lost = waiting();
		this.backlog.clear();
		notifyAll();
		return lost;
	}

	/**
	 * The queue of pending deliveries. Guarded by the lock of the {@link ListenerThread}.
	 */
	interface Backlog {

		@Nullable Delivery<?> poll();

		int size();

		void clear();

	}

	/** An event, and the listeners that were registered when it occurred. */
	interface Delivery<L> {

		List<L> listeners();

		void call(L listener);

		/**
		 * Describes the event for the log, without its content, which may be
		 * confidential.
		 */
		String subject();

		/** Waits until the listeners with higher priority have received the event. */
		default void awaitTurn() {
		}

	}

	/** A handle for awaiting the termination of listener threads. */
	@FunctionalInterface
	interface Ending {

		/**
		 * Waits until all events are delivered and the threads have ended. A listener
		 * thread does not wait for itself. After the timeout, pending events are
		 * discarded and the running listener is interrupted.
		 */
		void await(Duration most);

		/** Combines several handles, which share one timeout. */
		static Ending of(List<Ending> all) {
			return (most) -> {
				long begun = System.nanoTime();
				all.forEach((ending) -> ending.await(most.minusNanos(System.nanoTime() - begun)));
			};
		}

	}

	/** A listener call in progress. */
	private record Call(Object listener, Delivery<?> delivery, Thread caller, long begunNanos) {

		Duration elapsed() {
			return Duration.ofNanos(System.nanoTime() - this.begunNanos);
		}

		/**
		 * Returns a throwable with the listener thread's current stack trace, for the
		 * log.
		 */
		Throwable where() {
			Throwable where = new Throwable("Stack trace of the listener thread");
			where.setStackTrace(this.caller.getStackTrace());
			return where;
		}

		@Override
		public String toString() {
			return "a listener of " + this.delivery.subject();
		}

	}

}
