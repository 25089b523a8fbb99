package io.membership.spring.boot.autoconfigure.balance;

import io.membership.Membership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryAutoConfiguration;
import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryClient;
import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryProperties;
import io.membership.spring.boot.autoconfigure.discovery.MembershipLoadBalancerAutoConfiguration;
import io.membership.spring.boot.autoconfigure.internal.DelayedTaskScheduler;
import io.membership.spring.boot.autoconfigure.internal.property.ConditionalOnMembershipBooleanProperty;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientSpecification;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for load balancing with warm-up,
 * zone balancing and key affinity.
 */
@AutoConfiguration(after = MembershipLoadBalancerAutoConfiguration.class)
@ConditionalOnClass(ServiceInstance.class)
@ConditionalOnBean(MembershipDiscoveryAutoConfiguration.class)
public final class MembershipBalanceAutoConfiguration {

	/**
	 * Creates the warm-up bean even without a load balancer. An application that only
	 * receives calls still needs the bean to publish the time at which it became ready.
	 */
	@Bean("membership.warmUp")
	@ConditionalOnMissingBean
	InstanceWarmUp membershipWarmUp(MembershipDiscoveryProperties properties, Membership membership,
			ObjectProvider<Platform> platform) {
		return new InstanceWarmUp(properties.getWarmUp(), membership,
				platform.getIfAvailable(() -> Platform.REAL)::wallMicros);
	}

	/** Configuration for applications that use Spring Cloud LoadBalancer. */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(LoadBalancerClientFactory.class)
	@ConditionalOnBean(MembershipLoadBalancerAutoConfiguration.class)
	static class LoadBalancerConfiguration {

		private static final String BALANCE_ZONES = "membership.discovery.balance-zones";

		@Bean("membership.balanceDefaults")
		static LoadBalancerClientSpecification membershipBalanceDefaults() {
			return new LoadBalancerClientSpecification("default." + MembershipBalanceAutoConfiguration.class.getName(),
					new Class<?>[] { RoundRobinReplacingPostProcessor.class });
		}

		@Bean("membership.blockingCallAttributes")
		@ConditionalOnClass(name = "org.springframework.web.client.RestClient")
		@ConditionalOnProperty("membership.discovery.affinity.attribute")
		static RequestAttributesPropagator membershipBlockingCallAttributes(ListableBeanFactory beans) {
			return new RequestAttributesPropagator(beans);
		}

		@Bean("membership.callers")
		@ConditionalOnMissingBean
		@ConditionalOnMembershipBooleanProperty(name = BALANCE_ZONES)
		CallerZoneTracker membershipCallers(Membership membership, LoadBalancerZoneConfig config,
				Environment environment, DelayedTaskScheduler timer) {
			String zone = config.getZone();
			if (!StringUtils.hasText(zone)) {
				throw new InvalidMembershipPropertyException(BALANCE_ZONES, true,
						"Zone-aware load balancing requires a zone, but none is configured for this instance.",
						"Set 'membership.payload.zone'.");
			}
			if ("zone-preference"
				.equalsIgnoreCase(environment.getProperty("spring.cloud.loadbalancer.configurations"))) {
				throw new InvalidMembershipPropertyException(BALANCE_ZONES, true,
						"This property conflicts with the zone-preference configuration of Spring Cloud "
								+ "LoadBalancer. That configuration hides the instances in other zones.",
						"Remove 'spring.cloud.loadbalancer.configurations'.");
			}
			return new CallerZoneTracker(membership, environment.getProperty("spring.application.name", "application"),
					zone, timer.delayedExecutors("membership-callers"));
		}

		@Bean("membership.loadBalancers")
		@ConditionalOnMissingBean
		@Lazy(false)
		MembershipLoadBalancerRegistry membershipLoadBalancers(MembershipDiscoveryProperties properties,
				Membership membership, InstanceWarmUp warmUp, @Nullable CallerZoneTracker callerTracker,
				ObjectProvider<Platform> platform, ObjectProvider<MembershipDiscoveryClient> discovery) {
			AffinityKeyExtractor keyExtractor = new AffinityKeyExtractor(properties.getAffinity());
			Platform clock = platform.getIfAvailable(() -> Platform.REAL);
			return new MembershipLoadBalancerRegistry(
					warmUp.isEnabled() || callerTracker != null || keyExtractor.isEnabled(), keyExtractor,
					(service) -> new LoadBalancingPolicy(service, membership, clock::nanoTime, warmUp, callerTracker),
					discovery);
		}

	}

}
