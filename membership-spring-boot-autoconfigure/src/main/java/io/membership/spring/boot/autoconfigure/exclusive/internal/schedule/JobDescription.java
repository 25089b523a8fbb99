package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import org.jspecify.annotations.Nullable;

/**
 * The columns of a job's row that a new version of the job changes.
 *
 * @param schedule a description of the schedule, or {@code null} if the job has none
 * @param caller the name of the {@code @Scheduled} method that calls the exclusive code,
 * or {@code null} if there is no such separate method
 */
public record JobDescription(String name, @Nullable String schedule, @Nullable String caller) {

	/** Returns a short text that differs between versions of a job. */
	public String version() {
		return JobDefinition.hash(this.name + "\n" + this.schedule + "\n" + this.caller);
	}

}
