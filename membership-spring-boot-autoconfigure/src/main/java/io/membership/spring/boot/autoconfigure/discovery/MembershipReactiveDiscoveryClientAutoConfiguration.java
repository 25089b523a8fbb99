package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceIndex;
import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceLookup;
import reactor.core.publisher.Flux;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ConditionalOnDiscoveryHealthIndicatorEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicatorProperties;
import org.springframework.cloud.client.discovery.health.reactive.ReactiveDiscoveryClientHealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for
 * {@link MembershipReactiveDiscoveryClient}.
 */
@AutoConfiguration(after = MembershipDiscoveryAutoConfiguration.class, beforeName = {
		"org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
		"org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClientAutoConfiguration",
		"org.springframework.cloud.netflix.eureka.reactive.EurekaReactiveDiscoveryClientConfiguration",
		"org.springframework.cloud.consul.discovery.reactive.ConsulReactiveDiscoveryClientConfiguration" })
@ConditionalOnClass({ Flux.class, ReactiveDiscoveryClient.class })
@ConditionalOnBean(ServiceIndex.class)
@ConditionalOnReactiveDiscoveryEnabled
public final class MembershipReactiveDiscoveryClientAutoConfiguration {

	@Bean("membership.reactiveDiscoveryClient")
	@ConditionalOnMissingBean
	MembershipReactiveDiscoveryClient membershipReactiveDiscoveryClient(ServiceLookup lookup,
			MembershipDiscoveryProperties properties) {
		return new MembershipReactiveDiscoveryClient(lookup, properties.getOrder());
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(name = "org.springframework.boot.health.contributor.ReactiveHealthIndicator")
	@ConditionalOnDiscoveryHealthIndicatorEnabled
	@EnableConfigurationProperties(DiscoveryClientHealthIndicatorProperties.class)
	static class HealthConfiguration {

		/**
		 * Two indicators for one client would fail startup. The indicators of other
		 * registries are defined later, so only the application's own replaces this one.
		 */
		@Bean("membership.reactiveDiscoveryClientHealthIndicator")
		@ConditionalOnMissingBean
		ReactiveDiscoveryClientHealthIndicator membershipReactiveDiscoveryClientHealthIndicator(
				MembershipReactiveDiscoveryClient client, DiscoveryClientHealthIndicatorProperties properties) {
			return new ReactiveDiscoveryClientHealthIndicator(client, properties);
		}

	}

}
