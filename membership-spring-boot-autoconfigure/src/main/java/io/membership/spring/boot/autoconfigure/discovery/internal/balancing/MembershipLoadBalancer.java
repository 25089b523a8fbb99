package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.AffinityKeyExtractor;
import io.membership.spring.boot.autoconfigure.discovery.internal.ejection.EjectedInstanceTracker;
import io.membership.spring.boot.autoconfigure.discovery.internal.ejection.PassiveHealthCheck;
import io.membership.spring.boot.autoconfigure.internal.MemoizingSupplier;
import io.membership.support.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.loadbalancer.core.NoopServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/**
 * Adapts {@link LoadBalancingPolicy} to Spring Cloud's load balancer interface. The
 * policy chooses from the list that Spring Cloud's {@link ServiceInstanceListSupplier}
 * returns. Instances that the supplier filters out, such as unreachable ones, are
 * therefore never chosen.
 */
final class MembershipLoadBalancer implements ReactorServiceInstanceLoadBalancer {

	private static final Logger logger = LoggerFactory.getLogger(MembershipLoadBalancer.class);

	private final String service;

	private final Supplier<ServiceInstanceListSupplier> supplier;

	private final LoadBalancingPolicy policy;

	private final AffinityKeyExtractor keyExtractor;

	private final @Nullable PassiveHealthCheck healthCheck;

	private final LogThrottle emptyWarning = new LogThrottle(logger);

	MembershipLoadBalancer(String service, ObjectProvider<ServiceInstanceListSupplier> supplier,
			LoadBalancingPolicy policy, AffinityKeyExtractor keyExtractor, @Nullable PassiveHealthCheck healthCheck) {
		this.service = service;
		this.supplier = new MemoizingSupplier<>(() -> supplier.getIfAvailable(NoopServiceInstanceListSupplier::new));
		this.policy = policy;
		this.keyExtractor = keyExtractor;
		this.healthCheck = healthCheck;
	}

	@Override
	@SuppressWarnings("rawtypes") // signature is inherited
	public Mono<Response<ServiceInstance>> choose(Request request) {
		String key = this.keyExtractor.extract(request);
		return this.supplier.get().get(request).next().map((instances) -> toResponse(instances, key));
	}

	private Response<ServiceInstance> toResponse(List<ServiceInstance> instances, @Nullable String key) {
		if (instances.isEmpty()) {
			this.emptyWarning.warn("No servers available for service: {}", this.service);
			return new EmptyResponse();
		}
		ServiceInstance chosen = this.policy.choose(
				(key != null && this.healthCheck != null) ? this.healthCheck.candidatesFor(key, instances) : instances,
				key);
		if (this.supplier.get() instanceof SelectedInstanceCallback callback) {
			callback.selectedServiceInstance(chosen);
		}
		return new DefaultResponse(chosen);
	}

	LoadBalancingPolicy policy() {
		return this.policy;
	}

	/**
	 * Returns each instance's share of calls. Discovered instances that the suppliers
	 * filter out are reported with a share of zero.
	 */
	CompletableFuture<List<LoadBalancerShareReporter.InstanceShare>> explain(List<ServiceInstance> discovered,
			EjectedInstanceTracker ejections) {
		return this.supplier.get().get().next().defaultIfEmpty(List.of()).map((supplied) -> {
			Stream<LoadBalancerShareReporter.InstanceShare> excluded = discovered.stream()
				.filter((instance) -> !supplied.contains(instance))
				.map((instance) -> new LoadBalancerShareReporter.InstanceShare(WeightedInstance.name(instance), 0, null,
						"excluded: " + Objects.requireNonNullElse(ejections.describeEjection(instance),
								"unreachable from this node, or filtered by the load balancer")));
			return Stream.concat(this.policy.explain(supplied, this.keyExtractor.isEnabled()).stream(), excluded)
				.toList();
		}).toFuture();
	}

}
