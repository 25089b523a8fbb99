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
public record CacheDecoratorFactory(CacheStates states, CacheWarmUp warmUp, RemovalExecutor removalExecutor,
		LocalEvictor localEvictor, BroadcastScheduler broadcastScheduler,
		CacheMeters meters) implements DisposableBean {

	/** Decorates a manager's cache, unless it is already decorated. */
	public EvictionBroadcastingCache decorate(Object manager, Cache cache) {
		return (cache instanceof EvictionBroadcastingCache decorated) ? decorated
				: new EvictionBroadcastingCache(manager, cache, this, this.states.cache(cache.getName()), null);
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
		CacheState state = this.states.cache(cache.getName());
		if (!state.backingCaches().contains(manager, cache)) {
			if (!state.backingCaches().isRenamed() && !requestedName.equals(cache.getName())) {
				this.meters.onRenamed(cache.getName(), requestedName);
			}
			state.backingCaches().add(manager, requestedName, cache);
		}
		return new EvictionBroadcastingCache(manager, cache, this, state, operation);
	}

	public TransactionChanges newTransaction(boolean isReactive) {
		return new TransactionChanges(this.localEvictor, this.broadcastScheduler, this.meters, isReactive);
	}

	@Override
	public void destroy() {
		this.removalExecutor.close();
	}

}
