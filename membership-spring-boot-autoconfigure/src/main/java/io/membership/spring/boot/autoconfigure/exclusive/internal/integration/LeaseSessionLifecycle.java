package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import java.util.function.Supplier;

import io.membership.spring.boot.autoconfigure.internal.MemoizingSupplier;

import org.springframework.context.SmartLifecycle;

/**
 * Opens and ends this process's session. A session is the database row that shows other
 * instances that the process is alive. When a session ends, another instance recovers the
 * unfinished tasks of the process.
 * <p>
 * The session opens before the web server and the executors start, so that all their
 * tasks can be recovered. The session ends after they have stopped, so that no task is
 * recovered while it is still running.
 */
public final class LeaseSessionLifecycle implements SmartLifecycle {

	private final Supplier<JdbcExclusiveWork> exclusiveWork;

	private volatile boolean running;

	/**
	 * Creates an instance. The parameter is a supplier, to avoid a bean dependency on
	 * {@link JdbcExclusiveWork}. With a dependency, Spring would start and stop the two
	 * beans in dependency order, and ignore their lifecycle phases.
	 */
	public LeaseSessionLifecycle(Supplier<JdbcExclusiveWork> exclusiveWork) {
		this.exclusiveWork = new MemoizingSupplier<>(exclusiveWork);
	}

	@Override
	public void start() {
		this.exclusiveWork.get().prepare();
		this.running = true;
	}

	@Override
	public void stop() {
		this.running = false;
		this.exclusiveWork.get().finish();
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/**
	 * Returns a phase in which this bean starts after the connection pools and stops
	 * before them. This bean needs a database connection to open the session and to end
	 * it. Spring suspends the pools for a JVM checkpoint, so the session must end first.
	 */
	@Override
	public int getPhase() {
		return 1;
	}

}
