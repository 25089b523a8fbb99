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
 * Replaces Spring Cloud's default round-robin load balancer with a
 * {@link MembershipLoadBalancer} in each service's load balancer context. A
 * {@code @ConditionalOnMissingBean} bean would not work. Spring Cloud applies default
 * configurations in no defined order, so the condition could be evaluated before the
 * application has registered its own load balancer.
 */
final class RoundRobinReplacingPostProcessor implements BeanPostProcessor {

	private final ConfigurableApplicationContext context;

	RoundRobinReplacingPostProcessor(ConfigurableApplicationContext context) {
		this.context = context;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		if (!(bean instanceof RoundRobinLoadBalancer) || !isDefault(name)) {
			return bean;
		}
		MembershipLoadBalancerRegistry balancers = this.context.getBean(MembershipLoadBalancerRegistry.class);
		String service = this.context.getEnvironment().getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME);
		return balancers.isEnabled()
				? balancers.create(service, this.context.getBeanProvider(ServiceInstanceListSupplier.class)) : bean;
	}

	private boolean isDefault(String name) {
		Method factory = (this.context.containsBeanDefinition(name)
				&& this.context.getBeanFactory().getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)
						? definition.getResolvedFactoryMethod() : null;
		return factory != null && factory.getDeclaringClass() == LoadBalancerClientConfiguration.class;
	}

}
