package io.membership;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of one cluster member, as seen by this node.
 *
 * @param uri the advertised URI, which identifies the member
 * @param status the member's status according to this node
 * @param incarnation the SWIM incarnation number, 1 to 2<sup>53</sup>−1, which the member
 * raises to refute a suspicion or to publish a new payload
 * @param payload the member's metadata as an immutable map, never {@code null}. Values
 * are {@code null}, {@link Boolean}, {@link Long}, {@link java.math.BigInteger} (above
 * the range of a long), {@link Double}, {@link String}, {@link Binary},
 * {@link java.util.UUID}, {@link java.math.BigDecimal}, {@link java.util.List} or
 * {@link Map}.
 * @param timestamp the local time at which this node last received a packet from the
 * member or an update about it
 * @param clockDelta how far the member's clock is ahead of the local clock, measured by
 * the last acknowledged probe, or {@code null} if no probe was acknowledged
 * @param roundTripTime the smoothed round-trip time of direct probes, or {@code null} if
 * no direct probe was acknowledged
 * @param evidence the reason for the last status change or detected restart, or {@code
 * null} if neither has occurred
 * @param bootId a random number that changes when the member restarts, or {@code null}
 * for members without {@link MembershipExtension#IDENTITY}
 * @param via the indirect prober that relayed the last ack if the member does not respond
 * to direct probes; otherwise {@code null}. Such a member is alive, but this node may be
 * unable to connect to it.
 */
public record Member(MemberUri uri, MemberStatus status, long incarnation, Map<String, @Nullable Object> payload,
		Instant timestamp, @Nullable Duration clockDelta, @Nullable Duration roundTripTime, @Nullable Evidence evidence,
		@Nullable Long bootId, @Nullable MemberUri via) {

	/**
	 * Creates a member that is not reached through an indirect prober.
	 * @param uri the advertised URI
	 * @param status the member's status according to this node
	 * @param incarnation the incarnation number
	 * @param payload the member's metadata
	 * @param timestamp the time of the last packet from the member or update about it
	 * @param clockDelta how far the member's clock is ahead of the local clock, or {@code
	 * null}
	 * @param roundTripTime the smoothed round-trip time, or {@code null}
	 * @param evidence the reason for the last status change, or {@code null}
	 * @param bootId a number that changes when the member restarts, or {@code null}
	 */
	public Member(MemberUri uri, MemberStatus status, long incarnation, Map<String, @Nullable Object> payload,
			Instant timestamp, @Nullable Duration clockDelta, @Nullable Duration roundTripTime,
			@Nullable Evidence evidence, @Nullable Long bootId) {
		this(uri, status, incarnation, payload, timestamp, clockDelta, roundTripTime, evidence, bootId, null);
	}

	/**
	 * Creates a member without a boot id (the number that changes when the member
	 * restarts).
	 * @param uri the advertised URI
	 * @param status the member's status according to this node
	 * @param incarnation the incarnation number
	 * @param payload the member's metadata
	 * @param timestamp the time of the last packet from the member or update about it
	 * @param clockDelta how far the member's clock is ahead of the local clock, or {@code
	 * null}
	 * @param roundTripTime the smoothed round-trip time, or {@code null}
	 * @param evidence the reason for the last status change, or {@code null}
	 */
	public Member(MemberUri uri, MemberStatus status, long incarnation, Map<String, @Nullable Object> payload,
			Instant timestamp, @Nullable Duration clockDelta, @Nullable Duration roundTripTime,
			@Nullable Evidence evidence) {
		this(uri, status, incarnation, payload, timestamp, clockDelta, roundTripTime, evidence, null, null);
	}

	/**
	 * Returns a copy with a different {@link #via()}.
	 * @param relay the indirect prober that relays the member's acks, or {@code null}
	 * @return the copy
	 */
	public Member withVia(@Nullable MemberUri relay) {
		return new Member(this.uri, this.status, this.incarnation, this.payload, this.timestamp, this.clockDelta,
				this.roundTripTime, this.evidence, this.bootId, relay);
	}

}
