package io.membership.spring.boot.autoconfigure.jdbc;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Function;

import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.NodeState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Regularly checks whether another process writes this node's row in the seed table. The
 * seed lookups are too rare for two processes to detect each other within a minute.
 */
final class SeedRowMonitor {

	/** Both processes observe each other twice within three intervals. */
	static final Duration INTERVAL = Duration.ofSeconds(10);

	private static final Logger logger = LoggerFactory.getLogger(SeedRowMonitor.class);

	private final JdbcSeedProvider provider;

	private final Membership membership;

	private final Executor afterInterval;

	SeedRowMonitor(JdbcSeedProvider provider, Membership membership, Function<Duration, Executor> delayedExecutors) {
		this.provider = provider;
		this.membership = membership;
		this.afterInterval = delayedExecutors.apply(INTERVAL);
	}

	/** Starts the checks, which end when the executor discards its tasks. */
	void start() {
		this.afterInterval.execute(this::check);
	}

	private void check() {
		try {
			// A node that has left and is still finishing leaves the row to its successor
			if (NodeState.isRunning(this.membership) && this.membership.myself().status() != MemberStatus.LEFT) {
				this.provider.checkRow();
			}
		}
		catch (RuntimeException ex) {
			// The next seed lookup warns if the database stays unavailable
			logger.debug("Could not check this node's row in the {}", this.provider, ex);
		}
		start();
	}

}
