package io.membership.spring.boot.autoconfigure.discovery;

import java.util.List;

import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceLookup;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * A {@link DiscoveryClient} that finds service instances among the cluster's members.
 * Lookups are answered from memory and never block once the application has started.
 * Results are immutable. Thread-safe. <pre class="code">
 * List&lt;ServiceInstance&gt; instances = discoveryClient.getInstances("orders");
 * </pre>
 */
public final class MembershipDiscoveryClient implements DiscoveryClient {

	private final ServiceLookup lookup;

	private final int order;

	MembershipDiscoveryClient(ServiceLookup lookup, int order) {
		this.lookup = lookup;
		this.order = order;
	}

	@Override
	public String description() {
		return "Membership Discovery Client";
	}

	@Override
	public List<ServiceInstance> getInstances(String serviceId) {
		return this.lookup.instances(serviceId);
	}

	@Override
	public List<String> getServices() {
		return this.lookup.services();
	}

	@Override
	public int getOrder() {
		return this.order;
	}

}
