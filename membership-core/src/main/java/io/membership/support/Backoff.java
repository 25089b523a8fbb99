package io.membership.support;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Exponential backoff: each delay is twice the previous delay, between a minimum and a
 * maximum. A caller with a timer schedules it with {@link #next()}. A caller that reacts
 * to external events polls {@link #isDue()} instead.
 */
public final class Backoff {

	private final LongSupplier nanoTime;

	private final Supplier<Duration> shortest;

	private final Supplier<Duration> longest;

	private long pauseNanos;

	private long begunNanos;

	/**
	 * Creates a backoff.
	 * @param nanoTime the monotonic clock
	 * @param shortest the initial delay, which takes precedence if it exceeds the maximum
	 * @param longest the maximum delay
	 */
	public Backoff(LongSupplier nanoTime, Supplier<Duration> shortest, Supplier<Duration> longest) {
		this.nanoTime = nanoTime;
		this.shortest = shortest;
		this.longest = longest;
	}

	/**
	 * Resets the next delay to the minimum.
	 * @return this backoff
	 */
	public Backoff reset() {
		this.pauseNanos = 0;
		return this;
	}

	/**
	 * Starts the next delay.
	 * @return the length of the delay
	 */
	public Duration next() {
		return next(2);
	}

	/** Starts the next delay, with a custom growth factor. */
	public Duration next(double growth) {
		long grown = Math.min((long) (this.pauseNanos * growth), this.longest.get().toNanos());
		this.pauseNanos = Math.max(grown, this.shortest.get().toNanos());
		this.begunNanos = this.nanoTime.getAsLong();
		return pause();
	}

	/** Returns the current delay, or zero if none has started. */
	public Duration pause() {
		return Duration.ofNanos(this.pauseNanos);
	}

	/**
	 * Returns whether the current delay has elapsed, and if so starts the next delay. The
	 * backoff resets if more than twice the maximum delay has elapsed.
	 */
	public boolean isDue() {
		long elapsed = this.nanoTime.getAsLong() - this.begunNanos;
		boolean isDue = this.pauseNanos == 0 || elapsed >= this.pauseNanos;
		if (isDue) {
			next((elapsed > 2 * this.longest.get().toNanos()) ? 0 : 2);
		}
		return isDue;
	}

}
