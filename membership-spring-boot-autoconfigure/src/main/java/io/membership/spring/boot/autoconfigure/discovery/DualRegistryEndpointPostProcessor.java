package io.membership.spring.boot.autoconfigure.discovery;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;

/**
 * Makes status changes through Spring Cloud's {@code serviceregistry} endpoint also reach
 * the cluster. If that endpoint serves another registry, such as Eureka, this class wraps
 * the endpoint in a {@link DualRegistryEndpoint}.
 */
final class DualRegistryEndpointPostProcessor implements BeanPostProcessor {

	private final ObjectProvider<ServiceRegistry<?>> primaryRegistry;

	private final ObjectProvider<MembershipServiceRegistry> registry;

	private final ObjectProvider<MembershipRegistration> registration;

	DualRegistryEndpointPostProcessor(ObjectProvider<ServiceRegistry<?>> primaryRegistry,
			ObjectProvider<MembershipServiceRegistry> registry, ObjectProvider<MembershipRegistration> registration) {
		this.primaryRegistry = primaryRegistry;
		this.registry = registry;
		this.registration = registration;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean.getClass() != ServiceRegistryEndpoint.class
				|| this.primaryRegistry.getIfUnique() instanceof MembershipServiceRegistry) {
			return bean;
		}
		return new DualRegistryEndpoint((ServiceRegistryEndpoint) bean, this.registry.getObject(),
				this.registration.getObject());
	}

}
