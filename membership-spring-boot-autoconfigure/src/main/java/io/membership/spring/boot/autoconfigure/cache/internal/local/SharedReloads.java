package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.membership.support.Identity;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.util.ReflectionUtils;

/**
 * Lets only one reader of a missing or evicted key enter a cache that has its own loader.
 * The other readers share its result. If they waited for the provider's lock instead,
 * each eviction would let a load serve only one of them. Thread-safe.
 */
final class SharedReloads {

	private final Map<CacheEntry, Reload> running = new ConcurrentHashMap<>();

	private final CacheLoadTracker loads;

	SharedReloads(CacheLoadTracker loads) {
		this.loads = loads;
	}

	/**
	 * Returns a value whose load has begun after the key's latest eviction. A reader
	 * waits for at most two successful loads, because the second one begins after its
	 * arrival.
	 * @param read reads the cache, which calls its loader
	 * @param removeAndRead does the same after it has removed an outdated value
	 */
	@Nullable ValueWrapper read(CacheEntry entry, Object key, Supplier<@Nullable ValueWrapper> read,
			Supplier<@Nullable ValueWrapper> removeAndRead) {
		long eviction = this.loads.latestEviction(key);
		Reload first = runOrAwait(entry, read);
		return ((first.version >= eviction) ? first : runOrAwait(entry, removeAndRead)).result();
	}

	private Reload runOrAwait(CacheEntry entry, Supplier<@Nullable ValueWrapper> read) {
		Reload reload = null;
		while (reload == null) {
			reload = tryRunOrAwait(entry, read);
		}
		return reload;
	}

	/** Returns {@code null} if the load of another reader has failed. */
	private @Nullable Reload tryRunOrAwait(CacheEntry entry, Supplier<@Nullable ValueWrapper> read) {
		Reload own = new Reload(this.loads.version());
		Reload earlier = this.running.putIfAbsent(entry, own);
		if (earlier != null && Identity.isSame(earlier.thread, own.thread)) {
			// A loader reads its own key, which the cache answers or rejects
			own.value = read.get();
			return own;
		}
		if (earlier != null) {
			// Like a wait for Caffeine's lock, this one ignores interrupts
			earlier.end.join();
			// A failure may be that reader's own, such as an interrupt
			return (earlier.failure == null) ? earlier : null;
		}
		try {
			own.value = read.get();
		}
		catch (Throwable ex) {
			own.failure = ex;
		}
		finally {
			this.running.remove(entry);
			own.end.complete(true);
		}
		return own;
	}

	/** One read of the cache. Its end publishes the value or the failure. */
	private static final class Reload {

		private final CompletableFuture<Boolean> end = new CompletableFuture<>();

		private final Thread thread = Thread.currentThread();

		private final long version;

		private @Nullable ValueWrapper value;

		private @Nullable Throwable failure;

		Reload(long version) {
			this.version = version;
		}

		@Nullable ValueWrapper result() {
			if (this.failure != null) {
				ReflectionUtils.rethrowRuntimeException(this.failure);
			}
			return this.value;
		}

	}

}
