package io.membership.spring.boot.test.cache;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Caffeine;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;

/** Caches the versions of database rows, with one cache for each way to load a value. */
class CachedService {

	static final List<String> LOADED_CACHES = List.of("plain", "sync", "future", "syncFuture", "manual");

	static final String SOURCE = "prices";

	/**
	 * The cache that is computed from {@link #SOURCE}, and precedes it in the alphabet.
	 */
	static final String DERIVED = "offers";

	static final List<String> BUSY_CACHES = IntStream.range(0, 18).mapToObj((i) -> "busy-" + i).toList();

	static final List<String> CACHES = Stream.of(LOADED_CACHES, List.of(SOURCE, DERIVED), BUSY_CACHES)
		.flatMap(List::stream)
		.toList();

	@Cacheable(cacheNames = "plain", key = "#key")
	Integer plain(Object key, Supplier<CompletableFuture<Integer>> loader) {
		return loader.get().join();
	}

	@Cacheable(cacheNames = "sync", key = "#key", sync = true)
	Integer sync(Object key, Supplier<CompletableFuture<Integer>> loader) {
		return loader.get().join();
	}

	@Cacheable(cacheNames = "future", key = "#key")
	CompletableFuture<Integer> future(Object key, Supplier<CompletableFuture<Integer>> loader) {
		return loader.get();
	}

	@Cacheable(cacheNames = "syncFuture", key = "#key", sync = true)
	CompletableFuture<Integer> syncFuture(Object key, Supplier<CompletableFuture<Integer>> loader) {
		return loader.get();
	}

	@CachePut(cacheNames = "plain", key = "#key")
	Integer replace(int key, Runnable write) {
		write.run();
		return 2;
	}

	/**
	 * An eviction that has reached a cache.
	 *
	 * @param key the key, or {@code null} for a clear
	 */
	record Removal(String cache, @Nullable Object key) {
	}

	@EnableCaching
	static class Caching {

	}

	/** Reports each removal from a synchronous cache. */
	static class ObservedCacheManager extends CaffeineCacheManager {

		private final Consumer<Removal> observer;

		ObservedCacheManager(Consumer<Removal> observer) {
			this.observer = observer;
			setCacheNames(CACHES);
			registerCustomCache("future", Caffeine.newBuilder().buildAsync());
			registerCustomCache("syncFuture", Caffeine.newBuilder().buildAsync());
		}

		@Override
		protected Cache createCaffeineCache(String name) {
			return new CaffeineCache(name, Caffeine.newBuilder().build()) {

				@Override
				public void evict(Object key) {
					super.evict(key);
					ObservedCacheManager.this.observer.accept(new Removal(name, key));
				}

				@Override
				public boolean invalidate() {
					boolean hadEntries = super.invalidate();
					ObservedCacheManager.this.observer.accept(new Removal(name, null));
					return hadEntries;
				}

			};
		}

	}

}
