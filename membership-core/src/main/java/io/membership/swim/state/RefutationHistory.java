package io.membership.swim.state;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * Records when one member last refuted a suspicion. A member has <em>refuted
 * repeatedly</em> if its last two refutations were less than 30 protocol periods apart,
 * and the last one is equally recent.
 *
 * @param lastNanos the time of the last refutation
 * @param wasRepeated whether another refutation shortly preceded it
 */
public record RefutationHistory(long lastNanos, boolean wasRepeated) {

	private static final int RECENT_PERIODS = 30;

	/** Returns the history after a refutation. */
	public static RefutationHistory afterRefutation(@Nullable RefutationHistory before, long nowNanos,
			Duration protocolPeriod) {
		return new RefutationHistory(nowNanos, before != null && before.isRecent(nowNanos, protocolPeriod));
	}

	public boolean hasRefutedRepeatedly(long nowNanos, Duration protocolPeriod) {
		return this.wasRepeated && isRecent(nowNanos, protocolPeriod);
	}

	public boolean isRecent(long nowNanos, Duration protocolPeriod) {
		return nowNanos - this.lastNanos < RECENT_PERIODS * protocolPeriod.toNanos();
	}

}
