package io.membership.spring.boot.autoconfigure.cache;

import io.membership.spring.boot.autoconfigure.cache.CacheLoadTracker.Load;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;

/**
 * A new value that was put before its transaction has committed. If the cache loses that
 * value, a reader can cache the old one again, and the commit must remove it.
 */
final class CacheReplacement {

	private final Cache cache;

	private final Object key;

	private final @Nullable Object value;

	private final CacheLoadTracker loads;

	/** The work that produced the value, or {@code null} if the value was rejected. */
	private final @Nullable Load write;

	/** Whether the entry can be compared cheaply, to detect expiry and size eviction. */
	private final boolean isComparable;

	private volatile long version;

	CacheReplacement(Cache cache, Object key, @Nullable Object value, CacheLoadTracker loads, @Nullable Load write) {
		this.cache = cache;
		this.key = key;
		this.value = value;
		this.loads = loads;
		this.write = write;
		this.isComparable = CacheInspector.isCaffeineWith(cache, key, value);
		this.version = loads.latestEviction(key);
	}

	/**
	 * Rejects the loads that have begun, and returns whether the cached entry may be
	 * stale.
	 */
	boolean commit() {
		boolean mayBeLost = this.write == null || this.loads.isOvertaken(this.key, this.write)
				|| this.loads.isOvertakenByAnotherThread(this.key, this.write)
				|| (this.isComparable && this.loads.latestEviction(this.key) == this.version);
		this.loads.onEviction(this.key, false);
		this.version = this.loads.latestEviction(this.key);
		return mayBeLost && CacheInspector.holdsOtherObject(this.cache, this.key, this.value);
	}

}
