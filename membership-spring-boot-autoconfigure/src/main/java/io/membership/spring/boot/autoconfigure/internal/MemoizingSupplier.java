package io.membership.spring.boot.autoconfigure.internal;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Remembers the first result of a lookup that is not {@code null}, and holds no lock
 * during the lookup. Spring's {@code SingletonSupplier} does, and deadlocks with a lazy
 * bean whose constructor needs the same supplier. Threads that race each run the lookup,
 * and all get the same result. Thread-safe.
 *
 * @param <T> the type of the result
 */
public final class MemoizingSupplier<T extends @Nullable Object> implements Supplier<T> {

	private final Supplier<T> lookup;

	private final AtomicReference<@Nullable T> result = new AtomicReference<>();

	public MemoizingSupplier(Supplier<T> lookup) {
		this.lookup = lookup;
	}

	@Override
	public T get() {
		T known = this.result.get();
		if (known != null) {
			return known;
		}
		T found = this.lookup.get();
		T earlier = this.result.compareAndExchange(null, found);
		return (earlier != null) ? earlier : found;
	}

}
