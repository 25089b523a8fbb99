package io.membership.spring.boot.autoconfigure.exclusive.internal.schedule;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class StoredScheduleParserTests {

	@ParameterizedTest
	@ValueSource(strings = { "fixedRate PT15S", "fixedDelay PT1H", "cron 0 0 2 * * * Europe/Paris",
			"cron 0 0 2 * * * Z;0 30 4 * * MON +02:00" })
	void restoresASchedule(String description) {
		assertThat(StoredScheduleParser.parse(description, 0).description()).isEqualTo(description);
	}

	@ParameterizedTest
	@ValueSource(strings = { "cron 0 0 2 * * *", "cron @daily" })
	void acceptsTheExpressionOfACallerWhichHasNoZone(String description) {
		assertThat(StoredScheduleParser.parse(description, 0)).isInstanceOf(CronSchedule.class);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "cron", "cron x", "cron 0 0 2 * * * Nowhere", "fixedRate soon", "lunar 3" })
	void ignoresAnUnknownFormat(String description) {
		assertThat(StoredScheduleParser.parse(description, 0)).isNull();
	}

}
