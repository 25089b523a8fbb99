package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.lang.reflect.Method;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Replaces Spring Cloud's default round-robin load balancer in each service's load
 * balancer context. A service with load balancing settings or weights gets a
 * {@link MembershipLoadBalancer}. Any other service keeps round robin. With both, a retry
 * avoids the instances that its call has already tried.
 * <p>
 * A {@code @ConditionalOnMissingBean} bean would not work. Spring Cloud applies default
 * configurations in no defined order, so the condition could be evaluated before the
 * application has registered its own load balancer.
 */
public final class RoundRobinReplacingPostProcessor implements BeanPostProcessor {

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
		Environment environment = this.context.getEnvironment();
		String service = environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME);
		ObjectProvider<ServiceInstanceListSupplier> supplier = this.context
			.getBeanProvider(ServiceInstanceListSupplier.class);
		// Spring Cloud's weighted list treats 0 and fractions as 1, which the policy
		// corrects
		boolean usesPolicy = balancers.isCustomized(service) || LoadBalancerEnvironmentPropertyUtils
			.equalToForClientOrDefault(environment, "configurations", "weighted");
		if (!usesPolicy) {
			supplier = new IgnoredWeightsWarning(service).decorate(supplier);
		}
		if (LoadBalancerEnvironmentPropertyUtils.trueOrMissingForClientOrDefault(environment,
				"retry.avoid-previous-instance")) {
			supplier = UntriedInstanceListSupplier.decorate(supplier, this.context.getBean(CallAttemptTracker.class));
		}
		return usesPolicy ? balancers.create(service, supplier) : new RoundRobinLoadBalancer(supplier, service);
	}

	private boolean isDefault(String name) {
		Method factory = (this.context.containsBeanDefinition(name)
				&& this.context.getBeanFactory().getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)
						? definition.getResolvedFactoryMethod() : null;
		return factory != null && factory.getDeclaringClass() == LoadBalancerClientConfiguration.class;
	}

}
