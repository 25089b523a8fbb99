package io.membership.spring.boot.autoconfigure.balance;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.CallShares;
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
import org.springframework.util.function.SingletonSupplier;

/**
 * Adapts {@link BalancePolicy} to Spring Cloud's load balancer interface. The policy
 * chooses from the list that the instance suppliers return, so ejection, hints and
 * retries are applied first.
 */
final class MeshLoadBalancer implements ReactorServiceInstanceLoadBalancer {

	private static final Logger logger = LoggerFactory.getLogger(MeshLoadBalancer.class);

	private final String service;

	private final SingletonSupplier<ServiceInstanceListSupplier> supplier;

	private final BalancePolicy policy;

	private final CallKey keys;

	MeshLoadBalancer(String service, ObjectProvider<ServiceInstanceListSupplier> supplier, BalancePolicy policy,
			CallKey keys) {
		this.service = service;
		this.supplier = SingletonSupplier.of(() -> supplier.getIfAvailable(NoopServiceInstanceListSupplier::new));
		this.policy = policy;
		this.keys = keys;
	}

	@Override
	@SuppressWarnings("rawtypes") // signature is inherited
	public Mono<Response<ServiceInstance>> choose(Request request) {
		String key = this.keys.of(request);
		return this.supplier.obtain().get(request).next().map((instances) -> answer(instances, key));
	}

	private Response<ServiceInstance> answer(List<ServiceInstance> instances, @Nullable String key) {
		if (instances.isEmpty()) {
			logger.warn("No servers available for service: {}", this.service);
			return new EmptyResponse();
		}
		ServiceInstance chosen = this.policy.choose(instances, key);
		if (this.supplier.obtain() instanceof SelectedInstanceCallback callback) {
			callback.selectedServiceInstance(chosen);
		}
		return new DefaultResponse(chosen);
	}

	/**
	 * Returns each instance's share of calls. Discovered instances that the suppliers
	 * filter out are reported with a share of zero.
	 */
	CompletableFuture<List<CallShares.Portion>> explain(List<ServiceInstance> known) {
		return this.supplier.obtain().get().next().defaultIfEmpty(List.of()).map((listed) -> {
			Stream<CallShares.Portion> leftOut = known.stream()
				.filter((instance) -> !listed.contains(instance))
				.map((instance) -> new CallShares.Portion(Callee.name(instance), 0, null,
						"excluded: unreachable from this node, or filtered by the load balancer"));
			return Stream.concat(this.policy.explain(listed, this.keys.isOn()).stream(), leftOut).toList();
		}).toFuture();
	}

}
