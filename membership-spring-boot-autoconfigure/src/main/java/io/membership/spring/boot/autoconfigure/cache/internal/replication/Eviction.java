package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import io.membership.spring.boot.autoconfigure.cache.internal.key.CacheKeyCodec;
import org.jspecify.annotations.Nullable;

/**
 * One eviction of a source.
 *
 * @param sequence its position among all evictions of the source, from 1
 * @param number its position among those of its cache, from 1
 * @param key the {@linkplain CacheKeyCodec encoded key}, or {@code null} for the whole
 * cache
 */
public record Eviction(long sequence, String cache, long number, @Nullable Object key) {
}
