package io.membership.spring.boot.autoconfigure.cache.internal.local;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheOperation;

/**
 * Creates each {@link EvictionBroadcastingCache}. A cache hit creates one, so they share
 * their collaborators through this record.
 */
public record CacheDecorator(KnownCaches known, CacheWarmUp warmUp, NonBlockingCacheEvictor evictor,
		LocalEvictions local, CacheEvictionCoordinator coordinator, CacheMeters meters) implements DisposableBean {

	/** Decorates a manager's cache, unless it is already decorated. */
	public EvictionBroadcastingCache decorate(Object manager, Cache cache) {
		return (cache instanceof EvictionBroadcastingCache decorated) ? decorated
				: new EvictionBroadcastingCache(manager, cache, this, this.known.cache(cache.getName()), null);
	}

	/**
	 * Decorates a cache that a manager has returned, and remembers it for other
	 * instances' evictions.
	 */
	public EvictionBroadcastingCache handOut(CacheManager manager, String requestedName, Cache cache,
			@Nullable CacheOperation operation) {
		if (cache instanceof EvictionBroadcastingCache decorated) {
			// The manager delegates to another one, which has remembered the cache
			return decorated;
		}
		ClusteredCache clustered = this.known.cache(cache.getName());
		if (!clustered.handedOut().contains(manager, cache)) {
			if (!clustered.handedOut().isRenamed() && !requestedName.equals(cache.getName())) {
				this.meters.onRenamed(cache.getName(), requestedName);
			}
			clustered.handedOut().add(manager, requestedName, cache);
		}
		return new EvictionBroadcastingCache(manager, cache, this, clustered, operation);
	}

	public TransactionChanges newTransaction(boolean isReactive) {
		return new TransactionChanges(this.local, this.coordinator, this.meters, isReactive);
	}

	@Override
	public void destroy() {
		this.evictor.close();
	}

}
