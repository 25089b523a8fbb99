package io.membership.spring.boot.autoconfigure.cache;

import java.util.Collection;
import java.util.List;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.MembershipProperties;
import io.membership.spring.boot.autoconfigure.internal.ContextTimer;
import io.membership.spring.boot.autoconfigure.internal.Tally;
import io.membership.spring.boot.autoconfigure.internal.property.MembershipBinder;
import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.OnPropertyListCondition;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.cache.metrics.CacheMeterBinderProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for cluster-wide cache eviction. If
 * a parent context already has this configuration, a child context only contributes its
 * cache managers.
 */
@AutoConfiguration(after = MembershipAutoConfiguration.class,
		beforeName = "org.springframework.boot.cache.autoconfigure.metrics.CacheMetricsAutoConfiguration")
@Conditional(MembershipCacheAutoConfiguration.OnCaches.class)
@ConditionalOnBean(Membership.class)
@EnableConfigurationProperties({ MembershipCacheProperties.class, MembershipProperties.class })
@Import({ ContextTimer.class, MeshTracing.class, Tally.Counting.class })
@ImportRuntimeHints(CacheKeysRuntimeHints.class)
public final class MembershipCacheAutoConfiguration {

	private static final String EVICT = MembershipCacheProperties.PREFIX + ".evict";

	@Bean("membership.cacheManagerPostProcessor")
	static CacheManagerPostProcessor membershipCacheManagerPostProcessor(Environment environment, BeanFactory beans) {
		return new CacheManagerPostProcessor(names(environment), beans);
	}

	@Bean("membership.cacheInterceptorPostProcessor")
	static DeclaringInterceptor.PostProcessor membershipCacheInterceptorPostProcessor(Environment environment,
			BeanFactory beans) {
		return new DeclaringInterceptor.PostProcessor(names(environment), beans);
	}

	private static List<String> names(Environment environment) {
		return MembershipBinder.bind(Binder.get(environment), EVICT, Bindable.listOf(String.class)).orElse(List.of());
	}

	@Bean("membership.evictionMail")
	@ConditionalOnMissingBean
	EvictionMail membershipEvictionMail(ContextTimer threads, ObjectProvider<Membership> membership, BeanFactory beans,
			MeshTracing tracing, MembershipProperties properties) {
		return new EvictionMail(membership, threads.named("membership-cache-mail"), beans, tracing,
				properties.getLifecycle().getPhase());
	}

	@Bean("membership.evictions")
	@ConditionalOnMissingBean
	Evictions membershipEvictions(EvictionMail mail, ContextTimer threads, MeshTracing tracing) {
		return new Evictions(mail, new Evictor(threads.named("membership-cache-watch"), tracing));
	}

	@Bean("membership.listedCaches")
	@ConditionalOnMissingBean
	ListedCaches membershipListedCaches(AbstractApplicationContext context, Evictions evictions) {
		return new ListedCaches(context, evictions);
	}

	@Bean("membership.remoteEvictions")
	@ConditionalOnBean(value = ListedCaches.class, search = SearchStrategy.CURRENT)
	@Lazy(false)
	RemoteEvictions membershipRemoteEvictions(Membership membership, ListedCaches listed, Evictions evictions,
			BeanFactory beans, MeshTracing tracing) {
		return new RemoteEvictions(membership, listed, evictions, beans, tracing);
	}

	/** Configuration that preserves Spring Boot's cache metrics for decorated caches. */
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

	/**
	 * Matches if {@code membership.cache.evict} is set. A list property has several
	 * notations, so {@code @ConditionalOnProperty} is not sufficient.
	 */
	static final class OnCaches extends OnPropertyListCondition {

		OnCaches() {
			super(EVICT, () -> ConditionMessage.forCondition("Membership Cache Eviction"));
		}

	}

}
