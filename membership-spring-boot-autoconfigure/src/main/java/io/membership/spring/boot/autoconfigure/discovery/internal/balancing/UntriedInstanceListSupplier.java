package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.List;

import reactor.core.publisher.Flux;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/**
 * Hides the instances that a call has already tried, so that each retry goes to another
 * instance. Spring Cloud's own supplier for this purpose hides only the previous
 * instance, removes only one occurrence of it from a weighted list, and does not work in
 * gateways.
 */
final class UntriedInstanceListSupplier extends DelegatingServiceInstanceListSupplier {

	private final CallAttemptTracker tracker;

	private UntriedInstanceListSupplier(ServiceInstanceListSupplier delegate, CallAttemptTracker tracker) {
		super(delegate);
		this.tracker = tracker;
	}

	static ObjectProvider<ServiceInstanceListSupplier> decorate(ObjectProvider<ServiceInstanceListSupplier> provider,
			CallAttemptTracker tracker) {
		return new DecoratingSupplierProvider(provider,
				(supplier) -> new UntriedInstanceListSupplier(supplier, tracker));
	}

	@Override
	public Flux<List<ServiceInstance>> get() {
		return this.delegate.get();
	}

	@Override
	@SuppressWarnings("rawtypes") // signature is inherited
	public Flux<List<ServiceInstance>> get(Request request) {
		CallAttempts attempts = this.tracker.earlierAttempts(request);
		Flux<List<ServiceInstance>> instances = this.delegate.get(request);
		return (attempts != null) ? instances.map(attempts::selectUntried) : instances;
	}

}
