package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/**
 * The cache objects with one name that the managers have returned to the application.
 * Asking a manager again would not find a cache that it chooses by the caller's context,
 * such as the tenant. Thread-safe.
 */
public final class HandedOutCaches {

	/** Holds nothing in memory, so a cache is forgotten when its manager removes it. */
	private final Map<Integer, Kept> kept = new ConcurrentHashMap<>(0);

	/**
	 * The latest renamed cache of each manager that returns a new object for each call.
	 */
	private final Map<CacheManager, Cache> wrappers = new ConcurrentHashMap<>(0);

	/** The managers that return a new object for each call. */
	private final Set<CacheManager> wrappingManagers = ConcurrentHashMap.newKeySet(0);

	private volatile boolean isRenamed;

	/** Spares the usual cache hit a lookup. */
	private volatile @Nullable Kept latest;

	boolean contains(CacheManager manager, Cache cache) {
		Kept first = this.latest;
		if (first != null && first.is(manager, cache)) {
			return true;
		}
		int slot = System.identityHashCode(cache);
		for (Kept known = this.kept.get(slot); known != null; known = this.kept.get(++slot)) {
			if (known.is(manager, cache)) {
				return true;
			}
		}
		return false;
	}

	/** Records that a manager has returned a cache for a name. */
	@SuppressWarnings("ReferenceEquality") // A manager that keeps a cache returns it
											// again
	void add(CacheManager manager, String requestedName, Cache cache) {
		boolean hasOtherName = !requestedName.equals(cache.getName());
		if (hasOtherName && !this.isRenamed) {
			this.isRenamed = true;
		}
		if (!this.wrappingManagers.contains(manager) && manager.getCache(requestedName) == cache) {
			keep(new Kept(new WeakReference<>(manager), new WeakReference<>(cache)), System.identityHashCode(cache));
		}
		else {
			this.wrappingManagers.add(manager);
			if (hasOtherName) {
				this.wrappers.put(manager, cache);
			}
		}
	}

	private synchronized void keep(Kept added, int firstSlot) {
		this.kept.values().removeIf((known) -> known.cache.get() == null);
		int slot = firstSlot;
		while (this.kept.putIfAbsent(slot, added) != null) {
			slot++;
		}
		this.latest = added;
	}

	/** Returns whether the application gets these caches by another name. */
	public boolean isRenamed() {
		return this.isRenamed;
	}

	/** Returns the caches of a manager, without duplicates. */
	@SuppressWarnings("ReferenceEquality") // A proxy of a manager may equal its target
	public List<Cache> of(Object manager) {
		List<Cache> caches = new ArrayList<>(1);
		for (Kept known : this.kept.values()) {
			Cache cache = known.cache.get();
			if (cache != null && known.manager.get() == manager && !caches.contains(cache)) {
				caches.add(cache);
			}
		}
		Optional.ofNullable(this.wrappers.get(manager)).ifPresent(caches::add);
		return caches;
	}

	private record Kept(WeakReference<CacheManager> manager, WeakReference<Cache> cache) {

		@SuppressWarnings("ReferenceEquality") // Each tenant has its own object
		boolean is(CacheManager otherManager, Cache otherCache) {
			return this.cache.get() == otherCache && this.manager.get() == otherManager;
		}

	}

}
