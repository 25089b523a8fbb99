package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TaskExecutionOutcome;

/**
 * A {@code @Scheduled} method that is not exclusive itself, but calls exclusive work.
 */
record ScheduledCaller(Task task, Schedule schedule) {

	/** Returns the qualified name of the method's class, a dot and the method's name. */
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
