package io.membership.support;

import java.util.concurrent.TimeUnit;

/**
 * A token bucket rate limit, implemented with the generic cell rate algorithm (GCRA,
 * ITU-T I.371).
 * <p>
 * This record holds only the parameters. The caller stores the state of each bucket,
 * which is a single {@code long}: the time at which the bucket will be full again.
 * Thousands of buckets therefore fit in one array. To start with a full bucket, use the
 * current time as the state.
 *
 * @param intervalNanos the time in which the bucket gains one permit
 * @param burstNanos the time that an empty bucket needs to fill up
 */
public record RateLimit(long intervalNanos, long burstNanos) {

	private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

	/**
	 * Creates a limit of {@code count} permits per second, with a burst of the same size.
	 */
	public static RateLimit perSecond(int count) {
		return new RateLimit(SECOND / count, SECOND);
	}

	/** Returns whether no permit is available. */
	public boolean isExhausted(long fullAtNanos, long nowNanos) {
		return fullAtNanos - nowNanos + this.intervalNanos > this.burstNanos;
	}

	/** Consumes one permit and returns the new state. */
	public long consume(long fullAtNanos, long nowNanos) {
		return consume(fullAtNanos, nowNanos, 1, Long.MAX_VALUE);
	}

	/**
	 * Consumes several permits and returns the new state. The call succeeds even if too
	 * few permits are available. The bucket then takes longer to fill up, because it must
	 * first regain the missing permits.
	 * @param fullAtNanos the current state of the bucket
	 * @param nowNanos the current time
	 * @param count the number of permits to consume
	 * @param maxDebtNanos the upper limit for the time from now until the bucket is full
	 * again
	 * @return the time at which the bucket will be full again
	 */
	public long consume(long fullAtNanos, long nowNanos, int count, long maxDebtNanos) {
		return nowNanos + Math.min(Math.max(fullAtNanos - nowNanos, 0) + count * this.intervalNanos, maxDebtNanos);
	}

}
