package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.spring.boot.autoconfigure.internal.node.PropertyRefreshListener;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that republishes this application's
 * service description when a refresh changes its properties.
 */
@AutoConfiguration(after = MembershipServiceRegistryAutoConfiguration.class)
@ConditionalOnClass(EnvironmentChangeEvent.class)
@ConditionalOnBean(MembershipServiceRegistry.class)
@Import(PropertyRefreshListener.class)
public final class MembershipDiscoveryRefreshAutoConfiguration {

	/**
	 * Republishes the service description on a refresh. This step runs after the node's
	 * own properties have been refreshed. The order matters if one refresh both lengthens
	 * the description and raises the maximum packet size: the longer description may not
	 * fit in the old size.
	 */
	@Bean("membership.discoveryRefresher")
	PropertyRefreshListener.Participant membershipDiscoveryRefresher(MembershipServiceRegistry registry) {
		return new PropertyRefreshListener.Participant("The service description",
				getClass().getPackageName() + ".DiscoveryRefresher", 1, registry::refresh);
	}

}
