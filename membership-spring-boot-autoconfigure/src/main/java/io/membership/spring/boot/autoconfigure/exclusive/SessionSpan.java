package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.function.Supplier;

import org.springframework.context.SmartLifecycle;
import org.springframework.util.function.SingletonSupplier;

/**
 * Lets the session begin before web server and executors start, and end when they have
 * stopped. So all that they begin has an heir, and nobody inherits what they still
 * finish.
 */
final class SessionSpan implements SmartLifecycle {

	private final Supplier<JdbcExclusiveWork> work;

	private volatile boolean running;

	/** The work is not injected, because dependencies override phases. */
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

	/** Within that of pools, which are suspended for a checkpoint. */
	@Override
	public int getPhase() {
		return 1;
	}

}
