package io.membership.spring.boot.autoconfigure.discovery;

import reactor.core.publisher.Flux;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;

/**
 * A {@link ReactiveDiscoveryClient} decorator that hides unreachable instances from the
 * load balancer.
 */
final class CallableReactiveDiscoveryClient implements ReactiveDiscoveryClient {

	private final ReactiveDiscoveryClient all;

	private final CallableInstances callable;

	CallableReactiveDiscoveryClient(ReactiveDiscoveryClient all, CallableInstances callable) {
		this.all = all;
		this.callable = callable;
	}

	@Override
	public String description() {
		return this.all.description();
	}

	@Override
	public Flux<ServiceInstance> getInstances(String serviceId) {
		return this.all.getInstances(serviceId).collectList().flatMapIterable(this.callable::of);
	}

	@Override
	public Flux<String> getServices() {
		return this.all.getServices();
	}

}
