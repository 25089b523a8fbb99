package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import org.springframework.cache.Cache;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Decides which readers of one native cache may share a load if their manager returns a
 * new decorator for each call. One for tracing must not cause parallel loads, and one
 * that adds the tenant to each key must not give a tenant another's value. Thread-safe.
 */
final class DecoratedReaders {

	/** A size limit also removes a key now and then, so a missing one is not final. */
	static final int LOADS_UNTIL_SHARING = 100;

	private static final int NO_LOAD = -1;

	private final AtomicInteger remainingLoads = new AtomicInteger(NO_LOAD);

	/** Records whether the native cache has a loaded value under the reader's key. */
	void onLoaded(boolean isKeyFound) {
		this.remainingLoads.updateAndGet((loads) -> isKeyFound ? Math.max(0, loads - 1) : LOADS_UNTIL_SHARING);
	}

	/**
	 * Returns what is equal for the decorators whose readers may share a load. Before the
	 * first load has ended, those are the decorators that nothing distinguishes.
	 */
	Object groupOf(Cache decorator) {
		int loads = this.remainingLoads.get();
		return (loads == 0) ? this : (loads == NO_LOAD) ? stateOf(decorator) : identityOf(decorator);
	}

	private static Object stateOf(Cache decorator) {
		List<Object> state = new ArrayList<>(List.of(decorator.getClass()));
		try {
			ReflectionUtils.doWithFields(decorator.getClass(), (field) -> {
				ReflectionUtils.makeAccessible(field);
				Object value = field.get(decorator);
				state
					.add((value == null || ClassUtils.isSimpleValueType(value.getClass())) ? value : identityOf(value));
			});
			return state;
		}
		catch (RuntimeException | LinkageError ex) {
			// The fields of a proxy or in a native image may be inaccessible
			return identityOf(decorator);
		}
	}

	private static Object identityOf(Object object) {
		return new CacheEntry(object, "");
	}

}
