package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.concurrent.atomic.AtomicBoolean;

import io.membership.spring.boot.autoconfigure.cache.internal.key.CacheKeyTypes;

import org.springframework.cache.Cache;

/**
 * What this instance knows about the caches of all managers that have one name.
 *
 * @param isNativeCacheObtained whether the application has obtained the native cache
 * @param hasDeferredPut whether an unknown class has been seen to defer a put
 */
public record CacheState(CacheLoadTracker loads, CacheKeyTypes keyTypes, BackingCaches backingCaches,
		UncachedLoads uncachedLoads, SharedReloads sharedReloads, AtomicBoolean isNativeCacheObtained,
		AtomicBoolean hasDeferredPut) {

	public static CacheState create(RecentEvictions recent) {
		CacheLoadTracker loads = new CacheLoadTracker(recent);
		return new CacheState(loads, new CacheKeyTypes(() -> loads.onEviction(null, true)), new BackingCaches(),
				new UncachedLoads(), new SharedReloads(loads), new AtomicBoolean(), new AtomicBoolean());
	}

	/**
	 * Returns whether a removal may have to wait for a loader, or for another process.
	 */
	boolean mayBlock(Cache cache) {
		return this.loads.hasRunLoader() || this.isNativeCacheObtained.get()
				|| !CacheInspector.isPlainLocalCache(cache);
	}

}
