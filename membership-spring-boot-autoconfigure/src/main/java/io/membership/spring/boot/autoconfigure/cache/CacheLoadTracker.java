package io.membership.spring.boot.autoconfigure.cache;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.membership.support.BoundedMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects that an eviction has overtaken the load of a value, which must then not be
 * cached. A load notes the cache's version when it begins, and each eviction raises that
 * version. This prevents stale sets like the leases in "Scaling Memcache at Facebook"
 * (§3.2.1), without any work for a cache hit. Thread-safe.
 * <p>
 * An eviction is recorded before the entry is removed, and a load is checked again after
 * its value is stored. In a race, at least one of the two therefore removes the value.
 */
final class CacheLoadTracker {

	/** The number of evictions and of cache misses to remember. */
	static final int CAPACITY = 4096;

	private static final int MAX_MISSES_PER_KEY = 64;

	private final Evictions all = new Evictions();

	private final Evictions remote = new Evictions();

	/**
	 * The unanswered cache misses of the application's own code, by the key's hash code.
	 */
	private final Map<Integer, List<Miss>> misses = new BoundedMap<>(CAPACITY);

	/** The loads that the cache runs itself, and that further readers would wait for. */
	private final Map<Object, Load> running = new ConcurrentHashMap<>();

	private final AtomicLong version = new AtomicLong();

	private volatile boolean isUsed;

	private volatile boolean hasRunLoader;

	private boolean hasWarmUp;

	/** Returns the version for a lookup that begins now. */
	long beginLookup() {
		if (!this.isUsed) {
			this.isUsed = true;
		}
		return this.version.get();
	}

	long version() {
		return this.version.get();
	}

	boolean isUsed() {
		return this.isUsed;
	}

	/**
	 * Records an eviction, or the replacement of a value.
	 * @param key the key, or {@code null} for the whole cache
	 */
	synchronized void onEviction(@Nullable Object key, boolean isRemote) {
		Eviction next = new Eviction(this.version.incrementAndGet(), currentThread());
		this.all.add(key, next);
		if (isRemote) {
			this.remote.add(key, next);
		}
	}

	boolean isOvertaken(Object key, Load load) {
		if (load.version() == this.version.get()) {
			return false;
		}
		synchronized (this) {
			return (load.isWrite() ? this.remote : this.all).latest(key).version() > load.version();
		}
	}

	synchronized long latestEviction(Object key) {
		return this.all.latest(key).version();
	}

	synchronized boolean isOvertakenByAnotherThread(Object key, Load load) {
		Eviction latest = this.all.latest(key);
		return latest.version() > load.version() && latest.thread() != currentThread();
	}

	/**
	 * Records a cache miss of the application's own code.
	 * @param handle the object through which the application uses the cache
	 */
	synchronized void onMiss(Object key, Object handle) {
		Miss miss = new Miss(currentThread(), System.identityHashCode(handle), this.version.get());
		List<Miss> open = this.misses.getOrDefault(Objects.hashCode(key), new ArrayList<>());
		if (open.size() == MAX_MISSES_PER_KEY) {
			open.remove(1);
		}
		open.add(miss);
		this.misses.put(Objects.hashCode(key), open);
	}

	/**
	 * Returns the load whose value is being stored, or {@code null} if no miss preceded
	 * it. That is this thread's latest miss. A value that another thread has loaded may
	 * belong to any open miss of its handle, so the oldest counts until all are answered.
	 */
	synchronized @Nullable Load takeMiss(Object key, Object handle) {
		List<Miss> open = this.misses.getOrDefault(Objects.hashCode(key), List.of());
		OptionalLong own = open.stream().filter(Miss::isOwn).mapToLong(Miss::version).max();
		if (own.isPresent()) {
			forgetOwnMisses(key);
			return Load.read(own.getAsLong());
		}
		List<Miss> candidates = open.stream()
			.filter((miss) -> miss.handle() == System.identityHashCode(handle))
			.toList();
		if (candidates.isEmpty()) {
			return null;
		}
		open.remove(candidates.get(candidates.size() - 1));
		return Load.read(candidates.get(0).version());
	}

	/**
	 * Forgets this thread's misses. After the thread has evicted a key, its next put is a
	 * write.
	 * @param key the key, or {@code null} for all
	 */
	synchronized void forgetOwnMisses(@Nullable Object key) {
		if (key == null) {
			this.misses.values().forEach((open) -> open.removeIf(Miss::isOwn));
		}
		else {
			this.misses.computeIfPresent(key.hashCode(),
					(hash, open) -> (open.removeIf(Miss::isOwn) && open.isEmpty()) ? null : open);
		}
	}

	private static int currentThread() {
		return System.identityHashCode(Thread.currentThread());
	}

	/** Returns the load of a warm-up value, which may be as old as the application. */
	synchronized Load beginWarmUp() {
		this.hasWarmUp = true;
		return Load.write(-1);
	}

	/** Rejects further warm-up values, and returns whether there have been any. */
	synchronized boolean invalidateWarmUp() {
		this.remote.allKeys = new Eviction(Math.max(this.remote.allKeys.version(), 0), 0);
		return this.hasWarmUp;
	}

	void onLoaderStarted(Object key, Load load) {
		this.hasRunLoader = true;
		this.running.put(key, load);
	}

	/** Returns whether the cache has ever run a loader, which can block an eviction. */
	boolean hasRunLoader() {
		return this.hasRunLoader;
	}

	void onLoaderEnded(Object key, Load load) {
		this.running.remove(key, load);
	}

	boolean hasOvertakenLoader(Object key) {
		Load load = this.running.isEmpty() ? null : this.running.get(key);
		return load != null && isOvertaken(key, load);
	}

	/**
	 * The beginning of the work that produces a value.
	 *
	 * @param isWrite whether local evictions are ignored, because the work may make them
	 * itself
	 */
	record Load(long version, boolean isWrite) {

		static Load read(long version) {
			return new Load(version, false);
		}

		static Load write(long version) {
			return new Load(version, true);
		}

	}

	/** Holds hash codes, so that it keeps no object of the application in memory. */
	private record Miss(int thread, int handle, long version) {

		boolean isOwn() {
			return this.thread == currentThread();
		}

	}

	private record Eviction(long version, int thread) {
	}

	/** The latest eviction of each key. A forgotten one counts for all keys. */
	private static final class Evictions {

		private final Map<Integer, Eviction> byKeyHash = new BoundedMap<>(CAPACITY);

		private Eviction allKeys = new Eviction(Long.MIN_VALUE, 0);

		void add(@Nullable Object key, Eviction eviction) {
			if (key == null) {
				this.allKeys = eviction;
				this.byKeyHash.clear();
				return;
			}
			if (this.byKeyHash.size() == CAPACITY) {
				this.allKeys = this.byKeyHash.values().iterator().next();
			}
			this.byKeyHash.put(key.hashCode(), eviction);
		}

		Eviction latest(Object key) {
			return this.byKeyHash.getOrDefault(Objects.hashCode(key), this.allKeys);
		}

	}

}
