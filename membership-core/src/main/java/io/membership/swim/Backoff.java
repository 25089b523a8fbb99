package io.membership.swim;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * The pauses in which something is repeated: each is twice as long as the last one, from
 * the shortest to the longest. Whoever has a timer asks for the {@link #next()} pause;
 * whoever is prompted by others asks whether it is due.
 */
public final class Backoff {

	private final Environment environment;

	private final Supplier<Duration> shortest;

	private final Supplier<Duration> longest;

	private long pauseNanos;

	private long begunNanos;

	/**
	 * Creates pauses between two bounds.
	 * @param environment tells the time
	 * @param shortest the first pause, which has the last word
	 * @param longest where they cease to grow
	 */
	public Backoff(Environment environment, Supplier<Duration> shortest, Supplier<Duration> longest) {
		this.environment = environment;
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
	Duration next(double growth) {
		long grown = Math.min((long) (this.pauseNanos * growth), this.longest.get().toNanos());
		this.pauseNanos = Math.max(grown, this.shortest.get().toNanos());
		this.begunNanos = this.environment.nanoTime();
		return pause();
	}

	/** Returns the present pause, 0 before the first. */
	Duration pause() {
		return Duration.ofNanos(this.pauseNanos);
	}

	/**
	 * Whether the pause is over; if so, the next one begins. What was not needed for two
	 * of the longest pauses is no repetition any more.
	 */
	boolean isDue() {
		long elapsed = this.environment.nanoTime() - this.begunNanos;
		boolean isDue = this.pauseNanos == 0 || elapsed >= this.pauseNanos;
		if (isDue) {
			next((elapsed > 2 * this.longest.get().toNanos()) ? 0 : 2);
		}
		return isDue;
	}

}
