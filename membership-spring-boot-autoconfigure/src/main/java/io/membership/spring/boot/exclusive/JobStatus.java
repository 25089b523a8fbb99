package io.membership.spring.boot.exclusive;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The state of one job, as this instance last read it from the database. A job is a
 * scheduled method that runs under a lock. All other calls under that lock count as one
 * more job, which has the name of the lock.
 *
 * @param name the bean and method, such as {@code payouts.pay}
 * @param schedule a description such as {@code cron 0 0 2 * * * Europe/Paris} or
 * {@code fixedDelay PT15S}, or {@code null} for calls by the application
 * @param due the earliest trigger time that has no run yet, or {@code null} if this
 * instance does not know it
 * @param overdue whether the run for that time should have started more than
 * {@code membership.exclusive.overdue-after} ago
 * @param interrupted whether the latest run was interrupted and will not be repeated
 * @param requested whether an operator has requested a run that has not started yet
 * @param lastRun the latest run, or {@code null} if none is recorded
 */
public record JobStatus(String name, @Nullable String schedule, @Nullable Instant due, boolean overdue,
		boolean interrupted, boolean requested, @Nullable JobRun lastRun) {

}
