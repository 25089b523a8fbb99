package io.membership.spring.boot.autoconfigure.discovery.internal.cache;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cache.Cache;
import org.springframework.cloud.loadbalancer.cache.DefaultLoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheProperties;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link LoadBalancerCacheEvictor}.
 */
class LoadBalancerCacheEvictorTests {

	private final DefaultListableBeanFactory beanFactory = new DefaultListableBeanFactory();

	private final Map<Duration, Runnable> scheduledTasks = new LinkedHashMap<>();

	private final LoadBalancerCacheEvictor evictor = new LoadBalancerCacheEvictor(this.beanFactory,
			(delay) -> (task) -> this.scheduledTasks.put(delay, task));

	@Test
	void evictsChangedServicesFromEveryCacheOfEveryManager() {
		LoadBalancerCacheManager first = register("first", "one", "two");
		LoadBalancerCacheManager second = register("second", "three");
		List<Cache> caches = List.of(cache(first, "one"), cache(first, "two"), cache(second, "three"));
		caches.forEach((cache) -> List.of("orders", "billing", "mail").forEach((key) -> cache.put(key, List.of())));
		this.evictor.servicesChanged(Set.of("orders", "mail"), 1);
		assertThat(caches).allSatisfy((cache) -> {
			assertThat(cache.get("orders")).isNull();
			assertThat(cache.get("mail")).isNull();
			assertThat(cache.get("billing")).isNotNull();
		});
	}

	@Test
	void repeatsTheEvictionToRemoveStaleListsThatWereCachedLate() {
		Cache cache = cache(register("manager", "cache"), "cache");
		this.evictor.servicesChanged(Set.of("orders"), 1);
		assertThat(this.scheduledTasks.keySet()).containsExactly(Duration.ofMillis(100), Duration.ofSeconds(1));
		this.scheduledTasks.values().forEach((task) -> {
			cache.put("orders", List.of());
			task.run();
			assertThat(cache.get("orders")).isNull();
		});
	}

	@Test
	void evictsAgainWhenAnEjectionEnds() {
		Cache cache = cache(register("manager", "cache"), "cache");
		cache.put("orders", List.of());
		this.evictor.evict("orders", Duration.ofSeconds(8));
		assertThat(cache.get("orders")).isNull();
		cache.put("orders", List.of());
		this.scheduledTasks.get(Duration.ofSeconds(8)).run();
		assertThat(cache.get("orders")).isNull();
	}

	@Test
	void doesNothingWithoutCaches() {
		this.evictor.servicesChanged(Set.of("orders"), 1);
		assertThat(this.scheduledTasks).isEmpty();
	}

	/**
	 * Registers a manager that is not an autowire candidate, as the load balancer does.
	 */
	private LoadBalancerCacheManager register(String name, String... caches) {
		LoadBalancerCacheManager manager = new DefaultLoadBalancerCacheManager(new LoadBalancerCacheProperties(),
				caches);
		RootBeanDefinition definition = new RootBeanDefinition(LoadBalancerCacheManager.class, () -> manager);
		definition.setAutowireCandidate(false);
		this.beanFactory.registerBeanDefinition(name, definition);
		return manager;
	}

	private static Cache cache(LoadBalancerCacheManager manager, String name) {
		Cache cache = manager.getCache(name);
		assertThat(cache).isNotNull();
		return cache;
	}

}
