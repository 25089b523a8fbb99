package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.Membership;
import io.membership.concurrent.Threads;
import io.membership.spring.boot.autoconfigure.discovery.internal.failover.CallWatcher;
import io.membership.spring.boot.autoconfigure.discovery.internal.failover.FailoverRule;
import io.membership.spring.boot.autoconfigure.discovery.internal.failover.GatewayFailover;
import io.membership.spring.boot.autoconfigure.discovery.internal.failover.PortChecker;
import io.membership.spring.boot.autoconfigure.discovery.internal.failover.WebClientFailover;
import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceIndex;
import io.membership.spring.boot.autoconfigure.internal.property.ConditionalOnMembershipBooleanProperty;
import reactor.core.scheduler.Schedulers;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Installs the {@link FailoverRule} for {@code WebClient} and the gateway on WebFlux. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "org.springframework.web.reactive.function.client.WebClient")
@ConditionalOnMembershipBooleanProperty(name = MembershipDiscoveryProperties.PREFIX + ".reactive-failover")
class ReactiveFailoverConfiguration {

	@Bean("membership.failoverRule")
	FailoverRule membershipFailoverRule(Membership membership, ServiceIndex index) {
		PortChecker ports = new PortChecker(Threads.threadPerTask("membership-port-check"), System::nanoTime);
		return new FailoverRule(membership, index, MembershipServiceInstance::memberOf, ports::isUnreachable,
				System::nanoTime);
	}

	/** An ended call fails on the same scheduler as after a timeout of Reactor. */
	@Bean(name = "membership.callWatcher", initMethod = "start")
	CallWatcher membershipCallWatcher(FailoverRule rule) {
		return new CallWatcher(rule, (signal) -> Schedulers.parallel().schedule(signal));
	}

	@Bean("membership.webClientFailover")
	WebClientFailover membershipWebClientFailover(FailoverRule rule, CallWatcher watcher,
			ObjectProvider<LoadBalancerRetryPolicy.Factory> policies) {
		return new WebClientFailover(rule, watcher, policies.getIfUnique());
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(name = "org.springframework.cloud.gateway.filter.GlobalFilter")
	static class GatewayConfiguration {

		private final GatewayFailover failover;

		GatewayConfiguration(FailoverRule rule, CallWatcher watcher) {
			this.failover = new GatewayFailover(rule, watcher);
		}

		@Bean("membership.gatewayResponseFilter")
		GlobalFilter membershipGatewayResponseFilter() {
			return this.failover.responseFilter();
		}

		@Bean("membership.gatewayRepetitionFilter")
		GlobalFilter membershipGatewayRepetitionFilter() {
			return this.failover.repetitionFilter();
		}

		@Bean("membership.gatewayAttemptFilter")
		GlobalFilter membershipGatewayAttemptFilter() {
			return this.failover.attemptFilter();
		}

	}

}
