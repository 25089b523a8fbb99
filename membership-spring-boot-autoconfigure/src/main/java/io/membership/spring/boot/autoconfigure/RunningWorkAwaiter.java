package io.membership.spring.boot.autoconfigure;

import java.time.Duration;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.BeforeOrAfterNodeLifecycle;
import io.membership.spring.boot.autoconfigure.internal.NodeState;
import io.membership.spring.boot.autoconfigure.internal.ShutdownOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the listeners and request handlers finish at shutdown, while the beans that they
 * use still run. See {@link ShutdownOrder}.
 */
final class RunningWorkAwaiter extends BeforeOrAfterNodeLifecycle {

	static final String TIMEOUT_PROPERTY = "spring.lifecycle.timeout-per-shutdown-phase";

	private static final Logger logger = LoggerFactory.getLogger(RunningWorkAwaiter.class);

	private final Membership membership;

	private final Duration timeout;

	private volatile boolean hasTimedOut;

	RunningWorkAwaiter(Membership membership, Duration timeout, int nodePhase) {
		super(ShutdownOrder.finishPhase(nodePhase));
		this.membership = membership;
		this.timeout = timeout;
	}

	@Override
	public void start() {
		this.hasTimedOut = false;
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		awaitListeners();
	}

	/** Waits for what has arrived so far, unless a listener has already been too slow. */
	void awaitListeners() {
		if (this.hasTimedOut || !NodeState.isRunning(this.membership)) {
			return;
		}
		this.hasTimedOut = !this.membership.awaitListeners(this.timeout);
		if (this.hasTimedOut) {
			logger.warn("The shutdown continues although a listener of cluster events or messages, or a request "
					+ "handler, has not finished within {} ms. Its results may not reach the other instances. Make it "
					+ "faster, or raise '{}'.", this.timeout.toMillis(), TIMEOUT_PROPERTY);
		}
	}

}
