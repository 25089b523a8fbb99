package io.membership.spring.boot.autoconfigure.internal;

import org.jspecify.annotations.Nullable;

/**
 * Thread-local holder for the lease of the exclusive job that the current thread is
 * running. The caller names the type: {@code Lease.current()} reads this holder, so a
 * reference to {@code Lease} from here would be a package cycle.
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
