package io.membership.spring.boot.autoconfigure.exclusive.internal.fencing;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.exclusive.internal.context.CurrentLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ExclusiveJob;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunTrigger;
import io.membership.spring.boot.exclusive.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The state of one run of an exclusive job that is in progress: its lease, and whether it
 * has committed or was interrupted. Any thread may call the methods of {@link Lease}.
 * Only the thread that runs the job may call the other methods.
 */
public final class ExclusiveRun implements Lease {

	private final HeldLease heldLease;

	private final FencingCheck fence;

	private final ExclusiveJob.@Nullable PendingRun start;

	private final Listener listener;

	private final RunTransactions transactions;

	private final RunFutures futures = new RunFutures();

	private final @Nullable ExclusiveRun outer = onThisThread();

	private final Instant startedAt = Instant.now();

	private final AtomicLong progress = new AtomicLong();

	private volatile boolean committed;

	private volatile boolean expired;

	private boolean fenced;

	private boolean refused;

	private boolean lostConnection;

	private volatile boolean ended;

	/** The reason why {@link #isValid()} first returned {@code false}. */
	private volatile @Nullable RunOutcome stopReason;

	/**
	 * @param start the record of the run's start, or {@code null} for task recovery,
	 * whose runs are not recorded
	 */
	public ExclusiveRun(HeldLease heldLease, FencingCheck fence, ExclusiveJob.@Nullable PendingRun start,
			Listener listener) {
		this.heldLease = heldLease;
		this.fence = fence;
		this.start = start;
		this.listener = listener;
		this.transactions = new RunTransactions(fence);
	}

	private static @Nullable ExclusiveRun onThisThread() {
		return CurrentLease.get(ExclusiveRun.class);
	}

	/** Returns the nested runs on the current thread, innermost first. */
	public static List<ExclusiveRun> allOnThisThread() {
		ExclusiveRun innermost = onThisThread();
		return (innermost != null) ? Stream.iterate(innermost, Objects::nonNull, (run) -> run.outer).toList()
				: List.of();
	}

	@Override
	public String work() {
		return this.heldLease.lockName();
	}

	@Override
	public long epoch() {
		return this.heldLease.epoch();
	}

	@Override
	public Instant triggerTime() {
		return (this.start != null) ? Instant.ofEpochMilli(this.start.run().trigger().time()) : this.startedAt;
	}

	@Override
	public int attempt() {
		return (this.start != null) ? this.start.run().trigger().attempt() : 1;
	}

	@Override
	public boolean isValid() {
		this.progress.incrementAndGet();
		if (this.stopReason == null && !this.ended) {
			RunOutcome reason = this.listener.reasonToStop(this);
			if (reason != null) {
				this.stopReason = reason;
			}
			else if (!this.heldLease.canContinueRun()) {
				this.stopReason = RunOutcome.STOPPED;
			}
		}
		return this.stopReason == null && !this.ended;
	}

	/**
	 * Returns a number that grows with each commit and each check of the lease.
	 * Thread-safe.
	 */
	public long progress() {
		return this.progress.get();
	}

	/** Refuses all further commits, because the time limit has passed. Thread-safe. */
	public void expire() {
		this.expired = true;
	}

	public boolean hasExpired() {
		return this.expired;
	}

	public boolean wasAskedToStop() {
		return this.stopReason != null;
	}

	public HeldLease heldLease() {
		return this.heldLease;
	}

	public RunTransactions transactions() {
		return this.transactions;
	}

	public RunFutures futures() {
		return this.futures;
	}

	FencingCheck fence() {
		return this.fence;
	}

	public ExclusiveJob.@Nullable PendingRun start() {
		return this.start;
	}

	/**
	 * Returns the run's database record if that record must still be marked as committed.
	 * The run's next transaction sets the mark. Returns {@code null} if an earlier
	 * transaction has already set the mark, or if the run has no record.
	 */
	@Nullable RunRecord recordToMark() {
		return (this.start != null && !this.committed) ? this.start.run() : null;
	}

	/**
	 * Returns whether the run's first commit must also update the {@code CRON} table.
	 * That table stores the latest scheduled time for which each cron job has run.
	 */
	boolean marksCronRow() {
		return this.start != null && this.start.hasCronRow()
				&& this.start.run().trigger().cause().equals(RunTrigger.SCHEDULE);
	}

	/**
	 * Records that the run has committed a transaction.
	 * @param isFenced whether the transaction was fenced. A fenced transaction holds a
	 * database row lock on the row of the job's lock until the commit. No other instance
	 * can take over the job during that time.
	 */
	void committed(boolean isFenced) {
		this.progress.incrementAndGet();
		this.committed = true;
		this.fenced |= isFenced;
		this.lostConnection = false;
		this.listener.onCommit(this);
	}

	public boolean hasCommitted() {
		return this.committed;
	}

	public boolean wasFenced() {
		return this.fenced;
	}

	/** Records that a commit was refused, and ends the lease. */
	public void refused() {
		this.refused = true;
		this.heldLease.end(this.expired ? LeaseEndReason.TIME_LIMIT : LeaseEndReason.WRITE_REFUSED);
	}

	void lostConnection() {
		this.lostConnection = true;
	}

	/** Gives the current thread its outer run back, if it is executing this run. */
	public void leaveThread() {
		if (equals(onThisThread())) {
			CurrentLease.set(this.outer);
		}
	}

	/**
	 * Ends the run, and returns its outcome.
	 * @param failure the exception that the job threw, or {@code null}
	 */
	public RunOutcome end(@Nullable Throwable failure) {
		this.ended = true;
		leaveThread();
		RunOutcome requestedStop = this.stopReason;
		if (requestedStop != null && this.start != null && this.start.canResume()) {
			return requestedStop;
		}
		if (RunOutcome.STOPPED_FOR_DECLINING.equals(requestedStop)) {
			return RunOutcome.DECLINED;
		}
		if (requestedStop != null || this.refused) {
			return RunOutcome.STOPPED_FOR_SHUTDOWN.equals(requestedStop) ? RunOutcome.SHUTDOWN : RunOutcome.LEASE_LOST;
		}
		if (failure == null) {
			// The job returned normally, but it may have caught and ignored a connection
			// failure
			return (this.lostConnection && !this.committed) ? RunOutcome.NO_CONNECTION : RunOutcome.COMPLETED;
		}
		if (this.lostConnection || ConnectionFailureClassifier.isCausedByConnection(failure)) {
			return RunOutcome.NO_CONNECTION;
		}
		if (this.listener.isShuttingDown()) {
			return RunOutcome.SHUTDOWN;
		}
		return this.heldLease.canContinueRun() ? RunOutcome.failed(failure) : RunOutcome.LEASE_LOST;
	}

	@Override
	public String toString() {
		return work() + ", epoch " + epoch();
	}

	/** What a run needs from its process. */
	public interface Listener {

		boolean isShuttingDown();

		/**
		 * Returns why the run should stop, so that it can be handed over, or {@code null}
		 * if it should continue.
		 */
		@Nullable RunOutcome reasonToStop(ExclusiveRun run);

		void onCommit(ExclusiveRun run);

	}

}
