package io.membership.spring.boot.autoconfigure.cache.internal.local;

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

	CacheReplacement(Cache cache, Object key, @Nullable Object value) {
		this.cache = cache;
		this.key = key;
		this.value = value;
	}

	/** Returns whether the cache holds another value now, which may be the old one. */
	boolean isDisplaced() {
		return CacheInspector.holdsOtherObject(this.cache, this.key, this.value);
	}

}
