package io.membership.spring.boot.autoconfigure.exclusive;

/**
 * Estimates the database's time from its last answer, so that the times of runs on
 * different hosts can be compared. The estimate lags by at most one round trip.
 * Thread-safe.
 */
final class DatabaseClock {

	private final MonotonicClock clock;

	private volatile long offset;

	DatabaseClock(MonotonicClock clock) {
		this.clock = clock;
		this.offset = System.currentTimeMillis() - clock.millis();
	}

	void set(long databaseMillis) {
		this.offset = databaseMillis - this.clock.millis();
	}

	/** Returns the milliseconds since 1970. */
	long millis() {
		return this.clock.millis() + this.offset;
	}

}
