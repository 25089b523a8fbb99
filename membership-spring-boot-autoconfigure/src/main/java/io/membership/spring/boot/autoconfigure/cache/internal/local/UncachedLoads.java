package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;

/**
 * Loads values without the cache, while an outdated load blocks their entry. Concurrent
 * readers share one call of the loader, unless an eviction came between them.
 * Thread-safe.
 */
final class UncachedLoads {

	private final Map<List<Object>, FutureTask<?>> running = new ConcurrentHashMap<>();

	/**
	 * Loads a value.
	 * @param cache the cache itself, because those of two tenants can have the same name
	 * @param evictionVersion the version of the entry's latest eviction
	 */
	@SuppressWarnings("unchecked") // a cache cannot check its value types
	<T> @Nullable T load(Cache cache, Object key, long evictionVersion, Callable<T> loader) {
		List<Object> id = List.of(cache, key, evictionVersion);
		FutureTask<?> load = this.running.computeIfAbsent(id, (missing) -> new FutureTask<>(loader));
		try {
			load.run();
			return (T) load.get();
		}
		catch (ExecutionException ex) {
			throw new Cache.ValueRetrievalException(key, loader, ex.getCause());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new Cache.ValueRetrievalException(key, loader, ex);
		}
		finally {
			this.running.remove(id, load);
		}
	}

}
