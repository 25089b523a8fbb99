package io.membership.spring.boot.autoconfigure.balance;

import java.lang.reflect.Method;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Puts the policy in the place of Spring Cloud's default, in the context that the load
 * balancer has for each service. A conditional bean would not do: default configurations
 * have no order, so it could come before the application's own.
 */
final class RoundRobinReplacement implements BeanPostProcessor {

	private final ConfigurableApplicationContext context;

	RoundRobinReplacement(ConfigurableApplicationContext context) {
		this.context = context;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		if (!(bean instanceof RoundRobinLoadBalancer) || !isDefault(name)) {
			return bean;
		}
		MeshLoadBalancers balancers = this.context.getBean(MeshLoadBalancers.class);
		String service = this.context.getEnvironment().getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME);
		return balancers.isOn()
				? balancers.create(service, this.context.getBeanProvider(ServiceInstanceListSupplier.class)) : bean;
	}

	private boolean isDefault(String name) {
		Method factory = (this.context.containsBeanDefinition(name)
				&& this.context.getBeanFactory().getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)
						? definition.getResolvedFactoryMethod() : null;
		return factory != null && factory.getDeclaringClass() == LoadBalancerClientConfiguration.class;
	}

}
