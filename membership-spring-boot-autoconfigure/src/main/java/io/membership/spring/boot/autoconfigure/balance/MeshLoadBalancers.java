package io.membership.spring.boot.autoconfigure.balance;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryClient;
import io.membership.spring.boot.autoconfigure.internal.CallShares;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/**
 * Creates and holds one load balancer for each service that this application calls, and
 * reports how they distribute calls. Thread-safe.
 */
final class MeshLoadBalancers implements CallShares {

	private final Map<String, MeshLoadBalancer> balancers = new ConcurrentSkipListMap<>();

	private final boolean on;

	private final CallKey keys;

	private final Function<String, BalancePolicy> policies;

	private final ObjectProvider<MembershipDiscoveryClient> discovery;

	MeshLoadBalancers(boolean on, CallKey keys, Function<String, BalancePolicy> policies,
			ObjectProvider<MembershipDiscoveryClient> discovery) {
		this.on = on;
		this.keys = keys;
		this.policies = policies;
		this.discovery = discovery;
	}

	MeshLoadBalancer create(String service, ObjectProvider<ServiceInstanceListSupplier> supplier) {
		MeshLoadBalancer balancer = new MeshLoadBalancer(service, supplier, this.policies.apply(service), this.keys);
		this.balancers.put(service, balancer);
		return balancer;
	}

	@Override
	public boolean isOn() {
		return this.on;
	}

	@Override
	public List<String> services() {
		return List.copyOf(this.balancers.keySet());
	}

	@Override
	public CompletableFuture<List<Portion>> of(String service) {
		MeshLoadBalancer balancer = this.balancers.get(service);
		if (balancer == null) {
			return CompletableFuture.completedFuture(List.of());
		}
		return balancer
			.explain(this.discovery.stream().flatMap((client) -> client.getInstances(service).stream()).toList());
	}

}
