package io.membership.spring.boot.autoconfigure.internal;

import org.springframework.context.SmartLifecycle;

/**
 * A bean that starts and stops in a phase next to that of the node. Like the node, it
 * goes on while tests pause its context.
 */
public abstract class NodeCompanion implements SmartLifecycle {

	private final int phase;

	private volatile boolean running;

	protected NodeCompanion(int phase) {
		this.phase = phase;
	}

	/**
	 * Returns the phase that begins before the node starts, and ends after it has left.
	 */
	protected static int around(int nodePhase) {
		return (int) Math.max(nodePhase - 1L, Integer.MIN_VALUE);
	}

	/**
	 * Returns the phase that begins after the node has started, and ends before it
	 * leaves.
	 */
	protected static int within(int nodePhase) {
		return (int) Math.min(nodePhase + 1L, Integer.MAX_VALUE);
	}

	protected final void setRunning(boolean running) {
		this.running = running;
	}

	@Override
	public final boolean isRunning() {
		return this.running;
	}

	@Override
	public final int getPhase() {
		return this.phase;
	}

	@Override
	public final boolean isPauseable() {
		return false;
	}

}
