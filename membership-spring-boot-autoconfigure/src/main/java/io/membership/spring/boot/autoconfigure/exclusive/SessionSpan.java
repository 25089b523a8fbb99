package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.function.Supplier;

import org.springframework.context.SmartLifecycle;
import org.springframework.util.function.SingletonSupplier;

/**
 * Opens the session before the web server and the executors start, and ends it after they
 * have stopped. Every task that they begin can therefore be recovered, and no instance
 * recovers a task that they are still finishing.
 */
final class SessionSpan implements SmartLifecycle {

	private final Supplier<JdbcExclusiveWork> work;

	private volatile boolean running;

	/**
	 * Takes a supplier, because a bean dependency would override the lifecycle phases.
	 */
	SessionSpan(Supplier<JdbcExclusiveWork> work) {
		this.work = SingletonSupplier.of(work)::obtain;
	}

	@Override
	public void start() {
		this.work.get().prepare();
		this.running = true;
	}

	@Override
	public void stop() {
		this.running = false;
		this.work.get().stop();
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
