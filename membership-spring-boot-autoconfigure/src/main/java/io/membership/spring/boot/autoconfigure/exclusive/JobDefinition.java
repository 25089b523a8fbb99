package io.membership.spring.boot.autoconfigure.exclusive;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

import io.membership.spring.boot.exclusive.ExclusiveWork;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Identifies a job, and tells how it is scheduled and invoked.
 *
 * @param key the primary key in the database
 * @param name the name for people
 * @param task invokes the job as the scheduler would
 * @param caller the scheduled method that calls the exclusive one, if they differ
 */
record JobDefinition(String work, String key, String name, @Nullable Schedule schedule, @Nullable Runnable task,
		@Nullable ScheduledCaller caller) {

	/** Defines the job that stands for all unscheduled calls under a lock. */
	static JobDefinition ofCalls(String work) {
		return new JobDefinition(work, key(work, "calls"), work, null, null, null);
	}

	/**
	 * Defines a method that is both scheduled and exclusive. Other cron expressions make
	 * it another job, because one of their times would otherwise seem to be missed.
	 */
	static JobDefinition ofMethod(String work, String name, Schedule schedule, Runnable task) {
		String variant = (schedule instanceof CronSchedule cron) ? cron.times().text() : "interval";
		return new JobDefinition(work, key(work + " " + name, variant), name, schedule, task, null);
	}

	/**
	 * Defines the calls that a scheduled method makes.
	 * @param callee the exclusive method, or an empty string for {@link ExclusiveWork}
	 */
	static JobDefinition ofCaller(String work, ScheduledCaller caller, String callee) {
		String name = ClassUtils.getShortName(caller.name().substring(0, caller.name().lastIndexOf('.'))) + "."
				+ StringUtils.unqualify(caller.name()) + (callee.isEmpty() ? "" : " > " + callee);
		String variant = (caller.schedule() instanceof CronSchedule cron) ? cron.times().text() : "interval";
		return ofCaller(work, key(work + " " + name, caller.name() + variant), name, caller);
	}

	static JobDefinition ofCaller(String work, String key, String name, ScheduledCaller caller) {
		return new JobDefinition(work, key, name, caller.schedule(), caller.task().getRunnable(), caller);
	}

	/** For a cron method, this must remain the key that earlier versions compute. */
	private static String key(String name, String variant) {
		return StringUtils.truncate(name, 200) + " "
				+ UUID.nameUUIDFromBytes((name + variant).getBytes(StandardCharsets.UTF_8));
	}

	/** Whether the job has a row in the {@code CRON} table, which all versions share. */
	boolean hasCronRow() {
		return this.schedule instanceof CronSchedule && this.caller == null;
	}

}
