package io.membership.exclusive.simulation.journal;

import io.membership.exclusive.simulation.runtime.SimulatedProcess;

/**
 * One start of the application on a node. Its times are {@link Journal#NEVER} at first.
 */
public final class Instance {

	public final String name;

	public final int node;

	public final Version version;

	public final SimulatedProcess process;

	public final long startedAt;

	/** When its context was refreshed. */
	public long readyAt = Journal.NEVER;

	/** When its context began to close. */
	public long stoppingAt = Journal.NEVER;

	public long endedAt = Journal.NEVER;

	public Instance(String name, int node, Version version, SimulatedProcess process, long startedAt) {
		this.name = name;
		this.node = node;
		this.version = version;
		this.process = process;
		this.startedAt = startedAt;
	}

	/** Returns whether it had started, and had neither begun to stop nor ended. */
	public boolean isUpAt(long time) {
		return this.readyAt <= time && time < Math.min(this.stoppingAt, this.endedAt);
	}

	@Override
	public String toString() {
		return this.name;
	}

	/** What a deployment can change. */
	public record Version(boolean isRelease, boolean isRenamed, boolean isRescheduled) {
	}

}
