package io.membership.spring.boot.autoconfigure.discovery.internal.ejection;

import java.util.Objects;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/**
 * Adds filtering discovery clients to the child context that Spring Cloud LoadBalancer
 * creates for each service. The discovery clients of the application context still return
 * all instances.
 */
@Configuration(proxyBeanMethods = false)
public class ReachableInstancesConfiguration {

	@Bean("membership.callableDiscoveryClient")
	@Primary
	@ConditionalOnBean(DiscoveryClient.class)
	DiscoveryClient membershipCallableDiscoveryClient(ApplicationContext context, ReachableInstanceFilter filter) {
		return new ReachableInstancesDiscoveryClient(getParentBean(context, DiscoveryClient.class), filter);
	}

	@Bean("membership.callableReactiveDiscoveryClient")
	@Primary
	@ConditionalOnBean(ReactiveDiscoveryClient.class)
	ReactiveDiscoveryClient membershipCallableReactiveDiscoveryClient(ApplicationContext context,
			ReachableInstanceFilter filter) {
		return new ReachableInstancesReactiveDiscoveryClient(getParentBean(context, ReactiveDiscoveryClient.class),
				filter);
	}

	private static <T> T getParentBean(ApplicationContext context, Class<T> type) {
		return Objects.requireNonNull(context.getParent()).getBean(type);
	}

}
