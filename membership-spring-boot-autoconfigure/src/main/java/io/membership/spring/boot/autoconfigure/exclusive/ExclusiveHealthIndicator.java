package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Is down while there is exclusive work and its database cannot be used. Overdue and
 * interrupted jobs are only listed, because restarting this instance would not help them.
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
			return Health.down().withDetail("reason", "Exclusive work is not done here: " + problem).build();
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
