package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.coordination.LeaseCoordinator;
import io.membership.spring.boot.autoconfigure.internal.ShutdownOrder;
import io.membership.support.Identity;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Asks running exclusive jobs to stop as soon as the context begins to close. This
 * listener runs first, because other listeners and lifecycle beans could use up the time
 * that is available for a graceful shutdown.
 */
public final class JobShutdownListener implements ApplicationListener<ContextClosedEvent>, Ordered {

	private final ApplicationContext context;

	public JobShutdownListener(ApplicationContext context) {
		this.context = context;
	}

	@Override
	public void onApplicationEvent(ContextClosedEvent event) {
		// The events of child contexts also arrive here
		if (Identity.isSame(event.getApplicationContext(), this.context)) {
			LeaseCoordinator coordinator = this.context.getBean(JdbcExclusiveWork.class).coordinator();
			if (coordinator != null) {
				coordinator.beginShutdown();
			}
		}
	}

	@Override
	public boolean supportsAsyncExecution() {
		return false;
	}

	@Override
	public int getOrder() {
		return ShutdownOrder.WITHDRAW;
	}

}
