package io.membership.spring.boot.autoconfigure.internal;

import org.jspecify.annotations.Nullable;

/**
 * Stores, in a thread-local variable, the lease (time-limited lock) under which the
 * current thread runs an exclusive job.
 * <p>
 * The lease is stored as an {@code Object}, and callers pass the type that they expect.
 * {@code Lease.current()} calls this class, so importing {@code Lease} here would create
 * a package cycle.
 */
public final class CurrentLease {

	private static final ThreadLocal<Object> CURRENT = new ThreadLocal<>();

	private CurrentLease() {
	}

	/** Returns the current lease, or {@code null} if there is none of this type. */
	public static <T> @Nullable T get(Class<T> type) {
		Object lease = CURRENT.get();
		return type.isInstance(lease) ? type.cast(lease) : null;
	}

	public static void set(@Nullable Object lease) {
		if (lease != null) {
			CURRENT.set(lease);
		}
		else {
			CURRENT.remove();
		}
	}

}
