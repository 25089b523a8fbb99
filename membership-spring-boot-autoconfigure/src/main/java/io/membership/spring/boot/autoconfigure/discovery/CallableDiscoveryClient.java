package io.membership.spring.boot.autoconfigure.discovery;

import java.util.List;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * A {@link DiscoveryClient} decorator that hides unreachable instances from the load
 * balancer.
 */
final class CallableDiscoveryClient implements DiscoveryClient {

	private final DiscoveryClient all;

	private final CallableInstances callable;

	CallableDiscoveryClient(DiscoveryClient all, CallableInstances callable) {
		this.all = all;
		this.callable = callable;
	}

	@Override
	public String description() {
		return this.all.description();
	}

	@Override
	public List<ServiceInstance> getInstances(String serviceId) {
		return this.callable.of(this.all.getInstances(serviceId));
	}

	@Override
	public List<String> getServices() {
		return this.all.getServices();
	}

}
