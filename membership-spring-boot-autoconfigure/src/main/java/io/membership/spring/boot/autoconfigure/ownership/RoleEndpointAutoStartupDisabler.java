package io.membership.spring.boot.autoconfigure.ownership;

import java.util.Collection;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.integration.config.ConsumerEndpointFactoryBean;
import org.springframework.integration.config.SourcePollingChannelAdapterFactoryBean;
import org.springframework.integration.endpoint.AbstractEndpoint;

/**
 * Disables auto-startup for Spring Integration endpoints whose role is listed in {@code
 * membership.ownership.roles}. The cluster chooses one instance as the owner of each
 * listed role. An endpoint starts only when this instance becomes the owner of the
 * endpoint's role.
 */
final class RoleEndpointAutoStartupDisabler implements BeanPostProcessor {

	private final Supplier<Collection<String>> roles;

	RoleEndpointAutoStartupDisabler(Supplier<Collection<String>> roles) {
		this.roles = roles;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		AbstractEndpoint endpoint = endpoint(bean);
		if (endpoint != null && endpoint.getRole() != null && this.roles.get().contains(endpoint.getRole())) {
			endpoint.setAutoStartup(false);
		}
		return bean;
	}

	private static @Nullable AbstractEndpoint endpoint(Object bean) {
		if (bean instanceof ConsumerEndpointFactoryBean factory) {
			return factory.getObject();
		}
		if (bean instanceof SourcePollingChannelAdapterFactoryBean factory) {
			return factory.getObject();
		}
		return (bean instanceof AbstractEndpoint endpoint) ? endpoint : null;
	}

}
