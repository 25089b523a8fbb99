package io.membership.spring.boot.autoconfigure.discovery.internal.ejection;

import java.util.List;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * A {@link DiscoveryClient} decorator that hides unreachable instances from the load
 * balancer.
 */
final class ReachableInstancesDiscoveryClient implements DiscoveryClient {

	private final DiscoveryClient delegate;

	private final ReachableInstanceFilter filter;

	ReachableInstancesDiscoveryClient(DiscoveryClient delegate, ReachableInstanceFilter filter) {
		this.delegate = delegate;
		this.filter = filter;
	}

	@Override
	public String description() {
		return this.delegate.description();
	}

	@Override
	public List<ServiceInstance> getInstances(String serviceId) {
		return this.filter.filter(serviceId, this.delegate.getInstances(serviceId));
	}

	@Override
	public List<String> getServices() {
		return this.delegate.getServices();
	}

}
