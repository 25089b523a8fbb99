package io.membership.spring.boot.autoconfigure;

import java.util.function.Supplier;

import io.membership.spring.boot.autoconfigure.internal.BeforeOrAfterNodeLifecycle;
import io.membership.spring.boot.autoconfigure.internal.ShutdownOrder;

/**
 * Stops the node in the last lifecycle phase, long after {@link MembershipLifecycle} has
 * announced the leave. See {@link ShutdownOrder}.
 */
final class NodeStopper extends BeforeOrAfterNodeLifecycle {

	private final Supplier<MembershipLifecycle> lifecycle;

	/**
	 * Creates a stopper. It must have no bean dependency on the lifecycle, because Spring
	 * would then start the node in this bean's phase.
	 */
	NodeStopper(Supplier<MembershipLifecycle> lifecycle) {
		super(ShutdownOrder.STOP_PHASE);
		this.lifecycle = lifecycle;
	}

	@Override
	public void start() {
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		MembershipLifecycle node = this.lifecycle.get();
		node.setStopDeferred(false);
		if (node.isRunning()) {
			node.stop(() -> {
			});
		}
	}

}
