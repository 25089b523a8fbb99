package io.membership.spring.boot.autoconfigure.internal.exclusive.integration;

import java.util.function.Supplier;

import org.springframework.context.SmartLifecycle;
import org.springframework.util.function.SingletonSupplier;

/**
 * Opens the session before the web server and the executors start, and ends it after they
 * have stopped. Every task that they begin can therefore be recovered, and no instance
 * recovers a task that they are still finishing.
 */
public final class SessionLifecycle implements SmartLifecycle {

	private final Supplier<JdbcExclusiveWork> exclusiveWork;

	private volatile boolean running;

	/**
	 * Takes a supplier, because a bean dependency would override the lifecycle phases.
	 */
	public SessionLifecycle(Supplier<JdbcExclusiveWork> exclusiveWork) {
		this.exclusiveWork = SingletonSupplier.of(exclusiveWork)::obtain;
	}

	@Override
	public void start() {
		this.exclusiveWork.get().prepare();
		this.running = true;
	}

	@Override
	public void stop() {
		this.running = false;
		this.exclusiveWork.get().stop();
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/**
	 * Starts after and stops before connection pools, which are suspended for a JVM
	 * checkpoint.
	 */
	@Override
	public int getPhase() {
		return 1;
	}

}
