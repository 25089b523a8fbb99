package io.membership.swim;

import java.time.Duration;

import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.membership.message.ProbeData;
import io.membership.message.Supplement;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the round-trip time, clock offset and capabilities that {@link Contact} records
 * for a member.
 */
class ContactTests {

	private static final Duration AHEAD = Duration.ofNanos(-1500);

	private static final Duration ROUND_TRIP = Duration.ofMillis(8);

	@Test
	void allValuesAreInitiallyUnknown() {
		assertThat(Contact.NONE.clockDelta()).isNull();
		assertThat(Contact.NONE.roundTripTime()).isNull();
		assertThat(Contact.NONE.abilities()).isEqualTo(Supplement.UNKNOWN);
	}

	@Test
	void ackSetsOnlyTheValuesThatItMeasured() {
		assertThat(Contact.NONE.with(AHEAD, null).clockDelta()).isEqualTo(AHEAD);
		assertThat(Contact.NONE.with(AHEAD, null).roundTripTime()).isNull();
		assertThat(Contact.NONE.with(null, ROUND_TRIP).clockDelta()).isNull();
		assertThat(Contact.NONE.with(null, ROUND_TRIP).roundTripTime()).isEqualTo(ROUND_TRIP);
		assertThat(Contact.NONE.with(null, ROUND_TRIP).late()).hasMillis(24);
	}

	@Test
	void clockDeltaIsReplacedAndRoundTripsAreSmoothed() {
		Contact contact = Contact.NONE.with(Duration.ZERO, ROUND_TRIP).with(AHEAD, Duration.ofMillis(16));
		assertThat(contact.clockDelta()).isEqualTo(AHEAD);
		assertThat(contact.roundTripTime()).hasMillis(9);
		assertThat(contact.late()).hasMillis(29);
	}

	@Test
	void aSlowFirstAnswerIsNotASteadyRoundTrip() {
		Contact contact = Contact.NONE.with(null, Duration.ofMillis(400));
		assertThat(Contact.NONE.steadyRoundTrip()).isZero();
		assertThat(contact.steadyRoundTrip()).isZero();
		assertThat(contact.with(null, ROUND_TRIP).steadyRoundTrip()).isZero();
	}

	@Test
	void equalSamplesBecomeTheSteadyRoundTrip() {
		Contact contact = Contact.NONE.with(null, ROUND_TRIP).with(null, ROUND_TRIP);
		assertThat(contact.steadyRoundTrip()).hasMillis(2);
		for (int i = 0; i < 20; i++) {
			contact = contact.with(null, ROUND_TRIP);
		}
		assertThat(contact.steadyRoundTrip()).isCloseTo(ROUND_TRIP, Duration.ofNanos(50_000));
	}

	@Test
	void absentValueKeepsThePreviousValue() {
		Contact contact = Contact.NONE.withAbilities(3).with(AHEAD, ROUND_TRIP);
		assertThat(contact.with(null, null)).isEqualTo(contact);
		assertThat(contact.abilities()).isEqualTo(3);
		assertThat(contact.withAbilities(0)).isEqualTo(Contact.NONE.withAbilities(0).with(AHEAD, ROUND_TRIP));
	}

	@Test
	void ambiguousAckIsNotARoundTripSample() {
		assertThat(Contact.NONE.answeredWithin(ROUND_TRIP).roundTripTime()).isNull();
		assertThat(Contact.NONE.answeredWithin(ROUND_TRIP).with(null, AHEAD.negated()))
			.isEqualTo(Contact.NONE.with(null, AHEAD.negated()));
		Contact after = Contact.NONE.with(null, ROUND_TRIP).answeredWithin(Duration.ofMillis(48));
		assertThat(after.roundTripTime()).isEqualTo(ROUND_TRIP);
	}

	@Test
	void ambiguousAckRaisesTheLatenessThreshold() {
		assertThat(Contact.NONE.late()).isZero();
		assertThat(Contact.NONE.answeredWithin(ROUND_TRIP).late()).isEqualTo(ROUND_TRIP);
		Contact known = Contact.NONE.with(null, ROUND_TRIP);
		assertThat(known.answeredWithin(Duration.ofMillis(48)).late()).isEqualTo(Duration.ofMillis(48));
		assertThat(known.answeredWithin(ROUND_TRIP)).isEqualTo(known);
	}

	@ParameterizedTest
	@CsvSource({ "PT0S, 0", "PT0.016777215S, 0", "PT0.1S, 0", "PT1.000000001S, 1", "PT1H, 50000" })
	void roundTripsAreKeptToSevenDigits(Duration roundTrip, long difference) {
		Contact kept = Contact.NONE.with(null, roundTrip);
		assertThat((long) kept.smoothedNanos()).isCloseTo(roundTrip.toNanos(), Offset.offset(difference));
		assertThat((long) kept.deviationNanos()).isCloseTo(roundTrip.toNanos() / 2, Offset.offset(difference));
	}

	/**
	 * A packet can carry any timestamp, so {@link ProbeData#clockDelta} can return this
	 * value.
	 */
	@Test
	void maximumClockDeltaIsKept() {
		Duration oddest = Duration.ofNanos(Long.MAX_VALUE);
		assertThat(Contact.NONE.with(oddest, null).clockDelta()).isEqualTo(oddest);
	}

}
