package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.CronSchedule;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.JobRow;
import org.jspecify.annotations.Nullable;

/**
 * Compares a job's cron schedule with its row, if the two differ only in the time zone.
 * The row keeps the zone of the latest run, so that a process whose clocks are behind can
 * skip the same date and time of day.
 *
 * @param ran the trigger time of the latest run
 */
record ZoneDifference(CronSchedule cron, ZoneId own, ZoneId stored, long ran) {

	/** Returns {@code null} unless the schedules differ in their zone alone. */
	static @Nullable ZoneDifference of(JobDefinition job, @Nullable JobRow row) {
		RunRecord last = (row != null) ? row.history().last() : null;
		String stored = (row != null) ? row.schedule() : null;
		if (last == null || stored == null || job.caller() != null || !(job.schedule() instanceof CronSchedule cron)) {
			return null;
		}
		String own = cron.description();
		if (own.equals(stored) || !stored.replace(" " + zone(stored), " " + zone(own)).equals(own)) {
			return null;
		}
		try {
			return new ZoneDifference(cron, ZoneId.of(zone(own)), ZoneId.of(zone(stored)), last.trigger().time());
		}
		catch (DateTimeException _) {
			// A newer JDK may know more zones
			return null;
		}
	}

	private static String zone(String schedule) {
		return schedule.substring(schedule.lastIndexOf(' ') + 1);
	}

	/** Whether the latest run fits only this process's zone. */
	boolean hasRunInOwnZone() {
		return isTriggerTime(this.ran) && !isTriggerTime(counterpart());
	}

	/** Whether the latest run fits only the stored zone. */
	boolean hasRunInStoredZone() {
		return !isTriggerTime(this.ran) && isTriggerTime(counterpart());
	}

	/** Returns this process's next trigger time if it repeats the latest run, or 0. */
	long repetition() {
		return (hasRunInStoredZone() && this.cron.times().next(this.ran) == counterpart()) ? counterpart() : 0;
	}

	/** Returns when this process's zone has the local time of the latest run. */
	private long counterpart() {
		return Instant.ofEpochMilli(this.ran)
			.atZone(this.stored)
			.withZoneSameLocal(this.own)
			.toInstant()
			.toEpochMilli();
	}

	private boolean isTriggerTime(long time) {
		return this.cron.times().next(time - 1) == time;
	}

}
