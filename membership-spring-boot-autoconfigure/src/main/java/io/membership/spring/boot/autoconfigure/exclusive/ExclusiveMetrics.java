package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * The meters of each exclusive work. All exist from the beginning, so that the first loss
 * shows as an increase.
 */
final class ExclusiveMetrics implements MeterBinder {

	private final JdbcExclusiveWork work;

	ExclusiveMetrics(JdbcExclusiveWork work) {
		this.work = work;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		Set<WorkState> bound = new HashSet<>();
		this.work.watch((duty) -> {
			synchronized (bound) {
				if (bound.isEmpty()) {
					TimeGauge
						.builder("membership.exclusive.renewal.age", this.work, TimeUnit.MILLISECONDS,
								ExclusiveMetrics::age)
						.description("Time since this process renewed its session")
						.register(registry);
				}
				if (bound.add(duty)) {
					bind(duty, registry);
				}
			}
		});
	}

	private static double age(JdbcExclusiveWork work) {
		LeaseCoordinator coordinator = work.coordinator();
		return (coordinator != null) ? coordinator.session.age() : 0;
	}

	private static void bind(WorkState duty, MeterRegistry registry) {
		Gauge.builder("membership.exclusive.held", duty, (one) -> one.isHeld() ? 1 : 0)
			.description("Whether this process holds the work")
			.tag("work", duty.name())
			.register(registry);
		for (String outcome : List.of("run", "skipped", "lost")) {
			FunctionCounter.builder("membership.exclusive.calls", duty.count(outcome), LongAdder::doubleValue)
				.description("Calls of exclusive work")
				.tags("work", duty.name(), "outcome", outcome)
				.register(registry);
		}
		Stream
			.concat(Stream.of(LeaseElection.NEW, LeaseElection.RELEASED),
					Stream.of(SessionEndReason.values()).map(SessionEndReason::toString))
			.forEach((reason) -> FunctionCounter
				.builder("membership.exclusive.takeovers", duty.count(reason), LongAdder::doubleValue)
				.description("Epochs that this process began")
				.tags("work", duty.name(), "reason", reason)
				.register(registry));
	}

}
