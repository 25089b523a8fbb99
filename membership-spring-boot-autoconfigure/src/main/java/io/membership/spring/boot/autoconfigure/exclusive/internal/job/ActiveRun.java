package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ExclusiveJob.PendingRun;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.CronSchedule;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunTrigger;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessResourceFailureException;

/**
 * Takes one run through its {@linkplain Phase phases}, during which it occupies its lock
 * in this process. {@code JobRunner} does each step on the thread of the call, or on the
 * thread that waits for the run's futures. If the run exceeds its time limit, the timer
 * stores it instead. Any thread may read the phase.
 */
public final class ActiveRun {

	private final LocalLockState lock;

	private final HeldLease lease;

	/** Is {@code null} for a run that is not recorded, as with a computed name. */
	private final @Nullable PendingRun pending;

	private final RunRecorder recorder;

	volatile Thread thread = Thread.currentThread();

	volatile Phase phase = Phase.STARTING;

	/**
	 * How long the start of a cron job has waited for the database. As a part of the
	 * run's duration, that time would hide the trigger times that pass meanwhile.
	 */
	private long startDelay;

	public ActiveRun(LocalLockState lock, HeldLease lease, @Nullable PendingRun pending, RunRecorder recorder) {
		this.lock = lock;
		this.lease = lease;
		this.pending = pending;
		this.recorder = recorder;
	}

	public HeldLease lease() {
		return this.lease;
	}

	public @Nullable PendingRun pending() {
		return this.pending;
	}

	/**
	 * Stores the start, and returns whether the job may be called. If not, the run ends.
	 */
	public boolean start() {
		if (this.pending == null) {
			return true;
		}
		boolean isStarted = false;
		try {
			isStarted = this.recorder.start(this.lock, this.pending, this.lease);
			if (!isStarted && this.lock.isPerRun() && this.pending.call().job().definition().schedule() == null) {
				throw new DataAccessResourceFailureException("The run under the lock '" + this.lock.name()
						+ "' did not start, because it could not be recorded in the database");
			}
			return isStarted;
		}
		finally {
			if (!isStarted) {
				end();
			}
		}
	}

	/**
	 * Records that the job's code is about to be called.
	 * @param progress shows whether the run hangs, or is {@code null} with a time limit
	 */
	public void execute(@Nullable LongSupplier progress) {
		if (this.pending != null && this.pending.call().job().schedule() instanceof CronSchedule) {
			this.startDelay = Math.max(0, this.recorder.now() - this.pending.run().started());
		}
		this.phase = Phase.EXECUTING;
		if (progress != null) {
			this.lock.hangDetector().watch((this.pending != null) ? this.pending.call().job() : null, progress);
		}
	}

	/** Records that another thread continues the run, because its call returns. */
	public void moveTo(Thread next) {
		this.lock.hangDetector().replaceThread(this.thread, next);
		this.thread = next;
	}

	/**
	 * Stores the outcome, and ends the run. Returns {@code false} if work remains for the
	 * heartbeat, such as storing the outcome of an interrupted run.
	 */
	public boolean store(RunOutcome outcome, @Nullable Throwable failure, BooleanSupplier hasCommitted) {
		this.phase = Phase.STORING;
		this.lock.hangDetector().stopWatching();
		boolean isLost = this.lease.hasEnded();
		boolean isStored = false;
		try {
			if (outcome.equals(RunOutcome.NO_CONNECTION) || outcome.equals(RunOutcome.TIME_LIMIT)) {
				this.lock.handover().backOff(this.lease.duration());
			}
			if (this.pending == null && this.lock.isPerRun() && outcome.isInterrupted()) {
				this.lease.end(LeaseEndReason.COMMIT_UNCERTAIN);
			}
			isStored = (this.pending != null) ? record(this.pending, outcome, failure, hasCommitted)
					: !outcome.isInterrupted();
			return isStored;
		}
		catch (Error ex) {
			this.lease.end(LeaseEndReason.ERROR);
			throw ex;
		}
		finally {
			this.lock.counter((isLost || (!isStored && this.lease.hasEnded())) ? "lost" : "run").increment();
			end();
		}
	}

	private boolean record(PendingRun start, RunOutcome end, @Nullable Throwable failure,
			BooleanSupplier hasCommitted) {
		long ended = this.recorder.now();
		// The caller of an unscheduled run learns from the exception that nothing was
		// done
		RunOutcome outcome = (failure != null && start.run().trigger().cause().equals(RunTrigger.CALL)
				&& !hasCommitted.getAsBoolean()) ? RunOutcome.failed(failure) : end;
		RunRecord record = start.run()
			.withStartDelayedBy(this.startDelay)
			.finish(outcome, ended, hasCommitted.getAsBoolean());
		boolean isStored = this.recorder.finish(this.lock, start.call().job(), record, end.isInterrupted());
		if (record.isRepeatable() || end.equals(RunOutcome.TIME_LIMIT)) {
			this.lease.end(record.isRepeatable() ? LeaseEndReason.COMMIT_UNCERTAIN : LeaseEndReason.TIME_LIMIT);
		}
		if (isStored) {
			start.call().job().onRunStored(this.recorder.now() - ended);
		}
		return isStored;
	}

	/**
	 * Ends the lease of a run that an error has left unended, and returns whether it had
	 * to.
	 */
	public boolean abandon() {
		synchronized (this.lock) {
			if (this.phase == Phase.ENDED) {
				return false;
			}
			end();
			this.lease.end(LeaseEndReason.ERROR);
			this.lock.hangDetector().stopWatching();
			return true;
		}
	}

	private void end() {
		synchronized (this.lock) {
			this.phase = Phase.ENDED;
			this.lock.notifyAll();
		}
	}

	enum Phase {

		/**
		 * The start is being stored, so that the run counts even if the process crashes.
		 */
		STARTING,

		/** The job's code runs, and each of its commits passes the fencing check. */
		EXECUTING,

		/** The outcome is being stored, or queued for the heartbeat. */
		STORING,

		/** The next run may begin once no outcome is queued, and the lock may move. */
		ENDED

	}

}
