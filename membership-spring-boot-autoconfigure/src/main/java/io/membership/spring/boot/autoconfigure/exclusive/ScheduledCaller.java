package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TaskExecutionOutcome;

/**
 * A {@code @Scheduled} method that is not exclusive itself, but calls an exclusive job.
 */
record ScheduledCaller(Task task, Schedule schedule) {

	/**
	 * Returns the method's fully qualified name, such as {@code com.example.Payouts.pay}.
	 */
	String name() {
		return this.task.toString();
	}

	/** Returns when the latest invocation began. */
	@Nullable Instant invocationStart() {
		return this.task.getLastExecutionOutcome().executionTime();
	}

	boolean isRunning() {
		return this.task.getLastExecutionOutcome().status() == TaskExecutionOutcome.Status.STARTED;
	}

}
