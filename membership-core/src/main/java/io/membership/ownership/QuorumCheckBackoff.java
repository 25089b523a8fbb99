package io.membership.ownership;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * Suspends the quorum checks while they meet congestion. A check costs many times the
 * idle traffic, so continuous checks can sustain an overload after its cause has ended.
 * The node has no quorum during a suspension, and therefore owns no keys.
 * <p>
 * The main sign of congestion is an ack that is much slower than the member's usual round
 * trip. A missing ack alone does not indicate congestion, because the member may be down
 * or cut off. A node in a network partition therefore keeps checking.
 * <p>
 * On a full uplink, however, no ack arrives before its ping has timed out. Many missing
 * acks therefore count as congestion if other members keep suspecting this node. Only the
 * protocol thread may use this class.
 */
final class QuorumCheckBackoff {

	/** The length of the first suspension, in protocol periods. */
	static final int MIN_SUSPENSION_PERIODS = 16;

	/** The length up to which repeated suspensions double, in protocol periods. */
	static final int MAX_SUSPENSION_PERIODS = 64;

	/** An ack is delayed if it takes this fraction of a period longer than usual. */
	private static final int DELAYS_PER_PERIOD = 4;

	/**
	 * The number of delayed acks that a congested check has at least. A pause of this
	 * process delays only the few acks that are in flight, and a check of fewer members
	 * costs too little to cause an overload.
	 */
	static final int MIN_DELAYED_ACKS = 3;

	/**
	 * The minimum number of unanswered members that indicates a full uplink. A check of
	 * fewer members costs too little to cause an overload.
	 */
	static final int MIN_UNANSWERED_MEMBERS = 8;

	private int acks;

	private int delayedAcks;

	/** The length of the latest suspension, or 0 if there has been none recently. */
	private int suspensionPeriods;

	private long suspensionEndNanos;

	/**
	 * Records an ack of the current check.
	 * @param usualRoundTrip the member's smoothed round-trip time, or {@code null} if it
	 * is unknown
	 */
	void onAck(long roundTripNanos, @Nullable Duration usualRoundTrip, long periodNanos) {
		this.acks++;
		if (usualRoundTrip != null && roundTripNanos - usualRoundTrip.toNanos() > periodNanos / DELAYS_PER_PERIOD) {
			this.delayedAcks++;
		}
	}

	/**
	 * Ends a check. A suspension starts if several acks were delayed, and either the
	 * check has failed or most of its acks were delayed. It also starts if the check has
	 * failed, many members did not answer, and this node answers too late.
	 * @param unansweredMembers the number of pinged members that did not respond
	 * @param isAnsweringTooLate whether this node has refuted repeatedly and has poor
	 * local health
	 */
	void endCheck(boolean hasFailed, int unansweredMembers, boolean isAnsweringTooLate, long now, long periodNanos) {
		boolean hasDelayedAcks = this.delayedAcks >= MIN_DELAYED_ACKS;
		boolean isUplinkFull = isAnsweringTooLate && unansweredMembers >= MIN_UNANSWERED_MEMBERS;
		boolean isCongested = hasFailed ? hasDelayedAcks || isUplinkFull
				: hasDelayedAcks && 2 * this.delayedAcks > this.acks;
		this.acks = 0;
		this.delayedAcks = 0;
		if (isCongested) {
			boolean isRepeated = this.suspensionPeriods > 0
					&& now - this.suspensionEndNanos < MAX_SUSPENSION_PERIODS * periodNanos;
			this.suspensionPeriods = isRepeated ? Math.min(2 * this.suspensionPeriods, MAX_SUSPENSION_PERIODS)
					: MIN_SUSPENSION_PERIODS;
			this.suspensionEndNanos = now + this.suspensionPeriods * periodNanos;
		}
	}

	/** Returns whether the latest suspension is still running. */
	boolean isSuspended(long now) {
		return this.suspensionPeriods > 0 && now - this.suspensionEndNanos < 0;
	}

}
