package io.membership.spring.boot.autoconfigure.exclusive.internal.context;

import org.jspecify.annotations.Nullable;

/**
 * Holds the current thread's lease in a thread-local variable. A lease is the
 * time-limited lock under which a thread runs an exclusive job.
 * <p>
 * The variable has the type {@code Object}, and callers pass the type that they expect.
 * This avoids a package cycle: {@code Lease.current()} calls this class, so this class
 * must not import {@code Lease}.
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
