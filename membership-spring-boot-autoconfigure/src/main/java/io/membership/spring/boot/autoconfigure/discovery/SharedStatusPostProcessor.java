package io.membership.spring.boot.autoconfigure.discovery;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;

/**
 * Wraps Spring Cloud's {@code serviceregistry} endpoint in a {@link SharedStatusEndpoint}
 * if the endpoint serves another registry, so that status changes also reach the cluster.
 */
final class SharedStatusPostProcessor implements BeanPostProcessor {

	private final ObjectProvider<ServiceRegistry<?>> preferred;

	private final ObjectProvider<MembershipServiceRegistry> registry;

	private final ObjectProvider<MembershipRegistration> registration;

	SharedStatusPostProcessor(ObjectProvider<ServiceRegistry<?>> preferred,
			ObjectProvider<MembershipServiceRegistry> registry, ObjectProvider<MembershipRegistration> registration) {
		this.preferred = preferred;
		this.registry = registry;
		this.registration = registration;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean.getClass() != ServiceRegistryEndpoint.class
				|| this.preferred.getIfUnique() instanceof MembershipServiceRegistry) {
			return bean;
		}
		return new SharedStatusEndpoint((ServiceRegistryEndpoint) bean, this.registry.getObject(),
				this.registration.getObject());
	}

}
