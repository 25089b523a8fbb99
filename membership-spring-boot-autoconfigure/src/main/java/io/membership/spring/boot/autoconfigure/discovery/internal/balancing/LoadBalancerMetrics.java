package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * Registers the meters of each service that has a {@link MembershipLoadBalancer}.
 */
public final class LoadBalancerMetrics implements MeterBinder {

	private final MembershipLoadBalancerRegistry balancers;

	public LoadBalancerMetrics(MembershipLoadBalancerRegistry balancers) {
		this.balancers = balancers;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		Set<String> registered = ConcurrentHashMap.newKeySet();
		this.balancers.forEachService((service) -> {
			String tag = service.toLowerCase(Locale.ROOT);
			if (registered.add(tag)) {
				register(registry, service, Tags.of("service", tag));
			}
		});
	}

	private void register(MeterRegistry registry, String service, Tags tags) {
		for (LoadBalancingPolicy.Rule rule : LoadBalancingPolicy.Rule.values()) {
			FunctionCounter
				.builder("membership.loadbalancer.choices", this.balancers,
						(source) -> (double) source.countChoices(service, rule))
				.description("Instances chosen for calls, by the rule that decided")
				.tags(tags.and("rule", rule.name().toLowerCase(Locale.ROOT).replace('_', '-')))
				.register(registry);
		}
		Gauge
			.builder("membership.loadbalancer.ejected", this.balancers,
					(source) -> (double) source.countEjected(service))
			.description("Instances that are currently ejected from load balancing")
			.tags(tags)
			.register(registry);
	}

}
