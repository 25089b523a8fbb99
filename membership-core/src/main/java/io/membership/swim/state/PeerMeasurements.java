package io.membership.swim.state;

import java.time.Duration;

import io.membership.packet.RumorExtensionFields;
import org.jspecify.annotations.Nullable;

/**
 * Holds what this node has learned from the direct PINGs and ACKs of a member. The values
 * are the member's capabilities, clock offset and round-trip time. Capabilities are the
 * protocol extensions that the member supports.
 * <p>
 * The record is immutable, so the protocol can share an instance with the member list
 * that the application reads.
 * <p>
 * The record must be small, because each member eventually has its own instance. It has
 * only primitive fields and takes 32 bytes. Round-trip times are stored as floats. A
 * float is exact to the nanosecond up to 16 ms, and has seven significant digits for
 * longer times.
 *
 * @param capabilities the capabilities that the member reported directly, or
 * {@link RumorExtensionFields#UNKNOWN}
 * @param clockDeltaNanos how far the member's clock is ahead, or {@link #UNKNOWN_CLOCK}
 * @param smoothedNanos the smoothed round-trip time (RFC 6298 §2), or
 * {@link #UNKNOWN_TIME}
 * @param deviationNanos the mean deviation of the round-trip time
 */
public record PeerMeasurements(int capabilities, long clockDeltaNanos, float smoothedNanos, float deviationNanos) {

	private static final long UNKNOWN_CLOCK = Long.MIN_VALUE;

	private static final float UNKNOWN_TIME = -1;

	/**
	 * The smoothing factor of the mean: a new sample has a weight of 1/8 (RFC 6298:
	 * alpha).
	 */
	private static final int SMOOTHING = 8;

	/**
	 * The smoothing factor of the deviation: a new sample has a weight of 1/4 (RFC 6298:
	 * beta).
	 */
	private static final int DEVIATION_SMOOTHING = 4;

	/** The number of deviations that the timeout adds to the mean (RFC 6298: K). */
	private static final int TIMEOUT_DEVIATIONS = 4;

	/** The value for a member without measurements. */
	public static final PeerMeasurements NONE = new PeerMeasurements(RumorExtensionFields.UNKNOWN, UNKNOWN_CLOCK,
			UNKNOWN_TIME, 0);

	/** Returns whether nothing is known about the member. */
	boolean isEmpty() {
		return this.capabilities == RumorExtensionFields.UNKNOWN && !hasAnswered() && this.deviationNanos == 0;
	}

	/** Returns whether the member has ever answered a probe of this node. */
	public boolean hasAnswered() {
		return this.clockDeltaNanos != UNKNOWN_CLOCK || this.smoothedNanos != UNKNOWN_TIME;
	}

	/** Returns how far the member's clock is ahead, or {@code null} if unknown. */
	public @Nullable Duration clockDelta() {
		return (this.clockDeltaNanos != UNKNOWN_CLOCK) ? Duration.ofNanos(this.clockDeltaNanos) : null;
	}

	/** Returns the smoothed round-trip time, or {@code null} if unknown. */
	public @Nullable Duration roundTripTime() {
		return (this.smoothedNanos != UNKNOWN_TIME) ? Duration.ofNanos(mean()) : null;
	}

	/**
	 * Returns a copy that includes the measurements from an ACK.
	 * @param clockDelta how far the member's clock is ahead, or {@code null} if the ACK
	 * has no timestamp
	 * @param roundTrip the round-trip time, or {@code null} if it could not be measured
	 */
	PeerMeasurements withSample(@Nullable Duration clockDelta, @Nullable Duration roundTrip) {
		long clock = (clockDelta != null) ? clockDelta.toNanos() : this.clockDeltaNanos;
		if (roundTrip == null) {
			return new PeerMeasurements(this.capabilities, clock, this.smoothedNanos, this.deviationNanos);
		}
		long sample = roundTrip.toNanos();
		if (this.smoothedNanos == UNKNOWN_TIME) {
			return withEstimate(clock, sample, sample / 2);
		}
		long distance = sample - mean();
		long deviation = (long) this.deviationNanos;
		return withEstimate(clock, mean() + distance / SMOOTHING,
				deviation + (Math.abs(distance) - deviation) / DEVIATION_SMOOTHING);
	}

	/**
	 * Returns a copy that accounts for an ambiguous ACK. An ACK is ambiguous if this node
	 * sent two PINGs and cannot tell which one was answered. The round-trip time is then
	 * unknown, so the mean does not change. The deviation is raised, so that the timeout
	 * allows an equally slow response next time (RFC 6298 §3 and §5.5).
	 * @param elapsed the time since the first PING
	 */
	public PeerMeasurements withAmbiguousSample(Duration elapsed) {
		long deviation = Math.max((long) this.deviationNanos, (elapsed.toNanos() - mean()) / TIMEOUT_DEVIATIONS);
		return withEstimate(this.clockDeltaNanos, (long) this.smoothedNanos, deviation);
	}

	/** Returns the adaptive ack timeout, or zero if there are no samples. */
	public Duration timeout() {
		return Duration.ofNanos(mean() + TIMEOUT_DEVIATIONS * (long) this.deviationNanos);
	}

	/**
	 * Returns an estimate of the pure network latency: the mean round-trip time minus two
	 * deviations. The result is zero if the samples vary widely, or if there is only one
	 * sample. A single sample is unreliable, because a JVM that has just started answers
	 * its first ping slowly.
	 */
	public Duration steadyRoundTrip() {
		return Duration.ofNanos(Math.max(0, mean() - 2 * (long) this.deviationNanos));
	}

	private long mean() {
		return (long) Math.max(0, this.smoothedNanos);
	}

	private PeerMeasurements withEstimate(long clock, long mean, long deviation) {
		return new PeerMeasurements(this.capabilities, clock, mean, deviation);
	}

	/** Returns a copy with the given capabilities. */
	PeerMeasurements withCapabilities(int changed) {
		return (changed == this.capabilities) ? this
				: new PeerMeasurements(changed, this.clockDeltaNanos, this.smoothedNanos, this.deviationNanos);
	}

}
