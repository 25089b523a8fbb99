package io.membership.spring.boot.autoconfigure.discovery.internal.ejection;

import reactor.core.publisher.Flux;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;

/**
 * A {@link ReactiveDiscoveryClient} decorator that hides unreachable instances from the
 * load balancer.
 */
final class ReachableInstancesReactiveDiscoveryClient implements ReactiveDiscoveryClient {

	private final ReactiveDiscoveryClient delegate;

	private final ReachableInstanceFilter filter;

	ReachableInstancesReactiveDiscoveryClient(ReactiveDiscoveryClient delegate, ReachableInstanceFilter filter) {
		this.delegate = delegate;
		this.filter = filter;
	}

	@Override
	public String description() {
		return this.delegate.description();
	}

	@Override
	public Flux<ServiceInstance> getInstances(String serviceId) {
		return this.delegate.getInstances(serviceId)
			.collectList()
			.flatMapIterable((found) -> this.filter.filter(serviceId, found));
	}

	@Override
	public Flux<String> getServices() {
		return this.delegate.getServices();
	}

}
