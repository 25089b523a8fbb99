package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TaskExecutionOutcome;

/**
 * A {@code @Scheduled} method that is not exclusive itself, but calls an exclusive job.
 */
public record ScheduledCaller(Task task, JobSchedule schedule) {

	/**
	 * Returns the method's fully qualified name, such as {@code com.example.Payouts.pay}.
	 */
	public String name() {
		return this.task.toString();
	}

	/** Returns when the latest invocation began. */
	public @Nullable Instant invocationStart() {
		return this.task.getLastExecutionOutcome().executionTime();
	}

	public boolean isRunning() {
		return this.task.getLastExecutionOutcome().status() == TaskExecutionOutcome.Status.STARTED;
	}

}
