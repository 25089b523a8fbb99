package io.membership.spring.boot.autoconfigure;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.membership.spring.boot.autoconfigure.internal.BeforeOrAfterNodeLifecycle;
import io.membership.spring.boot.autoconfigure.internal.ShutdownOrder;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Waits at shutdown for the work that Spring's lifecycle phases leave running: listeners
 * that began during those phases, and the tasks of executors that are set to await their
 * termination. Spring waits for these tasks only when it destroys the beans, which is
 * after the node has stopped. This class waits for no longer than each executor would.
 */
final class LastWorkAwaiter extends BeforeOrAfterNodeLifecycle {

	/** The field of an executor that holds its waiting time. It has no getter. */
	private static final String TIMEOUT_FIELD = "awaitTerminationMillis";

	private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private final ConfigurableApplicationContext context;

	private final Runnable awaitListeners;

	LastWorkAwaiter(ConfigurableApplicationContext context, Runnable awaitListeners) {
		super(ShutdownOrder.LAST_WORK_PHASE);
		this.context = context;
		this.awaitListeners = awaitListeners;
	}

	@Override
	public void start() {
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		if (this.context.isClosed()) {
			awaitTasks(this.context);
		}
		this.awaitListeners.run();
	}

	private static void awaitTasks(ConfigurableApplicationContext context) {
		long startNanos = System.nanoTime();
		for (String name : context.getBeanFactory()
			.getBeanNamesForType(ExecutorConfigurationSupport.class, false, false)) {
			// An executor that took part in the lifecycle phases no longer runs
			if (context.getBeanFactory().getSingleton(name) instanceof ExecutorConfigurationSupport executor
					&& executor.isRunning()) {
				long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis(executor));
				while (System.nanoTime() - startNanos < timeoutNanos && hasOtherTasks(executor)
						&& !Thread.currentThread().isInterrupted()) {
					LockSupport.parkNanos(POLL_NANOS);
				}
			}
		}
	}

	private static long timeoutMillis(ExecutorConfigurationSupport executor) {
		DirectFieldAccessor fields = new DirectFieldAccessor(executor);
		return (fields.isReadableProperty(TIMEOUT_FIELD)
				&& fields.getPropertyValue(TIMEOUT_FIELD) instanceof Long millis) ? millis : 0;
	}

	/** Ignores the task that closes the context, which would wait for itself. */
	private static boolean hasOtherTasks(ExecutorConfigurationSupport executor) {
		int own = Thread.currentThread().getName().startsWith(executor.getThreadNamePrefix()) ? 1 : 0;
		if (executor instanceof ThreadPoolTaskExecutor pool) {
			return pool.getActiveCount() > own || (own == 0 && pool.getQueueSize() > 0);
		}
		return executor instanceof ThreadPoolTaskScheduler scheduler && scheduler.getActiveCount() > own;
	}

	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.reflection()
				.registerType(ExecutorConfigurationSupport.class, (type) -> type.withField(TIMEOUT_FIELD));
		}

	}

}
