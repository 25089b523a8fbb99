package io.membership.spring.boot.autoconfigure.internal.exclusive.schedule;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

import io.membership.spring.boot.exclusive.ExclusiveWork;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Identifies an exclusive job, and describes how it is scheduled and invoked.
 *
 * @param lockName the name of the lock
 * @param key the job's primary key in the database
 * @param name the display name
 * @param schedule the schedule, or {@code null} if the job has none
 * @param task invokes the job as the scheduler would
 * @param caller the {@code @Scheduled} method that calls the exclusive code. The value is
 * {@code null} if the exclusive method has its own {@code @Scheduled} annotation, or if
 * the job has no schedule
 */
public record JobDefinition(String lockName, String key, String name, @Nullable JobSchedule schedule,
		@Nullable Runnable task, @Nullable ScheduledCaller caller) {

	/**
	 * Defines the job for calls that have no schedule. All such calls that use the same
	 * lock count as one job.
	 */
	public static JobDefinition ofCalls(String lockName) {
		return new JobDefinition(lockName, key(lockName, "calls"), lockName, null, null, null);
	}

	/**
	 * Defines the job of a method that is both scheduled and exclusive.
	 * <p>
	 * The cron expressions are part of the job's key, so changing them creates a new job.
	 * This prevents false missed runs. For example, a daily job is changed to run hourly.
	 * With an unchanged key, every hour since the last daily run would count as missed.
	 */
	public static JobDefinition ofMethod(String lockName, String name, JobSchedule schedule, Runnable task) {
		String variant = (schedule instanceof CronSchedule cron) ? cron.times().text() : "interval";
		return new JobDefinition(lockName, key(lockName + " " + name, variant), name, schedule, task, null);
	}

	/**
	 * Defines the job for the exclusive calls that a scheduled method makes.
	 * @param callee the name of the exclusive method, or an empty string for
	 * {@link ExclusiveWork}
	 */
	public static JobDefinition ofCaller(String lockName, ScheduledCaller caller, String callee) {
		String name = ClassUtils.getShortName(caller.name().substring(0, caller.name().lastIndexOf('.'))) + "."
				+ StringUtils.unqualify(caller.name()) + (callee.isEmpty() ? "" : " > " + callee);
		String variant = (caller.schedule() instanceof CronSchedule cron) ? cron.times().text() : "interval";
		return ofCaller(lockName, key(lockName + " " + name, caller.name() + variant), name, caller);
	}

	public static JobDefinition ofCaller(String lockName, String key, String name, ScheduledCaller caller) {
		return new JobDefinition(lockName, key, name, caller.schedule(), caller.task().getRunnable(), caller);
	}

	/**
	 * Computes a job's database key. The result for a cron method must stay the same in
	 * future releases of this library. During a rolling upgrade, old and new releases
	 * must find the same row for the job.
	 */
	private static String key(String name, String variant) {
		return StringUtils.truncate(name, 200) + " "
				+ UUID.nameUUIDFromBytes((name + variant).getBytes(StandardCharsets.UTF_8));
	}

	/**
	 * Returns whether the job has a row in the {@code CRON} table, which holds the last
	 * run time of each exclusive cron method. Old and new releases of this library share
	 * that table during a rolling upgrade.
	 */
	public boolean hasCronRow() {
		return this.schedule instanceof CronSchedule && this.caller == null;
	}

}
