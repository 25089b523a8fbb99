package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Reports {@code DOWN} while the application has exclusive jobs and cannot use their
 * database. Overdue and interrupted jobs appear only in the details, because restarting
 * this instance would not fix them.
 */
final class ExclusiveHealthIndicator implements HealthIndicator {

	private final JdbcExclusiveWork work;

	ExclusiveHealthIndicator(JdbcExclusiveWork work) {
		this.work = work;
	}

	@Override
	public Health health() {
		LeaseCoordinator coordinator = this.work.coordinator();
		String problem = (coordinator != null) ? coordinator.session().problem() : null;
		if (problem != null) {
			return Health.down().withDetail("reason", "This instance cannot run exclusive jobs: " + problem).build();
		}
		Health.Builder health = Health.up().withDetail("holds", names(WorkState::isHeld));
		Map.of("overdue", names((state) -> state.overdueMillis() > 0), "interrupted", names(WorkState::hasAbandonedRun))
			.forEach((detail, names) -> {
				if (!names.isEmpty()) {
					health.withDetail(detail, names);
				}
			});
		return health.build();
	}

	private List<String> names(Predicate<WorkState> filter) {
		return this.work.registry().works().stream().filter(filter).map(WorkState::name).toList();
	}

}
