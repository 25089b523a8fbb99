package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.lang.ref.WeakReference;

import io.membership.spring.boot.autoconfigure.cache.internal.local.RemovalExecutor.EvictionTarget;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.support.NullValue;

/**
 * An eviction or a replacement that the application has made.
 *
 * @param replacement the new value, with {@link NullValue} for {@code null}. It is weak,
 * so that a transaction does not hold the values that the cache has dropped.
 */
record CacheChange(Cache cache, EvictionTarget entries, @Nullable Object encodedKey,
		@Nullable WeakReference<Object> replacement) {

	/**
	 * Returns whether the cache holds the new value, or none. Otherwise, a reader may
	 * have cached the old one again.
	 */
	boolean isReplacementIntact() {
		Object key = this.entries.key();
		Object value = (this.replacement != null) ? this.replacement.get() : null;
		return key != null && value != null
				&& !CacheInspector.holdsOtherObject(this.cache, key, (value instanceof NullValue) ? null : value);
	}

	CacheChange asEviction() {
		return new CacheChange(this.cache, this.entries, this.encodedKey, null);
	}

}
