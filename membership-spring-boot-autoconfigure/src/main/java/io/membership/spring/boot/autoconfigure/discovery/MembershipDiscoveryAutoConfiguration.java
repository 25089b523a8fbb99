package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.Membership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.MembershipProperties;
import io.membership.spring.boot.autoconfigure.internal.ContextHierarchyEventPublisher;
import io.membership.spring.boot.autoconfigure.internal.DelayedTaskScheduler;
import io.membership.spring.boot.autoconfigure.internal.discovery.index.DiscoveryHeartbeatEventPublisher;
import io.membership.spring.boot.autoconfigure.internal.discovery.index.ServiceChangeListener;
import io.membership.spring.boot.autoconfigure.internal.discovery.index.ServiceIndex;
import io.membership.spring.boot.autoconfigure.internal.discovery.index.ServiceIndexUpdater;
import io.membership.spring.boot.autoconfigure.internal.discovery.index.ServiceLookup;
import io.membership.spring.boot.autoconfigure.internal.discovery.loadbalancer.ServiceSettingsLookup;
import io.membership.spring.boot.autoconfigure.internal.node.BootstrapMemberLookup;
import io.membership.spring.boot.autoconfigure.internal.property.ConditionalOnMembershipBooleanProperty;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the index of the cluster's
 * service instances, which the other Spring Cloud integrations read.
 */
@AutoConfiguration(after = MembershipAutoConfiguration.class)
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBean(Membership.class)
@ConditionalOnDiscoveryEnabled
@ConditionalOnMembershipBooleanProperty(name = MembershipDiscoveryProperties.PREFIX + ".enabled", matchIfMissing = true)
@EnableConfigurationProperties({ MembershipDiscoveryProperties.class, MembershipProperties.class })
@Import(DelayedTaskScheduler.class)
public final class MembershipDiscoveryAutoConfiguration {

	@Bean("membership.serviceIndex")
	@ConditionalOnMissingBean
	ServiceIndex membershipServiceIndex() {
		return new ServiceIndex();
	}

	@Bean("membership.serviceLookup")
	@ConditionalOnMissingBean
	ServiceLookup membershipServiceLookup(ServiceIndex index, Environment environment,
			ObjectProvider<Platform> platform, MembershipProperties properties) {
		return new ServiceLookup(index, MembershipServiceInstance::ofAnyProtocol,
				() -> new BootstrapMemberLookup(Binder.get(environment), BindHandler.DEFAULT), isReal(platform),
				properties.getLifecycle().getPhase());
	}

	/** Returns whether the node uses the real network and clock, and not a simulation. */
	static boolean isReal(ObjectProvider<Platform> platform) {
		return Platform.REAL.getClass().isInstance(platform.getIfAvailable(() -> Platform.REAL));
	}

	@Bean("membership.serviceSettings")
	@ConditionalOnMissingBean
	ServiceSettingsLookup membershipServiceSettings(MembershipDiscoveryProperties properties) {
		return new ServiceSettingsFactory(properties).createLookup();
	}

	@Bean("membership.serviceIndexUpdater")
	@ConditionalOnMissingBean
	ServiceIndexUpdater membershipServiceIndexUpdater(Membership membership, ServiceIndex index,
			MembershipDiscoveryProperties properties, MembershipProperties membershipProperties,
			ObjectProvider<ServiceChangeListener> listeners) {
		return new ServiceIndexUpdater(membership, MembershipServiceInstance::ofAnyProtocol, index,
				properties.isIncludeSuspects(), membershipProperties.getLifecycle().getPhase(),
				listeners.orderedStream().toList());
	}

	@Bean("membership.heartbeatPublisher")
	@ConditionalOnMissingBean
	DiscoveryHeartbeatEventPublisher membershipHeartbeatPublisher(DelayedTaskScheduler timer,
			AbstractApplicationContext context, ObjectProvider<Platform> platform) {
		return new DiscoveryHeartbeatEventPublisher(
				new ContextHierarchyEventPublisher(context, DiscoveryHeartbeatEventPublisher::logListenerFailure),
				platform.getIfAvailable(() -> Platform.REAL)::createEventThread,
				timer.delayedExecutors("membership-heartbeat"));
	}

}
