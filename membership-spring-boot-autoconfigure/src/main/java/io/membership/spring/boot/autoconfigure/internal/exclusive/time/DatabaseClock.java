package io.membership.spring.boot.autoconfigure.internal.exclusive.time;

/**
 * Estimates the database's current time from query results, so that all hosts timestamp
 * the runs of exclusive jobs with the same clock. Thread-safe.
 */
public final class DatabaseClock {

	private final MonotonicClock clock;

	private volatile long offset;

	public DatabaseClock(MonotonicClock clock) {
		this.clock = clock;
		this.offset = System.currentTimeMillis() - clock.millis();
	}

	/**
	 * Corrects the estimate with a timestamp that a query has just returned. The database
	 * took the timestamp while the query was in progress. Its current time is therefore
	 * at least the timestamp, and at most the timestamp plus the query's duration. The
	 * estimate is changed only if it lies outside that range, so a slow response does not
	 * set this clock back.
	 * @param sent when the query was sent, by the monotonic clock
	 */
	public synchronized void adjust(long databaseMillis, long sent) {
		this.offset = Math.min(Math.max(this.offset, databaseMillis - this.clock.millis()), databaseMillis - sent);
	}

	/** Returns the milliseconds since 1970. */
	public long millis() {
		return this.clock.millis() + this.offset;
	}

}
