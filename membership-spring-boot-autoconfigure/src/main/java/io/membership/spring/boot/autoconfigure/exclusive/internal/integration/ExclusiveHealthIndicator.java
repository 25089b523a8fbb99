package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.membership.spring.boot.autoconfigure.exclusive.internal.coordination.LeaseCoordinator;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LocalLockState;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Reports {@code DOWN} while the application has exclusive jobs and cannot use their
 * database or its tables. Overdue and interrupted jobs appear only in the details,
 * because restarting this instance would not fix them.
 */
public final class ExclusiveHealthIndicator implements HealthIndicator {

	private final JdbcExclusiveWork exclusiveWork;

	public ExclusiveHealthIndicator(JdbcExclusiveWork exclusiveWork) {
		this.exclusiveWork = exclusiveWork;
	}

	@Override
	public Health health() {
		LeaseCoordinator coordinator = this.exclusiveWork.coordinator();
		String problem = this.exclusiveWork.problem();
		if (problem != null) {
			return Health.down().withDetail("reason", "This instance cannot run exclusive jobs: " + problem).build();
		}
		String damage = (coordinator != null) ? coordinator.session().missingKeys().problem() : null;
		if (damage != null) {
			return Health.down().withDetail("reason", damage).build();
		}
		Health.Builder health = Health.up().withDetail("holds", names(LocalLockState::isHeld));
		Map.of("overdue", names((state) -> state.overdueMillis() > 0), "interrupted",
				names(LocalLockState::hasAbandonedRun))
			.forEach((detail, names) -> {
				if (!names.isEmpty()) {
					health.withDetail(detail, names);
				}
			});
		return health.build();
	}

	private List<String> names(Predicate<LocalLockState> filter) {
		return this.exclusiveWork.registry().locks().stream().filter(filter).map(LocalLockState::name).toList();
	}

}
