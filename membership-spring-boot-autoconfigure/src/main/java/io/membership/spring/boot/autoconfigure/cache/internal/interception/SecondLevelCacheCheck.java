package io.membership.spring.boot.autoconfigure.cache.internal.interception;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;

/**
 * Warns once if Hibernate's second-level cache is active, because its evictions bypass
 * Spring's caches. It uses reflection, so that no module depends on Hibernate, and
 * therefore checks no native image.
 */
public final class SecondLevelCacheCheck implements ApplicationListener<ContextRefreshedEvent> {

	private static final Logger logger = LoggerFactory.getLogger(SecondLevelCacheCheck.class);

	private final AtomicBoolean hasWarned = new AtomicBoolean();

	@Override
	public void onApplicationEvent(ContextRefreshedEvent event) {
		try {
			Set<String> regions = NativeDetector.inNativeImage() ? Set.of() : regionsIn(event.getApplicationContext());
			if (!regions.isEmpty() && this.hasWarned.compareAndSet(false, true)) {
				logger
					.warn("Hibernate's second-level cache is active, and 'membership.cache.evict' does not evict its entries on "
							+ "other instances: regions={}. Use a clustered provider for that cache, or turn it off with "
							+ "spring.jpa.properties.hibernate.cache.use_second_level_cache=false.",
							regions.stream().limit(5).toList());
			}
		}
		catch (ReflectiveOperationException | RuntimeException | LinkageError ex) {
			logger.debug("Hibernate's second-level cache is not checked: {}", ex.toString());
		}
	}

	private static Set<String> regionsIn(ApplicationContext context) throws ReflectiveOperationException {
		ClassLoader loader = context.getClassLoader();
		Class<?> factoryType = ClassUtils.forName("jakarta.persistence.EntityManagerFactory", loader);
		Class<?> cacheType = ClassUtils.forName("org.hibernate.cache.spi.CacheImplementor", loader);
		ConfigurableListableBeanFactory beans = ((ConfigurableApplicationContext) context).getBeanFactory();
		Set<String> regions = new TreeSet<>();
		for (String name : beans.getBeanNamesForType(factoryType, false, false)) {
			Object cache = beans.containsSingleton(name) ? factoryType.getMethod("getCache").invoke(beans.getBean(name))
					: null;
			if (cacheType.isInstance(cache)
					&& cacheType.getMethod("getCacheRegionNames").invoke(cache) instanceof Set<?> names) {
				names.forEach((region) -> regions.add(String.valueOf(region)));
			}
		}
		return regions;
	}

}
