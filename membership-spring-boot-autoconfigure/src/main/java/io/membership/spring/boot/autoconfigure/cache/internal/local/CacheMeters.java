package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.spring.boot.autoconfigure.internal.CounterDefinition;
import io.membership.spring.boot.autoconfigure.internal.CounterDefinition.BoundCounter;

import org.springframework.beans.factory.BeanFactory;

/** Counts evictions and clears. Thread-safe. */
public final class CacheMeters {

	private static final CounterDefinition EVICTIONS = new CounterDefinition("membership.cache.evictions",
			"Cache evictions sent to or received from other instances", "cache", "direction");

	private static final CounterDefinition CLEARS = new CounterDefinition("membership.cache.clears",
			"Caches that were cleared although the application had evicted only keys", "cache", "reason");

	private final BoundCounter evictions;

	private final BoundCounter clears;

	/** The names that the application uses for the caches that a manager has renamed. */
	private final Map<String, String> requestedNames = new ConcurrentHashMap<>(0);

	public CacheMeters(BeanFactory beans) {
		this.evictions = EVICTIONS.bind(beans);
		this.clears = CLEARS.bind(beans);
	}

	/**
	 * Counts a cache under the name that the application asks for, so that tenants add no
	 * meters.
	 */
	void onRenamed(String cache, String requestedName) {
		this.requestedNames.put(cache, requestedName);
	}

	public void countEvictions(String cache, String direction, long count) {
		this.evictions.add(count, this.requestedNames.getOrDefault(cache, cache), direction);
	}

	public void countClear(String cache, ClearReason reason) {
		this.clears.increment(this.requestedNames.getOrDefault(cache, cache), reason.name().toLowerCase(Locale.ROOT));
	}

}
