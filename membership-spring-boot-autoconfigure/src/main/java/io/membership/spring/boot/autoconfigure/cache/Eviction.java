package io.membership.spring.boot.autoconfigure.cache;

import org.jspecify.annotations.Nullable;

/**
 * One eviction of a source.
 *
 * @param sequence its position among all evictions of the source, from 1
 * @param number its position among those of its cache, from 1
 * @param key the {@linkplain CacheKeyCodec encoded key}, or {@code null} for the whole
 * cache
 */
record Eviction(long sequence, String cache, long number, @Nullable Object key) {
}
