package io.membership.spring.boot.autoconfigure.exclusive.internal.lease;

import java.time.Duration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.SessionEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.LeaseHeartbeat;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.MonotonicClock;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long renewals take, and derives the limits that must grow with a slow
 * database. With a fast database, they have their fixed values. Thread-safe.
 */
public final class RenewalLatency {

	/** How long renewals may fail or hang before a fast database counts as lost. */
	private static final long MIN_TIMEOUT_MILLIS = SessionEndReason.STALE_MILLIS - LeaseHeartbeat.PERIOD_MILLIS;

	/** A heartbeat has two statements, and leaves the calls time for at least one. */
	private static final int STATEMENTS_PER_PERIOD = 3;

	/** A renewal can wait behind a call that needs three statements to acquire a lock. */
	private static final int STATEMENTS_PER_TIMEOUT = 4;

	/** How long a delay still explains a late run. */
	private static final long EXPLAINS_MILLIS = 60_000;

	private final long leaseMillis;

	private final MonotonicClock clock;

	private long last;

	private long previous;

	private long explainsUntil = Long.MIN_VALUE;

	RenewalLatency(Duration lease, MonotonicClock clock) {
		this.leaseMillis = lease.toMillis();
		this.clock = clock;
	}

	synchronized void record(long millis) {
		this.previous = this.last;
		this.last = millis;
		if (isSlow()) {
			onDelay();
		}
	}

	/** Records that the database has held runs back. */
	synchronized void onDelay() {
		this.explainsUntil = this.clock.millis() + EXPLAINS_MILLIS;
	}

	/**
	 * Returns the time between heartbeats. One slow renewal does not lengthen it, and
	 * three renewals fit into the lease.
	 */
	public synchronized long periodMillis() {
		return Math.max(LeaseHeartbeat.PERIOD_MILLIS,
				Math.min(STATEMENTS_PER_PERIOD * Math.min(this.last, this.previous), this.leaseMillis / 3));
	}

	/** Returns whether heartbeats in each second would leave no time for calls. */
	public boolean isSlow() {
		return periodMillis() > LeaseHeartbeat.PERIOD_MILLIS;
	}

	/** Returns how long a renewal may fail or hang before the database counts as lost. */
	synchronized long timeoutMillis() {
		return MIN_TIMEOUT_MILLIS
				+ Math.min(STATEMENTS_PER_TIMEOUT * Math.max(this.last, this.previous), this.leaseMillis / 2);
	}

	/** Returns how much longer a shutdown waits for the next renewal, or 0. */
	public synchronized long allowanceMillis() {
		return isSlow() ? timeoutMillis() : 0;
	}

	/** Returns sentences for the log if the database has recently held runs back. */
	public synchronized @Nullable String explainDelay() {
		return (this.clock.millis() < this.explainsUntil)
				? "The database has been slow or unavailable in the last minute. Check its load, and that of a proxy such as PgBouncer."
				: null;
	}

}
