package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;
import java.util.Locale;

/**
 * Why a process may be gone. Nobody is gone who renews in time, whatever the mesh says:
 * its word only shortens the wait for a renewal.
 */
enum SessionEndReason {

	/** Nothing listens at its address. */
	REFUSED,

	/** It has left the mesh, or ended its session itself. */
	LEFT,

	/** It says that it does not reach the database. */
	DISCONNECTED,

	/** Another process renews a session with its URI. */
	RESTARTED,

	/** Nothing is known. */
	SILENT;

	/** A renewal is late after this time. */
	static final long LATE_MILLIS = Heartbeat.PERIOD_MILLIS * 5 / 4;

	/** Two renewals are missing after this time. */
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
