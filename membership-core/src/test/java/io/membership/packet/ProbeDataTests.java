package io.membership.packet;

import java.time.Duration;
import java.util.Map;

import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the timestamps in {@link ProbeData}.
 */
class ProbeDataTests {

	@Test
	void clockDeltaIsRelativeToTheMiddleOfTheRoundTrip() {
		assertThat(probe(1000, 5000).clockDelta(2000, micros(1000))).isEqualTo(Duration.ofNanos(3_500_000));
	}

	@Test
	void slowClockGivesANegativeDelta() {
		assertThat(probe(5000, 1000).clockDelta(5000, micros(0))).isEqualTo(Duration.ofMillis(-4));
	}

	@Test
	void halfMicrosecondsArePreserved() {
		assertThat(probe(1000, 1000).clockDelta(1001, micros(1))).isEqualTo(Duration.ofNanos(-500));
	}

	@Test
	void realisticTimestampsLoseNoPrecision() {
		long now = 1_790_000_000_000_001L;
		assertThat(probe(now, now + 7).clockDelta(now + 3, micros(3))).isEqualTo(Duration.ofNanos(5500));
	}

	@Test
	void sendTimestampDoesNotAffectTheDelta() {
		assertThat(probe(3_600_001_000L, 1500).clockDelta(2000, micros(1000))).isEqualTo(Duration.ZERO);
	}

	@Test
	void deltaIsNullWithoutAckTimestamp() {
		assertThat(probe(1000, ProbeData.UNKNOWN).clockDelta(2000, micros(1000))).isNull();
	}

	@Test
	void extremeTimestampDoesNotOverflow() {
		assertThat(probe(1, Long.MAX_VALUE).clockDelta(2, micros(1))).isEqualTo(Duration.ofNanos(Long.MAX_VALUE));
	}

	@Test
	void ackPreservesAllOtherFields() {
		ProbeData data = new ProbeData(uri(1), uri(2), 7, ProbeData.UNKNOWN, Map.of("x", 1));
		assertThat(data.withAnsweredAt(9)).isEqualTo(new ProbeData(uri(1), uri(2), 7, 9, Map.of("x", 1)));
	}

	@Test
	void ackReplacesAnInvalidAckTimestamp() {
		ProbeData data = new ProbeData(uri(1), uri(2), 7, ProbeData.UNKNOWN, Map.of("ats", "noon", "x", 1));
		assertThat(data.withAnsweredAt(9).extra()).isEqualTo(Map.of("x", 1));
	}

	private static Duration micros(long micros) {
		return Duration.ofNanos(micros * 1000);
	}

	private static ProbeData probe(long sentAt, long answeredAt) {
		return new ProbeData(uri(1), uri(2), sentAt, answeredAt, Map.of());
	}

}
