package io.membership.support;

import java.util.concurrent.TimeUnit;

/**
 * A rate limit based on the generic cell rate algorithm (GCRA, ITU-T I.371), which is
 * equivalent to a token bucket. This record holds only the parameters. The caller stores
 * the state, which is a single {@code long}: the time at which the bucket is full again.
 * Thousands of limits therefore fit in one array. The initial state is the current time.
 *
 * @param intervalNanos the interval between permits at the sustained rate
 * @param burstNanos the burst capacity, as a number of permits multiplied by that
 * interval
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
	 * Consumes several permits, even if they are not available, and returns the new
	 * state. The time until the bucket is full again is capped at {@code
	 * maxDebtNanos}.
	 */
	public long consume(long fullAtNanos, long nowNanos, int count, long maxDebtNanos) {
		return nowNanos + Math.min(Math.max(fullAtNanos - nowNanos, 0) + count * this.intervalNanos, maxDebtNanos);
	}

}
