package io.membership.spring.boot.autoconfigure.exclusive.internal.time;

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
	 * Corrects the estimate with a timestamp that a query has just returned.
	 * <p>
	 * The database took the timestamp at some point during the query. For example,
	 * suppose that a query took 30 ms and returned the timestamp 1000. The database's
	 * time is now between 1000 and 1030. The estimate is changed only if it lies outside
	 * that range. A slow response therefore does not set this clock back.
	 * @param databaseMillis the timestamp that the query returned
	 * @param sent when the query was sent, by the monotonic clock
	 */
	public synchronized void adjust(long databaseMillis, long sent) {
		this.offset = Math.min(Math.max(this.offset, databaseMillis - this.clock.millis()), databaseMillis - sent);
	}

	/** Returns the local time, which no correction changes. */
	public long monotonicMillis() {
		return this.clock.millis();
	}

	/** Returns the milliseconds since 1970. */
	public long millis() {
		return this.clock.millis() + this.offset;
	}

}
