package io.membership.spring.boot.autoconfigure.internal;

import java.util.concurrent.atomic.AtomicBoolean;

import io.membership.spring.boot.autoconfigure.internal.CounterDefinition.MicrometerSink;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link CounterDefinition}. */
class CounterDefinitionTests {

	private static final CounterDefinition ORDERS = new CounterDefinition("orders", "Orders", "outcome");

	@Test
	void removedCounterReturnsWithItsNextIncrement() {
		MeterRegistry registry = new SimpleMeterRegistry();
		MicrometerSink sink = new MicrometerSink();
		sink.bindTo(registry);
		sink.add(ORDERS, 1, "paid");
		registry.clear();
		sink.add(ORDERS, 2, "paid");
		sink.add(ORDERS, 3, "cancelled");
		assertThat(registry.get("orders").tag("outcome", "paid").counter().count()).isEqualTo(2);
	}

	@Test
	void removedCounterReturnsForAllTagValuesThatAFilterMerges() {
		MeterRegistry registry = new SimpleMeterRegistry();
		registry.config().meterFilter(MeterFilter.ignoreTags("outcome"));
		MicrometerSink sink = new MicrometerSink();
		sink.bindTo(registry);
		sink.add(ORDERS, 1, "paid");
		sink.add(ORDERS, 1, "cancelled");
		registry.clear();
		sink.add(ORDERS, 2, "paid");
		sink.add(ORDERS, 3, "cancelled");
		assertThat(registry.get("orders").counter().count()).isEqualTo(5);
	}

	/** Cached ones would take the memory that the filter is meant to limit. */
	@Test
	void deniedCounterIsNotCached() {
		AtomicBoolean isDenied = new AtomicBoolean(true);
		MeterRegistry registry = new SimpleMeterRegistry();
		registry.config().meterFilter(MeterFilter.deny((_) -> isDenied.get()));
		MicrometerSink sink = new MicrometerSink();
		sink.bindTo(registry);
		sink.add(ORDERS, 1, "paid");
		isDenied.set(false);
		sink.add(ORDERS, 2, "paid");
		assertThat(registry.get("orders").counter().count()).isEqualTo(2);
	}

}
