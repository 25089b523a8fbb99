package io.membership.spring.boot.autoconfigure.exclusive;

/**
 * Estimates the database's time from its answers, so that the times of runs on different
 * hosts can be compared. Thread-safe.
 */
final class DatabaseClock {

	private final MonotonicClock clock;

	private volatile long offset;

	DatabaseClock(MonotonicClock clock) {
		this.clock = clock;
		this.offset = System.currentTimeMillis() - clock.millis();
	}

	/**
	 * Applies a time that the database read between a request and now. The estimate moves
	 * only as far as that proves it wrong, so a late answer does not set it back.
	 * @param sent when the request was sent, by the monotonic clock
	 */
	synchronized void adjust(long databaseMillis, long sent) {
		this.offset = Math.min(Math.max(this.offset, databaseMillis - this.clock.millis()), databaseMillis - sent);
	}

	/** Returns the milliseconds since 1970. */
	long millis() {
		return this.clock.millis() + this.offset;
	}

}
