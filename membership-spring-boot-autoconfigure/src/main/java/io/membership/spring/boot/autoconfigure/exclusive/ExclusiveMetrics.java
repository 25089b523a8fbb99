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
 * Registers the meters of each lock. All counters are registered at zero, so that
 * monitoring systems see the first event as an increase.
 */
final class ExclusiveMetrics implements MeterBinder {

	private final JdbcExclusiveWork work;

	ExclusiveMetrics(JdbcExclusiveWork work) {
		this.work = work;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		Set<WorkState> bound = new HashSet<>();
		this.work.registry().watch((state) -> {
			synchronized (bound) {
				if (bound.isEmpty()) {
					TimeGauge
						.builder("membership.exclusive.renewal.age", this.work, TimeUnit.MILLISECONDS,
								ExclusiveMetrics::age)
						.description("Time since this process last renewed its lease")
						.register(registry);
				}
				if (bound.add(state)) {
					bind(state, registry);
				}
			}
		});
	}

	private static double age(JdbcExclusiveWork work) {
		LeaseCoordinator coordinator = work.coordinator();
		return (coordinator != null) ? coordinator.session().age() : 0;
	}

	private static void bind(WorkState state, MeterRegistry registry) {
		Gauge.builder("membership.exclusive.held", state, (one) -> one.isHeld() ? 1 : 0)
			.description("Whether this process holds the lock")
			.tag("work", state.name())
			.register(registry);
		for (String outcome : List.of("run", "skipped", "lost")) {
			FunctionCounter.builder("membership.exclusive.calls", state.count(outcome), LongAdder::doubleValue)
				.description("Calls of exclusive jobs, by whether they ran, were skipped or lost the lock")
				.tags("work", state.name(), "outcome", outcome)
				.register(registry);
		}
		bindRuns(state, registry);
		Stream
			.concat(Stream.of(LeaseElection.NEW, LeaseElection.RELEASED),
					Stream.of(SessionEndReason.values()).map(SessionEndReason::toString))
			.forEach((reason) -> FunctionCounter
				.builder("membership.exclusive.takeovers", state.count(reason), LongAdder::doubleValue)
				.description("Acquisitions of the lock by this process")
				.tags("work", state.name(), "reason", reason)
				.register(registry));
	}

	private static void bindRuns(WorkState state, MeterRegistry registry) {
		for (String outcome : List.of(RunEnd.COMPLETED.outcome(), RunEnd.FAILED, RunEnd.INTERRUPTED)) {
			FunctionCounter.builder("membership.exclusive.runs", state.count(outcome), LongAdder::doubleValue)
				.description("Finished runs that this process recorded")
				.tags("work", state.name(), "outcome", outcome)
				.register(registry);
		}
		FunctionCounter
			.builder("membership.exclusive.abandoned", state.count(RunRecorder.ABANDONED), LongAdder::doubleValue)
			.description("Interrupted runs that will not be repeated")
			.tag("work", state.name())
			.register(registry);
		FunctionCounter
			.builder("membership.exclusive.triggers.missed", state.count(RunRecorder.MISSED), LongAdder::doubleValue)
			.description("Trigger times that had no run")
			.tag("work", state.name())
			.register(registry);
		Gauge.builder("membership.exclusive.interrupted", state, (lock) -> lock.hasAbandonedRun() ? 1 : 0)
			.description("Whether the latest run of a job was interrupted and will not be repeated")
			.tag("work", state.name())
			.register(registry);
		TimeGauge.builder("membership.exclusive.overdue", state, TimeUnit.MILLISECONDS, WorkState::overdueMillis)
			.description("Time for which the most overdue job has been due")
			.tag("work", state.name())
			.register(registry);
	}

}
