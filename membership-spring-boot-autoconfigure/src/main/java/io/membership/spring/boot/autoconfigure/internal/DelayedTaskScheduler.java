package io.membership.spring.boot.autoconfigure.internal;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs each delayed task on a new daemon thread. Pending tasks are discarded when the
 * application context closes.
 * <p>
 * This class does not use the common {@code ForkJoinPool}, because the application can
 * block all threads of that pool, for example with calls to a hanging server. The delayed
 * tasks would then run late.
 */
public final class DelayedTaskScheduler implements AutoCloseable {

	private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1,
			(task) -> newDaemonThread(task, "membership-timer"), new ThreadPoolExecutor.DiscardPolicy());

	DelayedTaskScheduler() {
		this.timer.setKeepAliveTime(1, TimeUnit.SECONDS);
		this.timer.allowCoreThreadTimeOut(true);
	}

	/**
	 * Returns a delaying executor whose tasks run even if the application context closes.
	 * @param delay the delay before a task runs
	 * @param name the thread name
	 * @return the executor
	 */
	public static Executor standaloneExecutor(Duration delay, String name) {
		return (task) -> {
			DelayedTaskScheduler scheduler = new DelayedTaskScheduler();
			scheduler.delayedExecutors(name).apply(delay).execute(task);
			scheduler.timer.shutdown();
		};
	}

	/**
	 * Returns a factory for executors that run tasks after a delay.
	 * <p>
	 * Use this factory instead of {@code CompletableFuture.delayedExecutor}, which can
	 * leak a class loader. That JDK method uses one timer thread for the whole JVM, and
	 * the thread keeps the class loader of the first caller.
	 * @param name the thread name
	 * @return a function that returns an executor for a given delay
	 */
	public Function<Duration, Executor> delayedExecutors(String name) {
		return (delay) -> (task) -> {
			Future<?> unused = this.timer.schedule(() -> newDaemonThread(task, name).start(), delay.toNanos(),
					TimeUnit.NANOSECONDS);
		};
	}

	/** Creates a daemon thread without starting it. */
	public static Thread newDaemonThread(Runnable task, String name) {
		Thread thread = new Thread(task, name);
		thread.setDaemon(true);
		return thread;
	}

	@Override
	public void close() {
		this.timer.shutdownNow();
	}

}
