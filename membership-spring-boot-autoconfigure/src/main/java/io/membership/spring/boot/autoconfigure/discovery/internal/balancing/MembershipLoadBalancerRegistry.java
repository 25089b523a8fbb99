package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;

import io.membership.spring.boot.autoconfigure.discovery.internal.calls.AffinityKeyExtractor;
import io.membership.spring.boot.autoconfigure.discovery.internal.ejection.EjectedInstanceTracker;
import io.membership.spring.boot.autoconfigure.discovery.internal.ejection.PassiveHealthCheck;
import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceIndex;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettingsLookup;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/**
 * Creates and holds one load balancer for each service that this application calls, and
 * reports how they distribute calls. Thread-safe.
 */
public final class MembershipLoadBalancerRegistry implements LoadBalancerShareReporter {

	private final Map<String, MembershipLoadBalancer> balancers = new ConcurrentSkipListMap<>();

	private final List<Consumer<String>> serviceListeners = new CopyOnWriteArrayList<>();

	private final ServiceSettingsLookup settings;

	private final BiFunction<String, ServiceSettings, LoadBalancingPolicy> policyFactory;

	private final ServiceIndex index;

	private final EjectedInstanceTracker ejections;

	private final @Nullable PassiveHealthCheck healthCheck;

	public MembershipLoadBalancerRegistry(ServiceSettingsLookup settings,
			BiFunction<String, ServiceSettings, LoadBalancingPolicy> policyFactory, ServiceIndex index,
			EjectedInstanceTracker ejections, @Nullable PassiveHealthCheck healthCheck) {
		this.settings = settings;
		this.policyFactory = policyFactory;
		this.index = index;
		this.ejections = ejections;
		this.healthCheck = healthCheck;
	}

	/** Returns whether any load balancing feature is turned on for a service. */
	boolean isCustomized(String service) {
		return this.settings.of(service).isCustomized();
	}

	MembershipLoadBalancer create(String service, ObjectProvider<ServiceInstanceListSupplier> supplier) {
		ServiceSettings serviceSettings = this.settings.of(service);
		MembershipLoadBalancer balancer = new MembershipLoadBalancer(service, supplier,
				this.policyFactory.apply(service, serviceSettings),
				new AffinityKeyExtractor(serviceSettings.affinity()), this.healthCheck);
		this.balancers.put(service, balancer);
		this.serviceListeners.forEach((listener) -> listener.accept(service));
		return balancer;
	}

	/** Calls a listener at least once for each present and future service. */
	void forEachService(Consumer<String> listener) {
		this.serviceListeners.add(listener);
		services().forEach(listener);
	}

	/** Returns how many choices a rule has decided, for all spellings of a service ID. */
	long countChoices(String service, LoadBalancingPolicy.Rule rule) {
		return this.balancers.entrySet()
			.stream()
			.filter((entry) -> entry.getKey().equalsIgnoreCase(service))
			.mapToLong((entry) -> entry.getValue().policy().choices(rule).sum())
			.sum();
	}

	long countEjected(String service) {
		return this.index.instances(service).stream().filter(this.ejections::isEjected).count();
	}

	@Override
	public boolean isEnabled() {
		return this.settings.anyMatch(ServiceSettings::isCustomized) || !this.balancers.isEmpty();
	}

	@Override
	public List<String> services() {
		return List.copyOf(this.balancers.keySet());
	}

	@Override
	public CompletableFuture<List<InstanceShare>> sharesOf(String service) {
		MembershipLoadBalancer balancer = this.balancers.get(service);
		return (balancer != null) ? balancer.explain(this.index.instances(service), this.ejections)
				: CompletableFuture.completedFuture(List.of());
	}

}
