package io.membership.spring.boot.autoconfigure;

import io.membership.spring.boot.autoconfigure.internal.BeforeOrAfterNodeLifecycle;

/**
 * Tells {@link MembershipLifecycle} that the whole context is stopping, so that it leaves
 * the stop of the node to {@link NodeStopper}. A program that stops only the lifecycle
 * bean still stops the node. Spring stops this bean first, because it depends on both.
 */
final class NodeStopDeferrer extends BeforeOrAfterNodeLifecycle {

	private final MembershipLifecycle lifecycle;

	private final NodeStopper stopper;

	NodeStopDeferrer(MembershipLifecycle lifecycle, NodeStopper stopper) {
		super(lifecycle.getPhase());
		this.lifecycle = lifecycle;
		this.stopper = stopper;
	}

	@Override
	public void start() {
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		this.lifecycle.setStopDeferred(this.stopper.isRunning());
	}

}
