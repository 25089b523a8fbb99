package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.ZonedCronExpression;
import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.support.CronExpression;

/**
 * Restores a schedule from its {@linkplain JobSchedule#description() description}, for a
 * job that this process does not have. A description lacks the initial delay, and that of
 * a scheduled caller lacks the time zone, so the result serves only for reports.
 */
public final class StoredScheduleParser {

	private StoredScheduleParser() {
	}

	/**
	 * Returns the schedule as of the given time, or {@code null} if the description has
	 * an unknown format.
	 */
	public static @Nullable JobSchedule parse(String description, long now) {
		int space = description.indexOf(' ');
		String value = description.substring(space + 1);
		try {
			return switch (description.substring(0, Math.max(0, space))) {
				case "fixedRate" -> new IntervalSchedule(Duration.parse(value), true, Duration.ZERO, () -> now);
				case "fixedDelay" -> new IntervalSchedule(Duration.parse(value), false, Duration.ZERO, () -> now);
				case "cron" -> new CronSchedule(
						CronTriggerTimes.of(Stream.of(value.split(";", -1)).map(StoredScheduleParser::cron).toList()),
						Clock.fixed(Instant.ofEpochMilli(now), ZoneOffset.UTC));
				default -> null;
			};
		}
		catch (IllegalArgumentException | DateTimeException _) {
			return null;
		}
	}

	private static ZonedCronExpression cron(String text) {
		if (CronExpression.isValidExpression(text)) {
			return new ZonedCronExpression(CronExpression.parse(text), ZoneId.systemDefault());
		}
		int space = Math.max(0, text.lastIndexOf(' '));
		return new ZonedCronExpression(CronExpression.parse(text.substring(0, space)),
				ZoneId.of(text.substring(space + 1)));
	}

}
