package io.membership.spring.boot.autoconfigure.cache.internal.interception;

import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.cache.internal.replication.ReceivingInstance;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.NoOpCache;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.event.ContextRefreshedEvent;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which caches a {@link ClusteredCacheRegistry} finds for an eviction. */
class ClusteredCacheRegistryTests {

	private final ReceivingInstance instance = new ReceivingInstance();

	private final ClusteredCacheRegistry registry = this.instance.registry;

	@Test
	void cacheReceivesEvictionsIfItIsListedOrHandedOutOrMatchesAPatternAndExists() {
		this.instance.cache("renamed");
		List.of("tenant-north", "unlisted").forEach(this.instance::entries);
		assertThat(Stream.of("prices", "renamed", "tenant-north", "tenant-south", "unlisted")
			.filter(this.registry.newFilter())).containsExactly("prices", "renamed", "tenant-north");
		assertThat(this.registry.names()).containsExactly("offers", "prices", "renamed", "tenant-north");
	}

	@Test
	void patternNeedsNoCacheDuringTheWarmUp() {
		this.instance.beginWarmUp();
		assertThat(Stream.of("tenant-south", "unlisted").filter(this.registry.newFilter()))
			.containsExactly("tenant-south");
	}

	@Test
	void cacheIsUsedOnceItWasReadOrHasEntries() {
		this.instance.cache("prices").get(1);
		this.instance.entries("tenant-north").put(1, "old");
		this.instance.cache("offers").evict(1);
		assertThat(Stream.of("prices", "tenant-north", "offers").filter(this.registry::isUnused))
			.containsExactly("offers");
	}

	@Test
	void cacheThatCannotBeInspectedCountsAsUsed() {
		SimpleCacheManager manager = managerOf(new NoOpCache("prices") {
			@Override
			public Object getNativeCache() {
				throw new IllegalStateException("no connection");
			}
		});
		this.instance.addBean("remote", manager);
		assertThat(this.registry.isUnused("prices")).isFalse();
	}

	@Test
	void searchCreatesNoCache() {
		assertThat(this.registry.find("prices")).isEmpty();
		assertThat(this.instance.manager.getCacheNames()).isEmpty();
	}

	@Test
	void cacheThatWasHandedOutIsFoundOnce() {
		this.instance.cache("prices");
		assertThat(found("prices")).containsExactly(this.instance.manager.getCache("prices"));
	}

	@Test
	void cacheThatAManagerHasReplacedIsFoundBesideTheOneThatWasHandedOut() {
		Cache first = new ConcurrentMapCache("prices");
		Cache second = new ConcurrentMapCache("prices");
		SimpleCacheManager manager = managerOf(first);
		this.instance.addBean("replacing", manager);
		this.instance.decoratorFactory.handOut(manager, "prices", first, null);
		manager.setCaches(List.of(second));
		manager.initializeCaches();
		assertThat(found("prices")).containsExactly(first, second);
	}

	@Test
	void managerThatRenamesItsCachesIsNotAskedForTheNewNameButOtherManagersAre() {
		CacheManager renaming = new ConcurrentMapCacheManager() {
			@Override
			public @Nullable Cache getCache(String name) {
				return super.getCache("tenant-" + name);
			}
		};
		this.instance.addBean("renaming", renaming);
		Cache north = renaming.getCache("north");
		this.instance.decoratorFactory.handOut(renaming, "north", north, null);
		Cache other = this.instance.manager.getCache("tenant-north");
		assertThat(found("tenant-north")).containsExactly(other, north);
	}

	@Test
	void decoratedCacheIsFoundAsItsTargetWithTheManagerThatItsReadersName() {
		Cache target = new ConcurrentMapCache("prices");
		this.instance.addBean("proxy", managerOf(this.instance.decoratorFactory.decorate("scoped target", target)));
		assertThat(this.registry.find("prices"))
			.containsExactly(new ClusteredCacheRegistry.ManagedCaches("scoped target", List.of(target)));
	}

	@Test
	void cachesOfAllManagersBehindAScopedProxyAreFound() {
		List<Cache> tenants = List.of(new ConcurrentMapCache("prices"), new ConcurrentMapCache("prices"));
		List<SimpleCacheManager> managers = tenants.stream().map(ClusteredCacheRegistryTests::managerOf).toList();
		managers
			.forEach((each) -> this.instance.decoratorFactory.handOut(each, "prices", each.getCache("prices"), null));
		ProxyFactory scoped = new ProxyFactory(managers.get(0));
		scoped.addInterface(ScopedObject.class);
		this.instance.addBean("scoped", scoped.getProxy());
		try {
			assertThat(found("prices")).containsExactlyElementsOf(tenants);
		}
		finally {
			Reference.reachabilityFence(managers);
		}
	}

	@Test
	void onlyTheCachesThatALaterContextListsAreReportedAsAdded() {
		List<Set<String>> additions = new ArrayList<>();
		this.registry.onCachesAdded(additions::add);
		this.instance.cache("renamed");
		this.instance.addBean("child", new BroadcastingCacheManagerPostProcessor(
				new ListedCacheNames(List.of("prices", "users")), this.instance.context));
		this.registry.onApplicationEvent(new ContextRefreshedEvent(this.instance.context));
		assertThat(additions).containsExactly(Set.of("users"));
	}

	private Stream<Cache> found(String name) {
		return this.registry.find(name).stream().flatMap((managed) -> managed.caches().stream());
	}

	private static SimpleCacheManager managerOf(Cache cache) {
		SimpleCacheManager manager = new SimpleCacheManager();
		manager.setCaches(List.of(cache));
		manager.initializeCaches();
		return manager;
	}

}
