package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import java.time.Duration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.context.CurrentLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.fencing.ExclusiveRun;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.CatchUpScheduler;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ExclusiveJob;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.JobCall;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LocalLockState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.RunRecorder;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import io.membership.spring.boot.exclusive.Lease;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs or skips one call of an exclusive job, on the calling thread. Thread-safe.
 */
public final class JobRunner {

	private static final Logger logger = LoggerFactory.getLogger(JobRunner.class);

	private final LeaseCoordinator coordinator;

	private final RunRecorder recorder;

	private final CatchUpScheduler catchUps;

	private final DatabaseClock clock;

	private final ClusterEventTracing tracing;

	private final Duration lease;

	JobRunner(LeaseCoordinator coordinator, RunRecorder recorder, CatchUpScheduler catchUps, DatabaseClock clock,
			ClusterEventTracing tracing, Duration lease) {
		this.coordinator = coordinator;
		this.recorder = recorder;
		this.catchUps = catchUps;
		this.clock = clock;
		this.tracing = tracing;
		this.lease = lease;
	}

	/**
	 * Runs the job's code if this instance holds the lock and a run is due.
	 * @param call the call of the job, or {@code null} if the run should not be recorded
	 * in the database
	 * @return whether the code ran
	 */
	public <X extends Throwable> boolean run(LocalLockState lock, @Nullable JobCall call, Body<X> body) throws X {
		Lease outer = CurrentLease.get(Lease.class);
		if (outer != null
				|| (call != null && call.job().needsLock(call, this.coordinator.holderLacks(lock, call.job())))) {
			this.coordinator.claim(lock);
		}
		// One execution of a @Scheduled method may call the job several times. Only the
		// first of those calls waits to acquire the lock. A later call is skipped at once
		// if this instance does not hold the lock.
		if (call == null || !call.job().isLaterCall(call) || lock.isHeld()) {
			this.coordinator.requestLock(lock, (call != null) ? call.job() : null);
		}
		ExclusiveRun run = lock.beginRun(() -> isAccepted(call), (held) -> prepare(call, held));
		if (run != null && recordStart(lock, call, run)) {
			executeRun(lock, call, run, body);
			return true;
		}
		if (call != null) {
			skip(lock, call);
		}
		if (outer != null) {
			lock.counter(RunRecorder.MISSED).increment();
			logger.warn("An exclusive job called another @Exclusive method. The call was skipped, because the "
					+ "called method's lock is not available: lock={} outerLock={}. Use the same lock name for both "
					+ "@Exclusive methods.", lock.name(), outer.work());
		}
		return false;
	}

	private boolean isAccepted(@Nullable JobCall call) {
		if (call == null || call.job().schedule() == null) {
			return this.coordinator.acceptsRuns();
		}
		return this.coordinator.acceptsScheduledRuns()
				|| (this.coordinator.isShuttingDown() && call.job().isLaterCall(call) && call.job().hasLoopToFinish());
	}

	private @Nullable ExclusiveRun prepare(@Nullable JobCall call, HeldLease held) {
		ExclusiveJob.PendingRun start = (call != null) ? call.job().start(call, held, this.coordinator.uri()) : null;
		return (call != null && start == null) ? null : new ExclusiveRun(held, this.coordinator.fence(), start,
				call != null && call.job().definition().hasCronRow(), this.coordinator);
	}

	private boolean recordStart(LocalLockState lock, @Nullable JobCall call, ExclusiveRun run) {
		ExclusiveJob.PendingRun start = run.start();
		boolean isRecorded = false;
		try {
			isRecorded = call == null || start == null || this.recorder.start(lock, call, start, run.heldLease());
			return isRecorded;
		}
		finally {
			if (!isRecorded) {
				lock.endRun();
			}
		}
	}

	private <X extends Throwable> void executeRun(LocalLockState lock, @Nullable JobCall call, ExclusiveRun run,
			Body<X> body) throws X {
		Throwable failure = null;
		try {
			CurrentLease.set(run);
			lock.setExecuting(true);
			this.tracing.observeJob("exclusive", lock.name(), () -> body.run(run));
			ExclusiveJob.PendingRun start = run.start();
			lock.onRunReturned(run.wasFenced(), start != null && start.isRepeatedAfterCrash());
		}
		catch (Throwable ex) {
			failure = ex;
			throw ex;
		}
		finally {
			lock.setExecuting(false);
			boolean isFinished = false;
			try {
				isFinished = finish(lock, call, run, run.end(failure));
			}
			finally {
				lock.counter(run.heldLease().hasEnded() ? "lost" : "run").increment();
				lock.endRun();
				boolean isHandedOver = call != null && lock.handOverAfterRunOf(call.job());
				if (isHandedOver || !isFinished || !this.coordinator.acceptsRuns()) {
					this.coordinator.wake();
				}
				this.catchUps.submit(lock);
			}
		}
	}

	/**
	 * Records the end of a run, and returns whether the run needs no further work.
	 * Further work, such as storing the outcome or releasing the lock, is left to the
	 * background thread that renews the lease.
	 */
	private boolean finish(LocalLockState lock, @Nullable JobCall call, ExclusiveRun run, RunOutcome end) {
		if (end.equals(RunOutcome.NO_CONNECTION)) {
			lock.backOff(this.lease);
		}
		ExclusiveJob.PendingRun start = run.start();
		if (call == null || start == null) {
			return !end.isInterrupted();
		}
		RunRecord record = start.run().finish(end, this.clock.millis(), run.hasCommitted());
		boolean isSaved = this.recorder.finish(lock, call.job(), record);
		if (record.isRepeatable()) {
			// Give up the lock, so that the retry must acquire the lock again. The reason
			// is that the run's last commit may still be in progress if the database's
			// response was lost. Acquiring the lock waits until that commit has ended.
			// The retry then knows whether the commit succeeded.
			run.heldLease().end();
		}
		return isSaved;
	}

	private void skip(LocalLockState lock, JobCall call) {
		ExclusiveJob job = call.job();
		RunRecord earlier = job.skipped(call);
		if (earlier != null) {
			// The scheduled method called the job several times. The earlier calls ran,
			// but this call was skipped. Record the run as interrupted. Also record it as
			// committed, so that the earlier calls are not repeated.
			RunOutcome end = this.coordinator.acceptsScheduledRuns() ? RunOutcome.LEASE_LOST : RunOutcome.SHUTDOWN;
			this.recorder.finish(lock, job, earlier.finish(end, this.clock.millis(), true));
			this.coordinator.wake();
		}
		if (job.schedule() == null) {
			lock.stallDetector().onUnscheduledCallSkipped();
		}
		if (this.coordinator.session().snapshot().isHeldWithoutRunHistory(lock.name())) {
			job.forgetUnverifiableTriggers();
		}
		if (!call.isCatchUp()) {
			this.catchUps.submit(lock);
		}
	}

	/** The code of a run. */
	public interface Body<X extends Throwable> {

		void run(ExclusiveRun run) throws X;

	}

}
