package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.spring.boot.autoconfigure.internal.node.Refresh;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that tells the mesh what changed
 * properties say of this application as a service.
 */
@AutoConfiguration(after = MembershipServiceRegistryAutoConfiguration.class)
@ConditionalOnClass(EnvironmentChangeEvent.class)
@ConditionalOnBean(MembershipServiceRegistry.class)
@Import(Refresh.class)
public final class MembershipDiscoveryRefreshAutoConfiguration {

	/** After the node itself, whose datagrams may have to become larger first. */
	@Bean("membership.discoveryRefresher")
	Refresh.Participant membershipDiscoveryRefresher(MembershipServiceRegistry registry) {
		return new Refresh.Participant("The description of the service",
				getClass().getPackageName() + ".DiscoveryRefresher", 1, registry::refresh);
	}

}
