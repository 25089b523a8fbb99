package io.membership.support;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RateLimit}. The clock starts shortly before it overflows.
 */
class RateLimitTests {

	private static final long START_NANOS = Long.MAX_VALUE - Duration.ofSeconds(1).toNanos();

	private long now = START_NANOS;

	@ParameterizedTest
	@ValueSource(ints = { 1, 3, 100, 5000, 1_000_000 })
	void burstEqualsTheRatePerSecond(int perSecond) {
		RateLimit limit = RateLimit.perSecond(perSecond);
		assertThat(passed(limit, this.now, 2 * perSecond)).isEqualTo(perSecond);
	}

	@ParameterizedTest
	@CsvSource({ "5000, 1000, 5000", "5000, 100, 500", "5000, 2000, 5000", "5000, 3600000, 5000", "5000, 0, 0",
			"100, 10, 1", "100, 9, 0" })
	void permitsAreReplenishedOverTime(int perSecond, long millis, int expected) {
		RateLimit limit = RateLimit.perSecond(perSecond);
		long state = this.now;
		while (!limit.isExhausted(state, this.now)) {
			state = limit.consume(state, this.now);
		}
		this.now += Duration.ofMillis(millis).toNanos();
		assertThat(passed(limit, state, 2 * perSecond)).isEqualTo(expected);
	}

	@Test
	void sustainedRateDoesNotExceedTheLimit() {
		RateLimit limit = RateLimit.perSecond(100);
		long state = this.now;
		int passed = 0;
		for (int i = 0; i < 60_000; i++) {
			if (!limit.isExhausted(state, this.now)) {
				state = limit.consume(state, this.now);
				passed++;
			}
			this.now += Duration.ofMillis(1).toNanos();
		}
		assertThat(passed).isBetween(100 * 60, 100 * 61);
	}

	@Test
	void callerWithinTheLimitIsNeverRejected() {
		RateLimit limit = RateLimit.perSecond(100);
		long state = this.now;
		for (int i = 0; i < 10_000; i++) {
			assertThat(limit.isExhausted(state, this.now)).isFalse();
			state = limit.consume(state, this.now);
			this.now += Duration.ofMillis(10).toNanos();
		}
	}

	private int passed(RateLimit limit, long initialState, int attempts) {
		long state = initialState;
		int passed = 0;
		for (int i = 0; i < attempts; i++) {
			if (!limit.isExhausted(state, this.now)) {
				state = limit.consume(state, this.now);
				passed++;
			}
		}
		return passed;
	}

}
