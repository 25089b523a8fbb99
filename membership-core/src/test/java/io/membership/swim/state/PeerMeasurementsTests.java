package io.membership.swim.state;

import java.time.Duration;

import io.membership.packet.ProbeData;
import io.membership.packet.RumorExtensionFields;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the round-trip time, clock offset and capabilities that {@link PeerMeasurements}
 * records for a member.
 */
class PeerMeasurementsTests {

	private static final Duration AHEAD = Duration.ofNanos(-1500);

	private static final Duration ROUND_TRIP = Duration.ofMillis(8);

	@Test
	void allValuesAreInitiallyUnknown() {
		assertThat(PeerMeasurements.NONE.clockDelta()).isNull();
		assertThat(PeerMeasurements.NONE.roundTripTime()).isNull();
		assertThat(PeerMeasurements.NONE.capabilities()).isEqualTo(RumorExtensionFields.UNKNOWN);
	}

	@Test
	void ackSetsOnlyTheValuesThatItMeasured() {
		assertThat(PeerMeasurements.NONE.withSample(AHEAD, null).clockDelta()).isEqualTo(AHEAD);
		assertThat(PeerMeasurements.NONE.withSample(AHEAD, null).roundTripTime()).isNull();
		assertThat(PeerMeasurements.NONE.withSample(null, ROUND_TRIP).clockDelta()).isNull();
		assertThat(PeerMeasurements.NONE.withSample(null, ROUND_TRIP).roundTripTime()).isEqualTo(ROUND_TRIP);
		assertThat(PeerMeasurements.NONE.withSample(null, ROUND_TRIP).timeout()).hasMillis(24);
	}

	@Test
	void clockDeltaIsReplacedAndRoundTripsAreSmoothed() {
		PeerMeasurements contact = PeerMeasurements.NONE.withSample(Duration.ZERO, ROUND_TRIP)
			.withSample(AHEAD, Duration.ofMillis(16));
		assertThat(contact.clockDelta()).isEqualTo(AHEAD);
		assertThat(contact.roundTripTime()).hasMillis(9);
		assertThat(contact.timeout()).hasMillis(29);
	}

	@Test
	void aSlowFirstAnswerIsNotASteadyRoundTrip() {
		PeerMeasurements contact = PeerMeasurements.NONE.withSample(null, Duration.ofMillis(400));
		assertThat(PeerMeasurements.NONE.steadyRoundTrip()).isZero();
		assertThat(contact.steadyRoundTrip()).isZero();
		assertThat(contact.withSample(null, ROUND_TRIP).steadyRoundTrip()).isZero();
	}

	@Test
	void equalSamplesBecomeTheSteadyRoundTrip() {
		PeerMeasurements contact = PeerMeasurements.NONE.withSample(null, ROUND_TRIP).withSample(null, ROUND_TRIP);
		assertThat(contact.steadyRoundTrip()).hasMillis(2);
		for (int i = 0; i < 20; i++) {
			contact = contact.withSample(null, ROUND_TRIP);
		}
		assertThat(contact.steadyRoundTrip()).isCloseTo(ROUND_TRIP, Duration.ofNanos(50_000));
	}

	@Test
	void absentValueKeepsThePreviousValue() {
		PeerMeasurements contact = PeerMeasurements.NONE.withCapabilities(3).withSample(AHEAD, ROUND_TRIP);
		assertThat(contact.withSample(null, null)).isEqualTo(contact);
		assertThat(contact.capabilities()).isEqualTo(3);
		assertThat(contact.withCapabilities(0))
			.isEqualTo(PeerMeasurements.NONE.withCapabilities(0).withSample(AHEAD, ROUND_TRIP));
	}

	@Test
	void ambiguousAckIsNotARoundTripSample() {
		assertThat(PeerMeasurements.NONE.withAmbiguousSample(ROUND_TRIP).roundTripTime()).isNull();
		assertThat(PeerMeasurements.NONE.withAmbiguousSample(ROUND_TRIP).withSample(null, AHEAD.negated()))
			.isEqualTo(PeerMeasurements.NONE.withSample(null, AHEAD.negated()));
		PeerMeasurements after = PeerMeasurements.NONE.withSample(null, ROUND_TRIP)
			.withAmbiguousSample(Duration.ofMillis(48));
		assertThat(after.roundTripTime()).isEqualTo(ROUND_TRIP);
	}

	@Test
	void ambiguousAckRaisesTheLatenessThreshold() {
		assertThat(PeerMeasurements.NONE.timeout()).isZero();
		assertThat(PeerMeasurements.NONE.withAmbiguousSample(ROUND_TRIP).timeout()).isEqualTo(ROUND_TRIP);
		PeerMeasurements known = PeerMeasurements.NONE.withSample(null, ROUND_TRIP);
		assertThat(known.withAmbiguousSample(Duration.ofMillis(48)).timeout()).isEqualTo(Duration.ofMillis(48));
		assertThat(known.withAmbiguousSample(ROUND_TRIP)).isEqualTo(known);
	}

	@ParameterizedTest
	@CsvSource({ "PT0S, 0", "PT0.016777215S, 0", "PT0.1S, 0", "PT1.000000001S, 1", "PT1H, 50000" })
	void roundTripsAreKeptToSevenDigits(Duration roundTrip, long difference) {
		PeerMeasurements kept = PeerMeasurements.NONE.withSample(null, roundTrip);
		assertThat((long) kept.smoothedNanos()).isCloseTo(roundTrip.toNanos(), Offset.offset(difference));
		assertThat((long) kept.deviationNanos()).isCloseTo(roundTrip.toNanos() / 2, Offset.offset(difference));
	}

	/**
	 * A packet can carry any timestamp, so {@link ProbeData#clockDelta} can return this
	 * value.
	 */
	@Test
	void maximumClockDeltaIsKept() {
		Duration maximum = Duration.ofNanos(Long.MAX_VALUE);
		assertThat(PeerMeasurements.NONE.withSample(maximum, null).clockDelta()).isEqualTo(maximum);
	}

}
