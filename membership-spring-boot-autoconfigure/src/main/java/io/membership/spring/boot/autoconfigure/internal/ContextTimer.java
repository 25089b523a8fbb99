package io.membership.spring.boot.autoconfigure.internal;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Does something later, each time on a new thread, unless the context has closed by then.
 * Java would take one of its common pool, but that is the application's, which may keep
 * all of them busy for long: with calls to an instance that hangs, for example.
 */
public final class ContextTimer implements AutoCloseable {

	private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1,
			(task) -> daemon(task, "membership-timer"), new ThreadPoolExecutor.DiscardPolicy());

	ContextTimer() {
		this.timer.setKeepAliveTime(1, TimeUnit.SECONDS);
		this.timer.allowCoreThreadTimeOut(true);
	}

	/**
	 * Returns who does something later, whatever becomes of any context.
	 * @param delay how much later
	 * @param name the name of the thread
	 * @return an executor
	 */
	public static Executor once(Duration delay, String name) {
		return (task) -> {
			ContextTimer once = new ContextTimer();
			once.named(name).apply(delay).execute(task);
			once.timer.shutdown();
		};
	}

	/**
	 * Returns who does something later. Not by the timer of {@code CompletableFuture},
	 * which keeps the class loader of its first user for ever.
	 * @param name the name of the thread
	 * @return an executor for each delay
	 */
	public Function<Duration, Executor> named(String name) {
		return (delay) -> (task) -> {
			Future<?> unused = this.timer.schedule(() -> daemon(task, name).start(), delay.toNanos(),
					TimeUnit.NANOSECONDS);
		};
	}

	/** Returns a thread, not started, that keeps no process alive. */
	public static Thread daemon(Runnable task, String name) {
		Thread thread = new Thread(task, name);
		thread.setDaemon(true);
		return thread;
	}

	@Override
	public void close() {
		this.timer.shutdownNow();
	}

}
