package io.membership.support;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The pauses in which something is repeated: each is twice as long as the last one, from
 * the shortest to the longest. Whoever has a timer asks for the {@link #next()} pause;
 * whoever is prompted by others asks whether it is due.
 */
public final class Backoff {

	private final LongSupplier nanoTime;

	private final Supplier<Duration> shortest;

	private final Supplier<Duration> longest;

	private long pauseNanos;

	private long begunNanos;

	/**
	 * Creates pauses between two bounds.
	 * @param nanoTime tells the time
	 * @param shortest the first pause, which has the last word
	 * @param longest where they cease to grow
	 */
	public Backoff(LongSupplier nanoTime, Supplier<Duration> shortest, Supplier<Duration> longest) {
		this.nanoTime = nanoTime;
		this.shortest = shortest;
		this.longest = longest;
	}

	/**
	 * Lets the next pause be the shortest.
	 * @return this
	 */
	public Backoff reset() {
		this.pauseNanos = 0;
		return this;
	}

	/**
	 * Begins the next pause.
	 * @return how long it is
	 */
	public Duration next() {
		return next(2);
	}

	/** The same for a pause that grows by another factor. */
	public Duration next(double growth) {
		long grown = Math.min((long) (this.pauseNanos * growth), this.longest.get().toNanos());
		this.pauseNanos = Math.max(grown, this.shortest.get().toNanos());
		this.begunNanos = this.nanoTime.getAsLong();
		return pause();
	}

	/** Returns the present pause, 0 before the first. */
	public Duration pause() {
		return Duration.ofNanos(this.pauseNanos);
	}

	/**
	 * Whether the pause is over; if so, the next one begins. What was not needed for two
	 * of the longest pauses is no repetition any more.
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
