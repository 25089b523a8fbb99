package io.membership.spring.boot.autoconfigure.ownership;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * Reports which jobs and roles this instance owns. The counts of calls cannot show that a
 * job has an owner, because the owner may be in a long run, or its timer may not be due.
 */
final class OwnershipMetrics implements MeterBinder {

	private final OwnerOnlyJobRegistry jobs;

	OwnershipMetrics(OwnerOnlyJobRegistry jobs) {
		this.jobs = jobs;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		// Micrometer logs a warning if a gauge is registered twice
		Set<String> registered = ConcurrentHashMap.newKeySet();
		this.jobs.watchNames((name) -> {
			if (registered.add(name)) {
				Gauge.builder("membership.ownership.owned", () -> this.jobs.owns(name) ? 1 : 0)
					.description("1 while this instance owns the @OwnerOnly job or leader role")
					.tag("work", name)
					.register(registry);
			}
		});
	}

}
