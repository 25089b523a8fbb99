package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Predicate;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.JobRow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Stores the start and the end of runs, and reports them in the log and the counters.
 * Thread-safe.
 */
final class RunRecorder {

	/** The counter of interrupted runs that will not be repeated. */
	static final String ABANDONED = "abandoned";

	/** The counter of trigger times without a run. */
	static final String MISSED = "missed";

	private static final Logger logger = LoggerFactory.getLogger(RunRecorder.class);

	private final LeaseStorage storage;

	private final RunStorage runs;

	private final DatabaseClock clock;

	/** Tests whether a lock has an unfinished Spring Batch job that will be restarted. */
	private final Predicate<String> hasRestartableTask;

	RunRecorder(LeaseStorage storage, RunStorage runs, DatabaseClock clock, Predicate<String> hasRestartableTask) {
		this.storage = storage;
		this.runs = runs;
		this.clock = clock;
		this.hasRestartableTask = hasRestartableTask;
	}

	/**
	 * Stores the start of a run before the job is called, so that a run that kills its
	 * process still counts as an attempt.
	 * @return whether the job may be called
	 */
	boolean start(WorkState work, JobCall call, Job.Start start, HeldLease lease) {
		RunRecord run = start.run();
		String name = call.job().definition().name();
		try {
			if (this.runs.isAvailable() && !this.runs.start(run, lease.key())) {
				lease.end();
				return false;
			}
		}
		catch (SQLException ex) {
			if (!(ex instanceof KeptConnection.NotSentException)) {
				// The row may have been written despite the error. End the epoch, so that
				// the next epoch rereads the history.
				lease.end();
			}
			logger.warn("A run of an exclusive job was skipped, because its start could not be recorded:"
					+ " name={} job={} error={}", work.name(), name, Session.describe(ex));
			return false;
		}
		call.job().started(call, run);
		Instant triggerTime = Instant.ofEpochMilli(run.trigger().time());
		if (start.lostTriggers() > 0) {
			work.count(MISSED).add(start.lostTriggers());
			logger.warn(
					"An exclusive job has missed trigger times, which are not caught up: name={} job={} missed={}"
							+ " nextTrigger={}. No instance could run it at those times.",
					work.name(), name, start.lostTriggers(), triggerTime);
		}
		boolean isRoutine = run.trigger().attempt() == 1 && !run.trigger().cause().equals(Trigger.REQUEST)
				&& !(call.isCatchUp() && call.job().schedule() instanceof CronSchedule);
		if (!isRoutine) {
			logger.info("Starting an exclusive job outside its schedule: name={} job={} cause={} trigger={} attempt={}",
					work.name(), name, run.trigger().cause(), triggerTime, run.trigger().attempt());
		}
		return true;
	}

	/**
	 * Stores the end of a run, or queues it for the heartbeat.
	 * @return whether the end has been stored
	 */
	boolean finish(WorkState work, Job job, RunRecord run) {
		job.ended(run);
		// Queue the end of an interrupted run, because its commit may still be in
		// progress and lock the run's row
		if (!run.isInterrupted()) {
			try {
				save(work, run);
				return true;
			}
			catch (SQLException ex) {
				logger.debug("The end of a run will be recorded later: name={}", work.name(), ex);
			}
		}
		work.unsaved().add(run);
		return false;
	}

	/** Stores the queued ends of runs. Runs on the heartbeat thread. */
	void flush(WorkState work) throws SQLException {
		if (work.unsaved().isEmpty() || isInCommit(work)) {
			return;
		}
		for (RunRecord run = work.unsaved().peek(); run != null; run = work.unsaved().peek()) {
			save(work, run);
			work.unsaved().remove();
		}
	}

	private boolean isInCommit(WorkState work) throws SQLException {
		// Also check that the row exists, because a deleted row looks locked too
		return this.storage.isLocked(work.name()) && this.storage.read().works().containsKey(work.name());
	}

	private void save(WorkState work, RunRecord run) throws SQLException {
		Job job = Objects.requireNonNull(work.job(run.job()));
		RunEnd end = Objects.requireNonNull(run.end());
		if (job.definition().hasCronRow() && run.trigger().cause().equals(Trigger.SCHEDULE) && !run.committed()
				&& !end.isInterrupted()) {
			this.runs.markDone(run, work.name());
		}
		String name = job.definition().name();
		if (!this.runs.isAvailable()) {
			report(work, name, run);
			return;
		}
		// Reread the row, because only the database knows whether an unacknowledged
		// commit took effect
		RunRecord stored = end.isInterrupted() ? latest(run.job()) : null;
		this.runs.finish(run);
		if (stored != null && (stored.sequence() != run.sequence() || RunEnd.HOLDER_GONE.equals(stored.end()))) {
			logger.info(
					"A run that had lost its lock has ended: name={} job={} trigger={} reason={}."
							+ " The current holder decides whether it is repeated.",
					work.name(), name, Instant.ofEpochMilli(run.trigger().time()), end.reason());
		}
		else {
			report(work, name, run.finish(end, run.ended(), stored != null && stored.committed()));
		}
	}

	private @Nullable RunRecord latest(String job) throws SQLException {
		JobRow row = this.storage.read().jobs().get(job);
		return (row != null) ? row.history().last() : null;
	}

	/** Marks a former holder's unfinished run as interrupted. */
	void closeOrphan(WorkState work, String name, RunRecord run) throws SQLException {
		RunRecord closed = run.finish(RunEnd.HOLDER_GONE, this.clock.millis(), false);
		if (this.runs.close(closed)) {
			report(work, name, closed);
		}
	}

	private void report(WorkState work, String name, RunRecord run) {
		RunEnd end = Objects.requireNonNull(run.end());
		work.count(end.outcome()).increment();
		if (!end.isInterrupted()) {
			return;
		}
		String details = "name=%s job=%s trigger=%s attempt=%d holder=%s reason=%s committed=%s".formatted(work.name(),
				name, Instant.ofEpochMilli(run.trigger().time()), run.trigger().attempt(), run.holder(), end.reason(),
				run.committed());
		if (run.isRepeatable()) {
			logger.atLevel(end.equals(RunEnd.STOPPED_FOR_SHUTDOWN) ? Level.INFO : Level.WARN)
				.log("A run of an exclusive job was interrupted and will be repeated: {}", details);
		}
		else {
			work.count(ABANDONED).increment();
			if (this.hasRestartableTask.test(work.name())) {
				logger.warn("A run of an exclusive job was interrupted and left a Spring Batch job unfinished: {}."
						+ " The lock holder restarts that Batch job once the interrupted process has ended."
						+ " Check whether the method had other steps after the Batch job, because they do not run.",
						details);
			}
			else {
				logger.warn("A run of an exclusive job was interrupted and will not be repeated: {}. {}", details,
						advice(run));
			}
		}
	}

	private static String advice(RunRecord run) {
		RetryPolicy.Repetition repetition = run.trigger().policy().repetition();
		if (repetition == RetryPolicy.Repetition.NEVER) {
			return "Its work may be incomplete. Only scheduled jobs with catchUp = true are repeated.";
		}
		return (run.trigger().policy().retries() == 0)
				? "It has no retry left. Remove the cause, then start the job again."
				: "Its work may be incomplete. Set @Exclusive(resumable = true) if the job can safely run again.";
	}

}
