package io.membership.spring.boot.autoconfigure.discovery.internal.index;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Registers a gauge for each service of the {@link ServiceAvailabilityMonitor}. */
public final class ServiceAvailabilityMetrics implements MeterBinder {

	/** Other members choose the names, so their number needs a limit. */
	static final int MAX_GAUGES = 200;

	private final ServiceAvailabilityMonitor monitor;

	public ServiceAvailabilityMetrics(ServiceAvailabilityMonitor monitor) {
		this.monitor = monitor;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		this.monitor.addObserver(new Gauges(registry));
	}

	private static final class Gauges implements ServiceAvailabilityMonitor.Observer {

		private final MeterRegistry registry;

		private final Map<String, Gauge> byService = new HashMap<>();

		private Gauges(MeterRegistry registry) {
			this.registry = registry;
		}

		@Override
		public void added(String service, IntSupplier available) {
			if (this.byService.size() < MAX_GAUGES) {
				this.byService.put(service,
						Gauge.builder("membership.service.available", available::getAsInt)
							.description("Instances of a service that take calls")
							.tag("service", service)
							.register(this.registry));
			}
		}

		@Override
		public void removed(String service) {
			Gauge gauge = this.byService.remove(service);
			if (gauge != null) {
				this.registry.remove(gauge);
			}
		}

	}

}
