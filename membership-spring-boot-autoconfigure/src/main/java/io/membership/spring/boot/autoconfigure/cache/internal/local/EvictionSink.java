package io.membership.spring.boot.autoconfigure.cache.internal.local;

import org.jspecify.annotations.Nullable;

/** Takes the evictions that the other instances must apply. */
public interface EvictionSink {

	/**
	 * Sends an eviction. Waits only if the context has already closed.
	 * @param key the encoded key, or {@code null} for the whole cache
	 */
	void add(String cache, @Nullable Object key);

}
