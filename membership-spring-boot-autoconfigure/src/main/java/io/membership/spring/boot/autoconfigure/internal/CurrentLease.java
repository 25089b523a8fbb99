package io.membership.spring.boot.autoconfigure.internal;

import io.membership.spring.boot.exclusive.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Thread-local holder for the {@link Lease} of the exclusive job that the current thread
 * is running.
 */
public final class CurrentLease {

	private static final ThreadLocal<Lease> CURRENT = new ThreadLocal<>();

	private CurrentLease() {
	}

	public static @Nullable Lease get() {
		return CURRENT.get();
	}

	public static void set(@Nullable Lease lease) {
		if (lease != null) {
			CURRENT.set(lease);
		}
		else {
			CURRENT.remove();
		}
	}

}
