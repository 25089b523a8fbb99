package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.CurrentLease;
import io.membership.spring.boot.exclusive.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The state of one run in progress: its lease, and whether it has committed or was
 * interrupted. Any thread may call the methods of {@link Lease}. Only the run's own
 * thread may call the other methods.
 */
final class ExclusiveRun implements Lease {

	private final HeldLease heldLease;

	private final Fence fence;

	private final Job.@Nullable Start start;

	private final boolean hasCronRow;

	private final BooleanSupplier shuttingDown;

	private final @Nullable ExclusiveRun outer = onThisThread();

	private final Instant began = Instant.now();

	private boolean committed;

	private boolean fenced;

	private boolean refused;

	private boolean lostConnection;

	private volatile boolean ended;

	/** The reason why {@link #isValid()} first returned {@code false}. */
	private volatile @Nullable RunEnd stop;

	/**
	 * Creates a run.
	 * @param start {@code null} for a run of the recovery callbacks, which is not
	 * recorded
	 * @param shuttingDown returns whether the job should stop for a shutdown
	 */
	ExclusiveRun(HeldLease heldLease, Fence fence, Job.@Nullable Start start, boolean hasCronRow,
			BooleanSupplier shuttingDown) {
		this.heldLease = heldLease;
		this.fence = fence;
		this.start = start;
		this.hasCronRow = hasCronRow;
		this.shuttingDown = shuttingDown;
	}

	private static @Nullable ExclusiveRun onThisThread() {
		return (CurrentLease.get() instanceof ExclusiveRun run) ? run : null;
	}

	/** Returns the nested runs on the current thread, innermost first. */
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
		return this.heldLease.epoch();
	}

	@Override
	public Instant triggerTime() {
		return (this.start != null) ? Instant.ofEpochMilli(this.start.run().trigger().time()) : this.began;
	}

	@Override
	public int attempt() {
		return (this.start != null) ? this.start.run().trigger().attempt() : 1;
	}

	@Override
	public boolean isValid() {
		if (this.stop == null && !this.ended) {
			if (this.shuttingDown.getAsBoolean()) {
				this.stop = RunEnd.STOPPED_FOR_SHUTDOWN;
			}
			else if (!this.heldLease.mayGoOn()) {
				this.stop = RunEnd.STOPPED;
			}
		}
		return this.stop == null && !this.ended;
	}

	boolean wasAskedToStop() {
		return this.stop != null;
	}

	HeldLease heldLease() {
		return this.heldLease;
	}

	Fence fence() {
		return this.fence;
	}

	Job.@Nullable Start start() {
		return this.start;
	}

	/**
	 * Returns the record that the next commit must mark as committed, or {@code null}.
	 */
	@Nullable RunRecord unmarked() {
		return (this.start != null && !this.committed) ? this.start.run() : null;
	}

	/**
	 * Whether the first commit also marks the trigger time as done in the {@code CRON}
	 * table.
	 */
	boolean marksCronRow() {
		return this.hasCronRow && this.start != null && this.start.run().trigger().cause().equals(Trigger.SCHEDULE);
	}

	/**
	 * Records a commit.
	 * @param isFenced whether the transaction locked the lock's row until the commit
	 */
	void committed(boolean isFenced) {
		this.committed = true;
		this.fenced |= isFenced;
		this.lostConnection = false;
	}

	boolean hasCommitted() {
		return this.committed;
	}

	boolean wasFenced() {
		return this.fenced;
	}

	/** Records that a commit was refused, and ends the lease. */
	void refused() {
		this.refused = true;
		this.heldLease.end();
	}

	void lostConnection() {
		this.lostConnection = true;
	}

	/**
	 * Ends the run, and returns its outcome.
	 * @param failure the exception that the job threw, or {@code null}
	 */
	RunEnd end(@Nullable Throwable failure) {
		this.ended = true;
		CurrentLease.set(this.outer);
		RunEnd asked = this.stop;
		if (asked != null && this.start != null && this.start.canResume()) {
			return asked;
		}
		if (asked != null || this.refused) {
			return RunEnd.STOPPED_FOR_SHUTDOWN.equals(asked) ? RunEnd.SHUTDOWN : RunEnd.LEASE_LOST;
		}
		if (failure == null) {
			// If the connection was lost, the job has caught that exception
			return (this.lostConnection && !this.committed) ? RunEnd.NO_CONNECTION : RunEnd.COMPLETED;
		}
		if (this.lostConnection || ConnectionFailures.isCauseOf(failure)) {
			return RunEnd.NO_CONNECTION;
		}
		if (this.shuttingDown.getAsBoolean()) {
			return RunEnd.SHUTDOWN;
		}
		return this.heldLease.mayGoOn() ? RunEnd.failed(failure) : RunEnd.LEASE_LOST;
	}

	@Override
	public String toString() {
		return work() + ", epoch " + epoch();
	}

}
