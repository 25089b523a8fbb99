package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import java.time.Instant;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TaskExecutionOutcome;

/**
 * A {@code @Scheduled} method that is not exclusive itself, but calls an exclusive job.
 *
 * @param hasThreadPerInvocation tests whether a thread ends with the invocation that it
 * executes. Only such invocations can overlap.
 */
public record ScheduledCaller(Task task, JobSchedule schedule, Predicate<Thread> hasThreadPerInvocation) {

	private static final ThreadLocal<Invocation> LATEST = new ThreadLocal<>();

	/**
	 * Returns the method's fully qualified name, such as {@code com.example.Payouts.pay}.
	 */
	public String name() {
		return this.task.toString();
	}

	/**
	 * Returns the invocation that this thread is executing. Spring knows only the one
	 * that began last, so each thread remembers its own from its first call.
	 */
	public @Nullable Invocation invocationOnThisThread() {
		Invocation known = LATEST.get();
		if (known != null && known.task().toString().equals(name()) && known.isInProgress()) {
			return known;
		}
		Instant start = this.task.getLastExecutionOutcome().executionTime();
		Thread thread = Thread.currentThread();
		Invocation invocation = null;
		if (start != null) {
			invocation = new Invocation(this.task, start, this.hasThreadPerInvocation.test(thread) ? thread : null);
		}
		LATEST.set(invocation);
		return invocation;
	}

	/** Returns when the latest invocation began, if it has ended. */
	public @Nullable Instant startOfEndedInvocation() {
		TaskExecutionOutcome latest = this.task.getLastExecutionOutcome();
		return (latest.status() != TaskExecutionOutcome.Status.STARTED) ? latest.executionTime() : null;
	}

	public boolean isRunning() {
		return this.task.getLastExecutionOutcome().status() == TaskExecutionOutcome.Status.STARTED;
	}

	/** An invocation by the application's scheduler. */
	public record Invocation(Task task, Instant start, @Nullable Thread ownThread) implements CallerInvocation {

		@Override
		public boolean isInProgress() {
			TaskExecutionOutcome latest = this.task.getLastExecutionOutcome();
			return (this.ownThread != null) ? this.ownThread.isAlive()
					: latest.status() == TaskExecutionOutcome.Status.STARTED
							&& this.start.equals(latest.executionTime());
		}

	}

}
