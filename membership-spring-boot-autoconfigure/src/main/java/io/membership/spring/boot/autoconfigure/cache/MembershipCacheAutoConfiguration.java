package io.membership.spring.boot.autoconfigure.cache;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

import io.membership.Membership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.MembershipBinder;
import io.membership.spring.boot.autoconfigure.MembershipProperties;
import io.membership.spring.boot.autoconfigure.OwnThreads;
import io.membership.spring.boot.autoconfigure.PublishedEventThread;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.OnPropertyListCondition;
import org.springframework.boot.cache.metrics.CacheMeterBinderProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for caches that instances evict
 * together.
 */
@AutoConfiguration(after = MembershipAutoConfiguration.class,
		beforeName = "org.springframework.boot.cache.autoconfigure.metrics.CacheMetricsAutoConfiguration")
@Conditional(MembershipCacheAutoConfiguration.OnCaches.class)
@ConditionalOnBean(Membership.class)
@EnableConfigurationProperties({ MembershipCacheProperties.class, MembershipProperties.class })
@ImportRuntimeHints(CacheKeysRuntimeHints.class)
public final class MembershipCacheAutoConfiguration {

	private static final String EVICT = MembershipCacheProperties.PREFIX + ".evict";

	@Bean("membership.cacheManagerPostProcessor")
	static CacheManagerPostProcessor membershipCacheManagerPostProcessor(Environment environment,
			ObjectProvider<Evictions> evictions) {
		List<String> names = MembershipBinder.bind(Binder.get(environment), EVICT, Bindable.listOf(String.class))
			.orElse(List.of());
		return new CacheManagerPostProcessor(names, evictions::getObject);
	}

	@Bean("membership.evictionMail")
	EvictionMail membershipEvictionMail(ObjectProvider<Membership> membership,
			ObjectProvider<EvictionObserver> observers, MembershipProperties properties) {
		return new EvictionMail(membership, (pause) -> OwnThreads.after(pause, "membership-cache-mail"), observers,
				properties.getLifecycle().getPhase());
	}

	@Bean("membership.evictions")
	Evictions membershipEvictions(EvictionMail mail) {
		return new Evictions(mail);
	}

	@Bean("membership.remoteEvictions")
	@Lazy(false)
	PublishedEventThread membershipRemoteEvictions(Membership membership, ObjectProvider<Platform> platform,
			ApplicationContext context, Evictions evictions, ObjectProvider<EvictionObserver> observers,
			MembershipCacheProperties properties) {
		return new PublishedEventThread("membership-cache", platform.getIfAvailable(() -> Platform.REAL), membership,
				new RemoteEvictions(properties.getEvict(), () -> managers(context), evictions, observers));
	}

	/** Also those that are injected only where somebody asks for them by name. */
	private static Stream<CacheManager> managers(ApplicationContext context) {
		return BeanFactoryUtils.beansOfTypeIncludingAncestors(context, CacheManager.class, false, true)
			.values()
			.stream();
	}

	/** Where there is somebody to count for. */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(MeterRegistry.class)
	static class Metrics {

		@Bean("membership.evictionMetrics")
		EvictionMetrics membershipEvictionMetrics() {
			return new EvictionMetrics();
		}

	}

	/** Where caches have meters of their own. */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass({ MeterRegistry.class, CacheMeterBinderProvider.class })
	static class CacheMetrics {

		@Bean("membership.cacheMeterBinderProvider")
		AnnouncingCacheMeterBinderProvider membershipCacheMeterBinderProvider(
				ObjectProvider<CacheMeterBinderProvider<?>> providers) {
			return new AnnouncingCacheMeterBinderProvider(
					() -> (Collection<CacheMeterBinderProvider<?>>) providers.orderedStream().toList());
		}

	}

	/** A list may be written in several ways, which only the binder knows. */
	static final class OnCaches extends OnPropertyListCondition {

		OnCaches() {
			super(EVICT, () -> ConditionMessage.forCondition("Membership Cache Eviction"));
		}

	}

}
