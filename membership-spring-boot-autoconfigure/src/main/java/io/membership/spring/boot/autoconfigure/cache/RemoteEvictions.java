package io.membership.spring.boot.autoconfigure.cache;

import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.membership.Membership;
import io.membership.PublishedEvent;
import io.membership.spring.boot.autoconfigure.cache.Evictor.Entries;
import io.membership.spring.boot.autoconfigure.internal.MeshReceiver;
import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/**
 * Receives eviction events from other instances and applies them to the local caches,
 * without broadcasting them again.
 */
final class RemoteEvictions extends MeshReceiver {

	private static final Logger logger = LoggerFactory.getLogger(RemoteEvictions.class);

	private final ListedCaches listed;

	private final Evictions evictions;

	private final BeanFactory beans;

	/**
	 * Creates a receiver.
	 * @param listed the caches that take part in cluster-wide eviction
	 * @param evictions performs the local evictions
	 * @param beans provides the meters
	 */
	RemoteEvictions(Membership membership, ListedCaches listed, Evictions evictions, BeanFactory beans,
			MeshTracing tracing) {
		super("membership-cache", membership, tracing);
		this.listed = listed;
		this.evictions = evictions;
		this.beans = beans;
	}

	@Override
	protected boolean accepts(PublishedEvent event) {
		return event.name().equals(EvictionMail.EVENT) && event.value() instanceof Map<?, ?> caches
				&& caches.keySet()
					.stream()
					.anyMatch((name) -> name instanceof String text && this.listed.contains(text));
	}

	@Override
	protected void receive(PublishedEvent event) {
		if (event.value() instanceof Map<?, ?> caches) {
			caches.forEach((name, keys) -> {
				if (name instanceof String text && this.listed.contains(text)) {
					logger.debug("Applying an eviction from another instance: cache={} keys={} origin={}", text, keys,
							event.origin());
					evict(text, keys);
				}
			});
		}
	}

	private void evict(String name, @Nullable Object keys) {
		EvictionMail.EVENTS.count(this.beans, name, "received");
		List<Object> outdated = read(keys);
		for (CacheManager manager : this.listed.managers()) {
			try {
				Cache cache = manager.getCacheNames().contains(name) ? manager.getCache(name) : null;
				if (cache != null) {
					evict(AnnouncingCache.of(manager, cache, this.evictions), outdated);
				}
			}
			catch (Throwable ex) {
				Object plain = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(manager), manager);
				this.evictions.evictor().failed(new Entries(plain, name, null), ex);
			}
		}
	}

	private static void evict(AnnouncingCache cache, List<Object> keys) {
		if (keys.isEmpty()) {
			cache.evictHere(null);
		}
		keys.forEach(cache::evictHere);
	}

	/**
	 * Decodes the keys. If a key cannot be decoded, for example because a later version
	 * sent it, returns an empty list, which clears the cache.
	 */
	private static List<Object> read(@Nullable Object keys) {
		try {
			return (keys instanceof List<?> list) ? list.stream().map(CacheKeys::read).toList() : List.of();
		}
		catch (RuntimeException ex) {
			logger.debug("Clearing the whole cache, because one of these keys cannot be decoded: {}", keys, ex);
			return List.of();
		}
	}

}
