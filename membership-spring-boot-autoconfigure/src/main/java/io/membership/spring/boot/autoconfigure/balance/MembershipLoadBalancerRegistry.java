package io.membership.spring.boot.autoconfigure.balance;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryClient;
import io.membership.spring.boot.autoconfigure.internal.LoadBalancerShareReporter;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/**
 * Creates and holds one load balancer for each service that this application calls, and
 * reports how they distribute calls. Thread-safe.
 */
final class MembershipLoadBalancerRegistry implements LoadBalancerShareReporter {

	private final Map<String, MembershipLoadBalancer> balancers = new ConcurrentSkipListMap<>();

	private final boolean enabled;

	private final AffinityKeyExtractor keyExtractor;

	private final Function<String, LoadBalancingPolicy> policyFactory;

	private final ObjectProvider<MembershipDiscoveryClient> discovery;

	MembershipLoadBalancerRegistry(boolean enabled, AffinityKeyExtractor keyExtractor,
			Function<String, LoadBalancingPolicy> policyFactory, ObjectProvider<MembershipDiscoveryClient> discovery) {
		this.enabled = enabled;
		this.keyExtractor = keyExtractor;
		this.policyFactory = policyFactory;
		this.discovery = discovery;
	}

	MembershipLoadBalancer create(String service, ObjectProvider<ServiceInstanceListSupplier> supplier) {
		MembershipLoadBalancer balancer = new MembershipLoadBalancer(service, supplier,
				this.policyFactory.apply(service), this.keyExtractor);
		this.balancers.put(service, balancer);
		return balancer;
	}

	@Override
	public boolean isEnabled() {
		return this.enabled;
	}

	@Override
	public List<String> services() {
		return List.copyOf(this.balancers.keySet());
	}

	@Override
	public CompletableFuture<List<InstanceShare>> sharesOf(String service) {
		MembershipLoadBalancer balancer = this.balancers.get(service);
		if (balancer == null) {
			return CompletableFuture.completedFuture(List.of());
		}
		return balancer
			.explain(this.discovery.stream().flatMap((client) -> client.getInstances(service).stream()).toList());
	}

}
