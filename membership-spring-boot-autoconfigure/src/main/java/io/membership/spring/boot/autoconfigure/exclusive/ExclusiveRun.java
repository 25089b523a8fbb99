package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.CurrentLease;
import io.membership.spring.boot.exclusive.Lease;
import org.jspecify.annotations.Nullable;

/**
 * One run of some work. Any thread may use it as a lease; the rest is for its own.
 */
final class ExclusiveRun implements Lease {

	private final HeldLease heldLease;

	private final Fence fence;

	private final @Nullable ExclusiveRun outer = onThisThread();

	private CronJob.@Nullable Turn turn;

	private boolean guarded;

	private volatile boolean ended;

	private volatile boolean cutShort;

	ExclusiveRun(HeldLease heldLease, Fence fence, CronJob.@Nullable Turn turn) {
		this.heldLease = heldLease;
		this.fence = fence;
		this.turn = turn;
	}

	private static @Nullable ExclusiveRun onThisThread() {
		return (CurrentLease.get() instanceof ExclusiveRun run) ? run : null;
	}

	/** Returns the runs of this thread, the innermost first. */
	static List<ExclusiveRun> all() {
		ExclusiveRun innermost = onThisThread();
		return (innermost != null) ? Stream.iterate(innermost, Objects::nonNull, (run) -> run.outer).toList()
				: List.of();
	}

	@Override
	public String work() {
		return this.heldLease.work();
	}

	@Override
	public long epoch() {
		return this.heldLease.row().epoch();
	}

	@Override
	public boolean isValid() {
		boolean isValid = !this.ended && this.heldLease.mayGoOn();
		if (!isValid) {
			cutShort();
		}
		return isValid;
	}

	/** Takes in that the run was told to stop, or is without a connection. */
	void cutShort() {
		this.cutShort = true;
	}

	boolean isCutShort() {
		return this.cutShort;
	}

	HeldLease heldLease() {
		return this.heldLease;
	}

	Fence fence() {
		return this.fence;
	}

	/** Returns the turn that the next commit marks as done. */
	CronJob.@Nullable Turn unmarked() {
		return this.turn;
	}

	/** Takes in that a guarded transaction was committed. */
	void committed() {
		this.guarded = true;
		this.turn = null;
	}

	boolean wasGuarded() {
		return this.guarded;
	}

	void end() {
		this.ended = true;
		CurrentLease.set(this.outer);
	}

	@Override
	public String toString() {
		return work() + ", epoch " + epoch();
	}

}
