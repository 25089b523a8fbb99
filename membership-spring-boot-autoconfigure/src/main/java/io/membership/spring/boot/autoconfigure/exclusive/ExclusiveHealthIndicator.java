package io.membership.spring.boot.autoconfigure.exclusive;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Is down while there is exclusive work and its database cannot be used. That another
 * process holds the work is no fault.
 */
final class ExclusiveHealthIndicator implements HealthIndicator {

	private final JdbcExclusiveWork work;

	ExclusiveHealthIndicator(JdbcExclusiveWork work) {
		this.work = work;
	}

	@Override
	public Health health() {
		LeaseCoordinator coordinator = this.work.coordinator();
		String problem = (coordinator != null) ? coordinator.session.problem() : null;
		if (problem != null) {
			return Health.down().withDetail("reason", "Exclusive work is not done here: " + problem).build();
		}
		return Health.up()
			.withDetail("holds", this.work.works().stream().filter(WorkState::isHeld).map(WorkState::name).toList())
			.build();
	}

}
