package io.membership.spring.boot.autoconfigure.internal;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.scheduling.support.CronExpression;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link ZonedCronExpression}. */
class ZonedCronExpressionTests {

	/** The last three zones change their clocks at midnight. */
	@ParameterizedTest
	@ValueSource(strings = { "Europe/Berlin", "America/New_York", "Pacific/Chatham", "America/Havana",
			"America/Santiago", "Africa/Cairo" })
	void dailyJobHasOneTimeOnEachDayAroundAClockChange(ZoneId zone) {
		ZoneOffsetTransition first = zone.getRules().nextTransition(Instant.parse("2024-01-01T00:00:00Z"));
		for (ZoneOffsetTransition change : List.of(first, zone.getRules().nextTransition(first.getInstant()))) {
			for (int minutes = 0; minutes < 24 * 60; minutes += 30) {
				assertDaily(
						new ZonedCronExpression(
								CronExpression.parse("0 %d %d * * *".formatted(minutes % 60, minutes / 60)), zone),
						change);
			}
		}
	}

	private static void assertDaily(ZonedCronExpression daily, ZoneOffsetTransition change) {
		LocalDate day = change.getDateTimeAfter().toLocalDate().minusDays(2);
		Instant start = day.atStartOfDay(daily.zone()).toInstant().minusMillis(1);
		List<Instant> times = Stream.iterate(daily.next(start), daily::next).limit(5).toList();
		assertThat(times).as("%s at %s", daily, change)
			.map((time) -> time.atZone(daily.zone()).toLocalDate())
			.isEqualTo(day.datesUntil(day.plusDays(5)).toList());
		List<Instant> calls = Stream.iterate(daily.cron().next(start.atZone(daily.zone())), daily.cron()::next)
			.limit(6)
			.map(ZonedDateTime::toInstant)
			.toList();
		assertThat(times).as("%s at %s", daily, change)
			.allMatch(
					(time) -> calls.contains(time) != time
						.equals(daily.movedTime(time.minus(Duration.ofHours(1)), time)),
					"is either called by Spring or caught up");
	}

}
