package io.membership.spring.boot.autoconfigure.discovery;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that makes Spring Cloud's {@code
 * serviceregistry} endpoint update both the cluster and a second registry.
 */
@AutoConfiguration(after = MembershipServiceRegistryAutoConfiguration.class)
@ConditionalOnClass({ Endpoint.class, ServiceRegistryEndpoint.class })
@ConditionalOnBean(MembershipServiceRegistry.class)
public final class MembershipServiceRegistryEndpointAutoConfiguration {

	@Bean("membership.sharedStatusPostProcessor")
	@ConditionalOnMissingBean
	@RegisterReflection(classes = DualRegistryEndpoint.class, memberCategories = MemberCategory.INVOKE_PUBLIC_METHODS)
	static DualRegistryEndpointPostProcessor membershipSharedStatusPostProcessor(
			ObjectProvider<ServiceRegistry<?>> preferred, ObjectProvider<MembershipServiceRegistry> registry,
			ObjectProvider<MembershipRegistration> registration) {
		return new DualRegistryEndpointPostProcessor(preferred, registry, registration);
	}

}
