package io.membership.spring.boot.autoconfigure.internal.exclusive.time;

/**
 * Estimates the database's current time from query results, so that the times of runs on
 * different hosts are comparable. Thread-safe.
 */
public final class DatabaseClock {

	private final MonotonicClock clock;

	private volatile long offset;

	public DatabaseClock(MonotonicClock clock) {
		this.clock = clock;
		this.offset = System.currentTimeMillis() - clock.millis();
	}

	/**
	 * Corrects the estimate with a timestamp from a query result. The database took the
	 * timestamp at some point between the query and its response, so it defines a range
	 * of possible current times. The estimate changes only if it is outside that range. A
	 * slow response therefore does not set the clock back.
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
