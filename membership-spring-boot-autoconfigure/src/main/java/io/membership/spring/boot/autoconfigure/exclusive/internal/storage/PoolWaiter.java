package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.Connection;

import javax.sql.DataSource;

import io.membership.concurrent.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.support.JdbcUtils;

/**
 * Waits for a pooled connection on at most one thread, so that the
 * {@link DedicatedConnection} can try logins meanwhile. Thread-safe.
 */
final class PoolWaiter {

	private static final Logger logger = LoggerFactory.getLogger(PoolWaiter.class);

	private final DataSource pool;

	private @Nullable Thread thread;

	private boolean isWanted;

	private @Nullable Connection served;

	PoolWaiter(DataSource pool) {
		this.pool = pool;
	}

	/** Returns whether the pool has served a connection. If not, the thread waits. */
	synchronized boolean request() {
		this.isWanted = true;
		if (this.served == null && this.thread == null) {
			Thread started = Threads.create("membership-exclusive-pool", this::await);
			started.start();
			this.thread = started;
		}
		return this.served != null;
	}

	/** Ends the wait, and hands over the connection if the pool has served one. */
	synchronized @Nullable Connection stop() {
		this.isWanted = false;
		if (this.thread != null) {
			this.thread.interrupt();
		}
		Connection taken = this.served;
		this.served = null;
		return taken;
	}

	private void await() {
		Connection pooled = null;
		boolean isSpare = false;
		try {
			pooled = this.pool.getConnection();
			// Spring's lazy proxy asks the pool only at such a call
			pooled.getNetworkTimeout();
			// The application keeps the last one, which the pool cannot replace now
			isSpare = new PoolBypass(this.pool, null, null).hasAtLeast(2);
		}
		catch (Throwable ex) {
			logger.debug("The pool has not served a connection", ex);
		}
		synchronized (this) {
			this.thread = null;
			if (isSpare && this.isWanted) {
				this.served = pooled;
				return;
			}
		}
		JdbcUtils.closeConnection(pooled);
	}

}
