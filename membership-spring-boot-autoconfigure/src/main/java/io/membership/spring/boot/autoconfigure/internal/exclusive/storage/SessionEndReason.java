package io.membership.spring.boot.autoconfigure.internal.exclusive.storage;

import java.time.Duration;
import java.util.Locale;

import io.membership.spring.boot.autoconfigure.internal.exclusive.time.Heartbeat;

/**
 * The reason for ending a process's session, which determines how long other processes
 * wait for its renewal. Cluster membership only shortens that wait: a session that is
 * renewed in time is never ended.
 */
public enum SessionEndReason {

	/** The process's port is closed, which indicates a crash. */
	REFUSED,

	/** The process has left the cluster, or has ended its own session. */
	LEFT,

	/** The process has announced that it cannot reach the database. */
	DISCONNECTED,

	/** Another process is renewing a session with the same URI. */
	RESTARTED,

	/** The cause is unknown, so the full lease must expire. */
	SILENT;

	/** The session age at which a renewal counts as late. */
	public static final long LATE_MILLIS = Heartbeat.PERIOD_MILLIS * 5 / 4;

	/** The session age at which two renewals have been missed. */
	public static final long STALE_MILLIS = Heartbeat.PERIOD_MILLIS * 5 / 2;

	/** Returns how many milliseconds after its last renewal the session may be ended. */
	public long timeout(Duration lease) {
		return switch (this) {
			case REFUSED -> LATE_MILLIS;
			case LEFT, DISCONNECTED, RESTARTED -> STALE_MILLIS;
			case SILENT -> lease.toMillis();
		};
	}

	@Override
	public String toString() {
		return name().toLowerCase(Locale.ROOT);
	}

}
