package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.Objects;

import io.membership.support.Identity;
import org.jspecify.annotations.Nullable;

/**
 * An entry of one cache. The caches of two tenants can have the same name, and equal
 * maps, so the cache is compared by identity.
 */
record CacheEntry(Object cache, Object key) {

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof CacheEntry entry && Identity.isSame(entry.cache, this.cache)
				&& Objects.equals(entry.key, this.key);
	}

	@Override
	public int hashCode() {
		return System.identityHashCode(this.cache) + Objects.hashCode(this.key);
	}

}
