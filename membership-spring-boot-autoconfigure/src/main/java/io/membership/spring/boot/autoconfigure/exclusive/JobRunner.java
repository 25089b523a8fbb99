package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;

import io.membership.spring.boot.autoconfigure.internal.CurrentLease;
import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import io.membership.spring.boot.exclusive.Lease;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs or skips one call of an exclusive job, on the caller's thread. Thread-safe.
 */
final class JobRunner {

	private static final Logger logger = LoggerFactory.getLogger(JobRunner.class);

	private final LeaseCoordinator coordinator;

	private final RunRecorder recorder;

	private final CatchUps catchUps;

	private final DatabaseClock clock;

	private final MeshTracing tracing;

	private final Duration lease;

	JobRunner(LeaseCoordinator coordinator, RunRecorder recorder, CatchUps catchUps, DatabaseClock clock,
			MeshTracing tracing, Duration lease) {
		this.coordinator = coordinator;
		this.recorder = recorder;
		this.catchUps = catchUps;
		this.clock = clock;
		this.tracing = tracing;
		this.lease = lease;
	}

	/**
	 * Runs the job's code if this instance holds the lock and the call is due.
	 * @param call {@code null} for a run that is not recorded
	 * @return whether the code ran
	 */
	<X extends Throwable> boolean run(WorkState work, @Nullable JobCall call, Body<X> body) throws X {
		Lease outer = CurrentLease.get();
		if (outer != null) {
			this.coordinator.claim(work);
		}
		// Only the first call of a scheduled method's invocation waits for a lock
		// handover; its later calls are skipped without waiting
		if (call == null || !call.job().isLaterCall(call) || work.isHeld()) {
			this.coordinator.askFor(work, (call != null) ? call.job() : null);
		}
		boolean isScheduled = call != null && call.job().schedule() != null;
		ExclusiveRun run = work.begin(isScheduled ? this.coordinator::isOpenForSchedules : this.coordinator::isOpen,
				(held) -> prepare(call, held));
		if (run != null && recordStart(work, call, run)) {
			perform(work, call, run, body);
			return true;
		}
		if (call != null) {
			skip(work, call);
		}
		if (outer != null) {
			work.count(RunRecorder.MISSED).increment();
			logger.warn(
					"A call within another exclusive job was skipped, because its lock is not available: name={} outer={}."
							+ " Use the same lock name for both.",
					work.name(), outer.work());
		}
		return false;
	}

	private @Nullable ExclusiveRun prepare(@Nullable JobCall call, HeldLease held) {
		Job.Start start = (call != null) ? call.job().start(call, held, this.coordinator.uri()) : null;
		return (call != null && start == null) ? null
				: new ExclusiveRun(held, this.coordinator.fence(), start,
						call != null && call.job().definition().hasCronRow(),
						() -> this.coordinator.asksRunsToStop(held.work()));
	}

	private boolean recordStart(WorkState work, @Nullable JobCall call, ExclusiveRun run) {
		Job.Start start = run.start();
		boolean isRecorded = false;
		try {
			isRecorded = call == null || start == null || this.recorder.start(work, call, start, run.heldLease());
			return isRecorded;
		}
		finally {
			if (!isRecorded) {
				work.end();
			}
		}
	}

	private <X extends Throwable> void perform(WorkState work, @Nullable JobCall call, ExclusiveRun run, Body<X> body)
			throws X {
		Throwable failure = null;
		try {
			CurrentLease.set(run);
			work.setExecuting(true);
			this.tracing.observeWork("exclusive", work.name(), () -> body.run(run));
			work.returned(run.wasFenced());
		}
		catch (Throwable ex) {
			failure = ex;
			throw ex;
		}
		finally {
			work.setExecuting(false);
			boolean isSettled = false;
			try {
				isSettled = finish(work, call, run, run.end(failure));
			}
			finally {
				work.count(run.heldLease().isOver() ? "lost" : "run").increment();
				work.end();
				if (!isSettled || !this.coordinator.isOpen()) {
					this.coordinator.wake();
				}
				this.catchUps.submit(work);
			}
		}
	}

	/**
	 * Records the end of a run, and returns {@code false} if the heartbeat must follow
	 * up.
	 */
	private boolean finish(WorkState work, @Nullable JobCall call, ExclusiveRun run, RunEnd end) {
		if (end.equals(RunEnd.NO_CONNECTION)) {
			work.starve(this.lease);
		}
		Job.Start start = run.start();
		if (call == null || start == null) {
			return !end.isInterrupted();
		}
		RunRecord record = start.run().finish(end, this.clock.millis(), run.hasCommitted());
		boolean isSaved = this.recorder.finish(work, call.job(), record);
		if (record.isRepeatable()) {
			// End the epoch, because only the next epoch can tell whether an
			// unacknowledged commit took effect
			run.heldLease().end();
		}
		return isSaved;
	}

	private void skip(WorkState work, JobCall call) {
		Job job = call.job();
		RunRecord earlier = job.skipped(call);
		if (earlier != null) {
			// A scheduled caller has made only some of its calls. Record the run as
			// interrupted and committed, so that those calls are not repeated.
			RunEnd end = this.coordinator.isOpenForSchedules() ? RunEnd.LEASE_LOST : RunEnd.SHUTDOWN;
			this.recorder.finish(work, job, earlier.finish(end, this.clock.millis(), true));
			this.coordinator.wake();
		}
		if (job.schedule() == null) {
			work.neglect().skippedUnscheduledCall();
		}
		if (this.coordinator.session().snapshot().isHeldUnrecorded(work.name())) {
			job.forgetUnverifiableTriggers();
		}
		if (!call.isCatchUp()) {
			this.catchUps.submit(work);
		}
	}

	/** The code of a run. */
	interface Body<X extends Throwable> {

		void run(ExclusiveRun run) throws X;

	}

}
