package io.membership.spring.boot.autoconfigure.discovery;

import java.util.List;
import java.util.function.Supplier;

import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceLookup;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;

/**
 * A {@link ReactiveDiscoveryClient} that finds service instances among the cluster's
 * members. Lookups are answered from memory, with the instances that are known at
 * subscription time. Thread-safe. <pre class="code">
 * Flux&lt;ServiceInstance&gt; instances = discoveryClient.getInstances("orders");
 * </pre>
 */
public final class MembershipReactiveDiscoveryClient implements ReactiveDiscoveryClient {

	private final ServiceLookup lookup;

	private final int order;

	MembershipReactiveDiscoveryClient(ServiceLookup lookup, int order) {
		this.lookup = lookup;
		this.order = order;
	}

	@Override
	public String description() {
		return "Membership Reactive Discovery Client";
	}

	@Override
	public Flux<ServiceInstance> getInstances(String serviceId) {
		return find(() -> this.lookup.instances(serviceId));
	}

	@Override
	public Flux<String> getServices() {
		return find(this.lookup::services);
	}

	/**
	 * Runs a lookup on subscription. During startup a lookup may block, so it then runs
	 * on a Reactor worker thread instead of the subscriber's thread.
	 */
	private <T> Flux<T> find(Supplier<List<T>> query) {
		Flux<T> result = Flux.defer(() -> Flux.fromIterable(query.get()));
		return Flux.defer(() -> this.lookup.mayBlock() ? result.subscribeOn(Schedulers.boundedElastic()) : result);
	}

	@Override
	public int getOrder() {
		return this.order;
	}

}
