package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;
import java.util.Locale;

/**
 * The reason for ending a process's session, which determines how long other processes
 * wait for its renewal. Cluster membership only shortens that wait: a session that is
 * renewed in time is never ended.
 */
enum SessionEndReason {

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
	static final long LATE_MILLIS = Heartbeat.PERIOD_MILLIS * 5 / 4;

	/** The session age at which two renewals have been missed. */
	static final long STALE_MILLIS = Heartbeat.PERIOD_MILLIS * 5 / 2;

	/** Returns how many milliseconds after its last renewal the session may be ended. */
	long timeout(Duration lease) {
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
