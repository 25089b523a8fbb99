package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.time.Duration;
import java.util.Locale;

import io.membership.spring.boot.autoconfigure.exclusive.internal.time.LeaseHeartbeat;

/**
 * The reason why a process is considered gone and loses its database locks. Each process
 * has a row in the database, which is called its session. The process renews the session
 * every second. If the renewals stop, other processes end the session after a timeout.
 * The timeout depends on the reason.
 * <p>
 * Information from the cluster, such as a detected crash, can only shorten the timeout. A
 * process that renews its session on time never loses the session.
 */
public enum SessionEndReason {

	/** The process's port is closed, which indicates a crash. */
	REFUSED,

	/** The process has left the cluster, or has ended its own session. */
	LEFT,

	/** The process has announced that it cannot reach the database. */
	DISCONNECTED,

	/**
	 * The process has been restarted: a newer session with the same URI is being renewed.
	 * With a loopback URI, both sessions must be known to be on one machine. A session
	 * that was renewed at the same time as another node's with its URI is exempt.
	 */
	RESTARTED,

	/**
	 * The renewals have stopped for an unknown reason, so other processes wait for the
	 * full lease duration.
	 */
	SILENT;

	/** A session is considered late if it has not been renewed for this long. */
	public static final long LATE_MILLIS = LeaseHeartbeat.PERIOD_MILLIS * 5 / 4;

	/**
	 * A session is considered stale if it has not been renewed for this long. It has then
	 * missed two renewals.
	 */
	public static final long STALE_MILLIS = LeaseHeartbeat.PERIOD_MILLIS * 5 / 2;

	/** Returns how many milliseconds after its last renewal the session may be ended. */
	public long timeout(Duration lease) {
		return switch (this) {
			case REFUSED -> LATE_MILLIS;
			case LEFT, DISCONNECTED, RESTARTED -> STALE_MILLIS;
			case SILENT -> lease.toMillis();
		};
	}

	public boolean hasProcessEnded() {
		return this != SILENT && this != DISCONNECTED;
	}

	@Override
	public String toString() {
		return name().toLowerCase(Locale.ROOT);
	}

}
