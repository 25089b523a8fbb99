package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for {@link BackingCaches}. */
class BackingCachesTests {

	private final BackingCaches caches = new BackingCaches();

	private final ChoosingManager manager = new ChoosingManager();

	private final Cache north = new ConcurrentMapCache("prices");

	private final Cache south = new ConcurrentMapCache("prices");

	@Test
	void eachCacheThatAManagerKeepsIsRemembered() {
		assertThat(this.caches.contains(this.manager, this.north)).isFalse();
		handOut(this.manager, this.north);
		assertThat(this.caches.contains(this.manager, this.south)).isFalse();
		handOut(this.manager, this.south);
		assertThat(this.caches.of(this.manager)).containsExactlyInAnyOrder(this.north, this.south);
		assertThat(List.of(this.north, this.south)).allMatch((cache) -> this.caches.contains(this.manager, cache));
		assertThat(this.caches.isRenamed()).isFalse();
	}

	@Test
	void cacheBelongsOnlyToTheManagerThatReturnedIt() {
		ChoosingManager other = new ChoosingManager();
		handOut(this.manager, this.north);
		assertThat(this.caches.contains(other, this.north)).isFalse();
		assertThat(this.caches.of(other)).isEmpty();
	}

	@Test
	void cacheThatTwoManagersShareIsRememberedForEach() {
		ChoosingManager other = new ChoosingManager();
		handOut(this.manager, this.north);
		handOut(other, this.north);
		handOut(other, this.south);
		assertThat(List.of(this.manager, other))
			.allMatch((each) -> this.caches.contains(each, this.north) && this.caches.of(each).contains(this.north));
	}

	@Test
	void cacheThatTwoThreadsAddIsReturnedOnce() {
		handOut(this.manager, this.north);
		handOut(this.manager, this.north);
		assertThat(this.caches.of(this.manager)).containsExactly(this.north);
	}

	@Test
	void onlyTheLatestRenamedWrapperOfAManagerIsKept() {
		this.manager.current = new ConcurrentMapCache("prices");
		this.caches.add(this.manager, "requested", this.north);
		this.caches.add(this.manager, "requested", this.south);
		assertThat(this.caches.of(this.manager)).containsExactly(this.south);
		assertThat(this.caches.isRenamed()).isTrue();
	}

	@Test
	void managerThatReturnsNewObjectsIsAskedOnlyOnce() {
		this.manager.current = new ConcurrentMapCache("prices");
		this.caches.add(this.manager, "prices", this.north);
		this.caches.add(this.manager, "prices", this.south);
		assertThat(this.manager.lookups).isOne();
	}

	@Test
	void eachCacheBehindSpringsDecoratorIsRemembered() {
		this.manager.decorator = TransactionAwareCacheDecorator::new;
		List.of(this.north, this.south).forEach((cache) -> handOut(this.manager, cache));
		assertThat(this.caches.of(this.manager)).containsExactlyInAnyOrder(this.north, this.south);
		assertThat(this.caches.contains(this.manager, new TransactionAwareCacheDecorator(this.north))).isTrue();
	}

	@Test
	void oneDecoratorOfTheApplicationIsRememberedForEachNativeCache() {
		this.manager.decorator = (cache) -> new TransactionAwareCacheDecorator(cache) {
		};
		List.of(this.north, this.south).forEach((cache) -> cache.put(1, "old"));
		List.of(this.north, this.south).forEach((cache) -> handOut(this.manager, cache));
		assertThat(this.caches.contains(this.manager, this.manager.decorator.apply(this.north))).isTrue();
		assertThat(this.caches.of(this.manager)).hasSize(2)
			.doesNotContain(this.north, this.south)
			.allMatch(Cache::invalidate);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void cacheIsForgottenWhenItsManagerRemovesIt(boolean isTransactionAware) {
		this.manager.decorator = isTransactionAware ? TransactionAwareCacheDecorator::new : UnaryOperator.identity();
		handOut(this.manager, new ConcurrentMapCache("prices"));
		this.manager.current = null;
		await().pollDelay(Duration.ZERO).until(() -> {
			System.gc();
			return this.caches.of(this.manager).isEmpty();
		});
	}

	private void handOut(ChoosingManager from, Cache cache) {
		from.current = cache;
		this.caches.add(from, "prices", from.decorator.apply(cache));
	}

	/** Chooses a cache by the caller's context, as a manager for tenants does. */
	private static final class ChoosingManager extends NoOpCacheManager {

		private @Nullable Cache current;

		private UnaryOperator<Cache> decorator = UnaryOperator.identity();

		private int lookups;

		@Override
		public @Nullable Cache getCache(String name) {
			this.lookups++;
			return (this.current != null) ? this.decorator.apply(this.current) : null;
		}

	}

}
