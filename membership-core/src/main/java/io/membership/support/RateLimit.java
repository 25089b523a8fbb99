package io.membership.support;

import java.util.concurrent.TimeUnit;

/**
 * A limit of a rate. What was used of it is one number, the time at which all of it can
 * be used again (the generic cell rate algorithm, ITU-T I.371), so that thousands of them
 * are an array. Of an unused limit that time is now.
 *
 * @param pauseNanos the time that each use takes
 * @param burstNanos how much time can be saved up, and used at once
 */
public record RateLimit(long pauseNanos, long burstNanos) {

	private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

	/** Returns the limit of so many in a second, and as many at once. */
	public static RateLimit perSecond(int count) {
		return new RateLimit(SECOND / count, SECOND);
	}

	/** Whether nothing is left now. */
	public boolean isUsedUp(long used, long nowNanos) {
		return used - nowNanos + this.pauseNanos > this.burstNanos;
	}

	/** Returns what is used after one more. */
	public long use(long used, long nowNanos) {
		return use(used, nowNanos, 1, Long.MAX_VALUE);
	}

	/** The same for several, whether they are left or not, up to a longest debt. */
	public long use(long used, long nowNanos, int count, long longestDebtNanos) {
		return nowNanos + Math.min(Math.max(used - nowNanos, 0) + count * this.pauseNanos, longestDebtNanos);
	}

}
