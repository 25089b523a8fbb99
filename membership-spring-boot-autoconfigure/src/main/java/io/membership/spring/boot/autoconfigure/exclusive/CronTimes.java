package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Collectors;

import org.springframework.scheduling.support.CronExpression;

/**
 * The times of the cron expressions of one method, in milliseconds since 1970.
 */
record CronTimes(List<Zoned> expressions) {

	/** The 29th of February may be eight years ago. */
	private static final long LONGEST_MILLIS = Duration.ofDays(9 * 366).toMillis();

	private static final long EARLY_MILLIS = Duration.ofMinutes(1).toMillis();

	private long next(long after) {
		return this.expressions.stream()
			.map((zoned) -> zoned.cron().next(Instant.ofEpochMilli(after).atZone(zoned.zone())))
			.mapToLong((time) -> (time != null) ? time.toInstant().toEpochMilli() : Long.MAX_VALUE)
			.reduce(Long.MAX_VALUE, Math::min);
	}

	/** Returns the last time up to a moment, or 0. Expressions only tell the next one. */
	long last(long now) {
		long back = 1000;
		while (next(now - back) > now && back < LONGEST_MILLIS) {
			back *= 2;
		}
		long last = 0;
		for (long time = next(now - back); time <= now; time = next(time)) {
			last = time;
		}
		return last;
	}

	/**
	 * Returns the time for which a scheduler calls. It may be very late, or a little
	 * early if the clock was set.
	 */
	long meant(long now) {
		long last = last(now);
		long next = next(now);
		return (next - now <= Math.min(EARLY_MILLIS, (next - last) / 10)) ? next : last;
	}

	/** Is a part of the key in the database. */
	@Override
	public String toString() {
		return this.expressions.stream()
			.map((zoned) -> zoned.cron() + " " + zoned.zone().normalized())
			.sorted()
			.collect(Collectors.joining(";"));
	}

	record Zoned(CronExpression cron, ZoneId zone) {
	}

}
