package io.membership.swim;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

import io.membership.message.Supplement;

/**
 * What this node learned of a member by talking to it directly. Immutable, so that the
 * view shares it, and of plain numbers, so that it takes 32 bytes: in the end there is
 * one for each member of a mesh. For that round trips are floats, which tell up to 16 ms
 * to the nanosecond, and of anything longer seven digits.
 *
 * @param abilities what the member told this node that it understands beyond the
 * reference, or {@link Supplement#UNKNOWN}
 * @param clockDeltaNanos how far its clock is ahead, or {@link #UNKNOWN_CLOCK}
 * @param smoothedNanos the mean of round trips, in which newer ones weigh more (RFC 6298
 * §2), or {@link #UNKNOWN_TIME}
 * @param deviationNanos the mean of how far they are from that
 */
record Contact(int abilities, long clockDeltaNanos, float smoothedNanos, float deviationNanos) {

	private static final long UNKNOWN_CLOCK = Long.MIN_VALUE;

	private static final float UNKNOWN_TIME = -1;

	/** A new sample's weight in the mean is one of these parts (RFC 6298: alpha). */
	private static final int SMOOTHING = 8;

	/** The same in the deviation (RFC 6298: beta). */
	private static final int DEVIATION_SMOOTHING = 4;

	/** How many deviations above the mean an answer is late (RFC 6298: K). */
	private static final int LATE = 4;

	/** Nothing was learned yet. */
	static final Contact NONE = new Contact(Supplement.UNKNOWN, UNKNOWN_CLOCK, UNKNOWN_TIME, 0);

	/** Whether the member ever answered a probe of this node. */
	boolean hasAnswered() {
		return this.clockDeltaNanos != UNKNOWN_CLOCK || this.smoothedNanos != UNKNOWN_TIME;
	}

	/** Returns how far the member's clock is ahead, {@code null} if nobody knows. */
	@Nullable Duration clockDelta() {
		return (this.clockDeltaNanos != UNKNOWN_CLOCK) ? Duration.ofNanos(this.clockDeltaNanos) : null;
	}

	/** Returns how long the member takes to answer, {@code null} if nobody knows. */
	@Nullable Duration roundTripTime() {
		return (this.smoothedNanos != UNKNOWN_TIME) ? Duration.ofNanos(mean()) : null;
	}

	/**
	 * Returns this with what one more answer tells.
	 * @param clockDelta how far the clock is ahead, or {@code null} if the answer does
	 * not say
	 * @param roundTrip how long it took, or {@code null} if nobody can tell
	 */
	Contact with(@Nullable Duration clockDelta, @Nullable Duration roundTrip) {
		long clock = (clockDelta != null) ? clockDelta.toNanos() : this.clockDeltaNanos;
		if (roundTrip == null) {
			return new Contact(this.abilities, clock, this.smoothedNanos, this.deviationNanos);
		}
		long sample = roundTrip.toNanos();
		if (this.smoothedNanos == UNKNOWN_TIME) {
			return estimating(clock, sample, sample / 2);
		}
		long distance = sample - mean();
		long deviation = (long) this.deviationNanos;
		return estimating(clock, mean() + distance / SMOOTHING,
				deviation + (Math.abs(distance) - deviation) / DEVIATION_SMOOTHING);
	}

	/**
	 * Returns this after an answer of which nobody knows how long it took. That is no
	 * sample, but the next may take as long before it is late (RFC 6298 §3 and §5.5).
	 * @param elapsed the longest that it can have been
	 */
	Contact answeredWithin(Duration elapsed) {
		long deviation = Math.max((long) this.deviationNanos, (elapsed.toNanos() - mean()) / LATE);
		return estimating(this.clockDeltaNanos, (long) this.smoothedNanos, deviation);
	}

	/** Returns after which time an answer is late, 0 if nobody knows. */
	Duration late() {
		return Duration.ofNanos(mean() + LATE * (long) this.deviationNanos);
	}

	/**
	 * Returns the part of the round trip that is consistent between samples, and
	 * therefore due to distance. A slow first answer from a cold JVM yields zero.
	 */
	Duration steadyRoundTrip() {
		return Duration.ofNanos(Math.max(0, mean() - 2 * (long) this.deviationNanos));
	}

	private long mean() {
		return (long) Math.max(0, this.smoothedNanos);
	}

	private Contact estimating(long clock, long mean, long deviation) {
		return new Contact(this.abilities, clock, mean, deviation);
	}

	/** Returns this with what the member told that it understands. */
	Contact withAbilities(int changed) {
		return (changed == this.abilities) ? this
				: new Contact(changed, this.clockDeltaNanos, this.smoothedNanos, this.deviationNanos);
	}

}
