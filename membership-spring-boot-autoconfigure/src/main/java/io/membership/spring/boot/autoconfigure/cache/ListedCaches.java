package io.membership.spring.boot.autoconfigure.cache;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;

import io.membership.spring.boot.autoconfigure.internal.ContextTree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.BeansException;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * The caches that instances evict together, and their managers in all contexts of the
 * application. Names those with which it cannot work, once. Thread-safe.
 */
final class ListedCaches implements ApplicationListener<ContextRefreshedEvent> {

	private static final Logger logger = LoggerFactory.getLogger(ListedCaches.class);

	private final AbstractApplicationContext context;

	private final Evictions evictions;

	private final Set<String> names = new CopyOnWriteArraySet<>();

	/** Managers that annotations use, and that may be no beans. */
	private final Queue<CacheManager> unchecked = new ConcurrentLinkedQueue<>();

	private final Set<String> checked = ConcurrentHashMap.newKeySet();

	private volatile boolean isStarted;

	ListedCaches(AbstractApplicationContext context, Evictions evictions) {
		this.context = context;
		this.evictions = evictions;
		addNames();
	}

	private void addNames() {
		beans(CacheManagerPostProcessor.class, false).forEach((processor) -> this.names.addAll(processor.names()));
	}

	boolean contains(String name) {
		return this.names.contains(name);
	}

	List<CacheManager> managers() {
		return beans(CacheManager.class, true);
	}

	/** Also those that are injected only where somebody asks for them by name. */
	private <T> List<T> beans(Class<T> type, boolean ofFactories) {
		List<T> beans = new ArrayList<>();
		for (AbstractApplicationContext one : ContextTree.of(this.context).contexts()) {
			for (String name : one.isActive() ? one.getBeanNamesForType(type, false, ofFactories) : new String[0]) {
				try {
					beans.add(one.getBean(name, type));
				}
				catch (BeansException | IllegalStateException ex) {
					logger.debug("A bean that cannot be created has no cache to evict: {}", name, ex);
				}
			}
		}
		return beans;
	}

	/** Returns a listed cache that an annotation uses, wherever it comes from. */
	AnnouncingCache announcing(CacheResolver resolver, Cache cache) {
		if (!(cache instanceof AnnouncingCache) && this.isStarted) {
			guarded(() -> checkReached(cache));
		}
		return AnnouncingCache.of(resolver, cache, this.evictions);
	}

	void checkLater(CacheManager used) {
		this.unchecked.add(used);
	}

	@Override
	public void onApplicationEvent(ContextRefreshedEvent event) {
		if (this.isStarted || event.getApplicationContext() == this.context) {
			this.isStarted = true;
			addNames();
			guarded(this::check);
		}
	}

	private static void guarded(Runnable check) {
		try {
			check.run();
		}
		catch (RuntimeException ex) {
			logger.debug("A cache manager does not say which caches it has", ex);
		}
	}

	private void check() {
		for (CacheManager used = this.unchecked.poll(); used != null; used = this.unchecked.poll()) {
			this.names.stream().map(used::getCache).filter(Objects::nonNull).forEach(this::checkReached);
		}
		List<CacheManager> managers = managers();
		this.names.forEach((name) -> checkExists(name, managers));
		managers.forEach(this::checkAnnounces);
	}

	private void checkExists(String name, List<CacheManager> managers) {
		if (!this.checked.add("exists " + name)) {
			return;
		}
		List<String> existing = managers.stream()
			.flatMap((manager) -> manager.getCacheNames().stream())
			.sorted()
			.toList();
		// Most managers create a cache when it is asked for; those without any surely do
		if (!existing.contains(name) && managers.stream().noneMatch((manager) -> manager.getCacheNames().isEmpty())
				&& managers.stream().allMatch((manager) -> manager.getCache(name) == null)) {
			logger.warn("No CacheManager bean has the cache '{}' of 'membership.cache.evict'; they have {}."
					+ " Unless a child context brings it, instances keep old values. Correct the name, or add"
					+ " @EnableCaching and make its manager a bean.", name, existing);
		}
	}

	private void checkAnnounces(CacheManager manager) {
		String type = ClassUtils.getUserClass(manager).getName();
		if (!CacheManagerPostProcessor.announces(manager)
				&& (manager.getCacheNames().isEmpty() || !Collections.disjoint(manager.getCacheNames(), this.names))
				&& this.checked.add("announces " + type)) {
			logger.warn("Other instances may not hear what a {} evicts. For 'membership.cache.evict', define it in a"
					+ " context with auto-configuration, and let no BeanPostProcessor depend on it.", type);
		}
	}

	/** A cache that decorates one of a bean is reached through that. */
	private void checkReached(Cache cache) {
		String name = cache.getName();
		if (this.checked.add("reached " + name) && managers().stream().noneMatch((manager) -> has(manager, cache))) {
			this.checked.add("exists " + name);
			logger.warn("The cache '{}' of 'membership.cache.evict' keeps what other instances evict, because its"
					+ " CacheManager is no bean. Add @Bean to the method that creates it.", name);
		}
	}

	private static boolean has(CacheManager manager, Cache cache) {
		Cache own = manager.getCacheNames().contains(cache.getName()) ? manager.getCache(cache.getName()) : null;
		return own != null && own.getNativeCache() == cache.getNativeCache();
	}

}
