package io.membership.spring.boot.autoconfigure.internal;

import org.springframework.context.SmartLifecycle;

/**
 * Base class for lifecycle beans that start before or after the membership node, and stop
 * in the reverse order. Spring's test framework pauses cached contexts that are not in
 * use. The node keeps running during such a pause, and so do these beans.
 */
public abstract class BeforeOrAfterNodeLifecycle implements SmartLifecycle {

	private final int phase;

	private volatile boolean running;

	protected BeforeOrAfterNodeLifecycle(int phase) {
		this.phase = phase;
	}

	/**
	 * Returns the phase of a bean that starts before the node starts and stops after the
	 * node has left.
	 */
	protected static int phaseBefore(int nodePhase) {
		return (int) Math.max(nodePhase - 1L, Integer.MIN_VALUE);
	}

	/**
	 * Returns the phase of a bean that starts after the node has started and stops before
	 * the node leaves.
	 */
	protected static int phaseAfter(int nodePhase) {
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
