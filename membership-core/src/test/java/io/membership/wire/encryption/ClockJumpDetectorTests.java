package io.membership.wire.encryption;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link ClockJumpDetector}. */
class ClockJumpDetectorTests {

	private long nanos;

	private long offsetMicros;

	private long pauseBeforeNextWallReadingNanos;

	private final ClockJumpDetector detector = new ClockJumpDetector(this::wallMicros, () -> this.nanos);

	@ParameterizedTest
	@ValueSource(longs = { 100_001, -100_001 })
	void jumpIsReportedOnce(long micros) {
		this.offsetMicros += micros;
		assertThat(this.detector.hasJumped()).isTrue();
		assertThat(this.detector.hasJumped()).isFalse();
	}

	@Test
	void pauseBetweenTheReadingsOfTheTwoClocksIsNotAJump() {
		this.pauseBeforeNextWallReadingNanos = TimeUnit.SECONDS.toNanos(2);
		assertThat(this.detector.hasJumped()).isFalse();
		assertThat(this.detector.hasJumped()).isFalse();
	}

	private long wallMicros() {
		this.nanos += this.pauseBeforeNextWallReadingNanos;
		this.pauseBeforeNextWallReadingNanos = 0;
		return TimeUnit.NANOSECONDS.toMicros(this.nanos) + this.offsetMicros;
	}

}
