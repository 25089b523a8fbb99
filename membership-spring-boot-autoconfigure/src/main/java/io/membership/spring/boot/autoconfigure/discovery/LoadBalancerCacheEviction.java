package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * Evicts changed services from the caches of Spring Cloud LoadBalancer. Otherwise the
 * load balancer would keep calling removed instances until its cache entries expire.
 * <p>
 * A load balancer may read the instances just before a change and cache them just after
 * the eviction, so each eviction is repeated after a short delay. Disabling the caches
 * would be simpler, but other discovery clients may need them.
 * <p>
 * This class would be unnecessary if the load balancer listened to {@code
 * HeartbeatEvent}.
 */
final class LoadBalancerCacheEviction implements ServiceChangeListener {

	/**
	 * Delays after which an eviction is repeated. The longer delay covers threads that
	 * stall between reading and caching.
	 */
	static final List<Duration> REPEATS = List.of(Duration.ofMillis(100), Duration.ofSeconds(1));

	private final ListableBeanFactory beanFactory;

	private final Function<Duration, Executor> later;

	/**
	 * Creates an evictor.
	 * @param beanFactory contains the cache managers
	 * @param later returns an executor that runs tasks after the given delay
	 */
	LoadBalancerCacheEviction(ListableBeanFactory beanFactory, Function<Duration, Executor> later) {
		this.beanFactory = beanFactory;
		this.later = later;
	}

	@Override
	public void servicesChanged(Set<String> services, long version) {
		evict(services, REPEATS);
	}

	/**
	 * Evicts a service after one of its instances was ejected or restored.
	 * @param service the service ID
	 * @param pause the duration of the ejection, after which the service is evicted again
	 */
	void evict(String service, Duration pause) {
		evict(Set.of(service), Stream.concat(REPEATS.stream(), Stream.of(pause, pause.plus(REPEATS.get(0)))).toList());
	}

	private void evict(Set<String> services, List<Duration> repeats) {
		// The load balancer's cache managers are not autowire candidates, so they cannot
		// be injected
		List<LoadBalancerCacheManager> managers = List
			.copyOf(this.beanFactory.getBeansOfType(LoadBalancerCacheManager.class).values());
		if (managers.isEmpty()) {
			return;
		}
		ServiceSpellings spellings = new ServiceSpellings(this.beanFactory);
		evict(managers, spellings.of(services));
		repeats.forEach((delay) -> this.later.apply(delay).execute(() -> evict(managers, spellings.of(services))));
	}

	private static void evict(List<LoadBalancerCacheManager> managers, Set<String> services) {
		for (CacheManager manager : managers) {
			for (String name : manager.getCacheNames()) {
				Cache cache = manager.getCache(name);
				if (cache != null) {
					services.forEach(cache::evictIfPresent);
				}
			}
		}
	}

}
