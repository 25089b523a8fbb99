package io.membership.spring.boot.autoconfigure.exclusive.internal.time;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link DatabaseClock}.
 */
class DatabaseClockTests {

	private long millis = 1000;

	private final DatabaseClock clock = new DatabaseClock(() -> this.millis);

	@Test
	void lateAnswerDoesNotSetTheClockBack() {
		this.clock.adjust(50_000, this.millis);

		long sent = this.millis;
		this.millis += 5000;
		this.clock.adjust(50_000, sent);

		assertThat(this.clock.millis()).isEqualTo(55_000);
	}

	@Test
	void followsStepsOfTheDatabasesClockInBothDirections() {
		this.clock.adjust(50_000, this.millis);

		this.clock.adjust(90_000, this.millis);
		assertThat(this.clock.millis()).isEqualTo(90_000);

		this.clock.adjust(10_000, this.millis);
		assertThat(this.clock.millis()).isEqualTo(10_000);
	}

}
