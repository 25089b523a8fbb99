package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

import io.membership.spring.boot.autoconfigure.cache.internal.local.NonBlockingCacheEvictor.EvictionTarget;
import io.membership.spring.boot.autoconfigure.cache.internal.local.NonBlockingCacheEvictor.Step;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a decorated cache whose removals are deferred. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DeferredRemovalTests {

	private static final String MANAGER = "manager";

	private final CacheEvictionCoordinator coordinator = createCoordinator();

	private final EvictionBroadcastingCache cache = EvictionBroadcastingCache.of(MANAGER,
			new ConcurrentMapCache("prices"), this.coordinator);

	private final CompletableFuture<Boolean> removalEnds = new CompletableFuture<>();

	@AfterEach
	void close() {
		this.removalEnds.complete(true);
		this.coordinator.destroy();
	}

	@Test
	void entryIsAMissUntilItIsRemoved() {
		this.cache.put(1, "old");
		this.coordinator.evictor().evictInOrder(List.of(step(() -> {
		}, this.removalEnds::join)), (name) -> true);
		assertThat(this.cache.get(1)).isNull();
		assertThat(this.cache.get(1, () -> "new")).isEqualTo("new");
		assertThat(this.cache.putIfAbsent(1, "new")).isNull();
	}

	@Test
	void readersOfOneCacheShareALoadButThoseOfAnotherTenantDoNot() {
		Cache otherTenant = decorate(new ConcurrentMapCache("prices"));
		this.coordinator.evictor().evictInOrder(List.of(step(() -> {
		}, this.removalEnds::join)), (name) -> true);
		FutureTask<String> sharing = new FutureTask<>(() -> this.cache.get(1, () -> "loaded again"));
		assertThat(this.cache.get(1, () -> {
			Thread reader = new Thread(sharing);
			reader.start();
			await().pollDelay(Duration.ZERO).until(() -> sharing.isDone() || reader.getState() == Thread.State.WAITING);
			assertThat(otherTenant.get(1, () -> "south")).isEqualTo("south");
			return "north";
		})).isEqualTo("north");
		assertThat(sharing).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("north");
	}

	@Test
	void removalIsDeferredWhileTheCacheRunsALoader() {
		CompletableFuture<Thread> preparing = new CompletableFuture<>();
		CompletableFuture<Thread> removing = new CompletableFuture<>();
		this.cache.get(2, () -> {
			this.coordinator.evictInOrder(List.of(step(() -> preparing.complete(Thread.currentThread()),
					() -> removing.complete(Thread.currentThread()))));
			return "loaded";
		});
		assertThat(removing.join()).isNotSameAs(preparing.join());
	}

	private Cache decorate(Cache undecorated) {
		return EvictionBroadcastingCache.of(MANAGER, undecorated, this.coordinator);
	}

	private static Step step(Runnable preparation, Runnable removal) {
		return new Step(preparation, new EvictionTarget(MANAGER, "prices", 1), true, null, (entries) -> removal.run());
	}

	private static CacheEvictionCoordinator createCoordinator() {
		StaticListableBeanFactory beans = new StaticListableBeanFactory();
		CacheMeters meters = new CacheMeters(beans);
		return new CacheEvictionCoordinator((cache, key) -> {
		}, new NonBlockingCacheEvictor((delay) -> (task) -> {
		}, new ClusterEventTracing(beans), meters), new RecentEvictions(() -> 0), meters,
				new GenericApplicationContext());
	}

}
