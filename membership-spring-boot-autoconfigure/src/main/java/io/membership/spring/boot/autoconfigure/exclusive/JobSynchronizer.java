package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.CronRow;
import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.JobRow;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes the jobs of this process with the job tables: it registers new jobs,
 * closes the runs of former holders, and loads the stored state. Runs on the heartbeat
 * thread, after the lease election.
 */
final class JobSynchronizer {

	private final Session session;

	private final RunStorage runs;

	private final RunRecorder recorder;

	private final WorkRegistry registry;

	private final ApplicationScheduler scheduler;

	/** For each lock, the latest lease under which its run history was trimmed. */
	private final Map<WorkState, HeldLease> trimmed = new HashMap<>();

	JobSynchronizer(Session session, RunStorage runs, RunRecorder recorder, WorkRegistry registry,
			ApplicationScheduler scheduler) {
		this.session = session;
		this.runs = runs;
		this.recorder = recorder;
		this.registry = registry;
		this.scheduler = scheduler;
	}

	void synchronize(Collection<WorkState> works) throws SQLException {
		boolean changed = false;
		for (WorkState work : works) {
			changed |= register(work, this.session.snapshot());
			changed |= closeOrphans(work, this.session.snapshot());
		}
		LeaseSnapshot snapshot = changed ? this.session.read() : this.session.snapshot();
		for (WorkState work : works) {
			update(work, snapshot);
		}
		snapshot.jobs().values().forEach((row) -> discover(row, snapshot));
	}

	private boolean register(WorkState work, LeaseSnapshot snapshot) throws SQLException {
		boolean changed = false;
		for (Job job : work.jobs()) {
			JobDefinition definition = job.definition();
			if (definition.hasCronRow() && !snapshot.crons().containsKey(definition.key())) {
				this.runs.addCronRow(definition);
				changed = true;
			}
			if (this.runs.isAvailable() && !snapshot.jobs().containsKey(definition.key())) {
				this.runs.addJob(definition);
				changed = true;
			}
		}
		return changed;
	}

	/**
	 * Records the unfinished runs of former holders as interrupted. Only the current
	 * holder may do so, because a former holder can still commit until the takeover.
	 */
	private boolean closeOrphans(WorkState work, LeaseSnapshot snapshot) throws SQLException {
		HeldLease lease = lease(work);
		if (lease == null) {
			return false;
		}
		boolean changed = false;
		for (JobRow row : snapshot.jobs(work.name())) {
			RunRecord last = row.history().last();
			if (last != null && last.isUnfinished() && last.epoch() != lease.epoch()) {
				this.recorder.closeOrphan(work, row.name(), last);
				changed = true;
			}
			if (last != null && this.trimmed.get(work) != lease) {
				this.runs.trim(last);
			}
		}
		this.trimmed.put(work, lease);
		return changed;
	}

	private static @Nullable HeldLease lease(WorkState work) {
		HeldLease lease = work.heldLease();
		return (lease != null && !lease.isOver()) ? lease : null;
	}

	private void update(WorkState work, LeaseSnapshot snapshot) {
		for (Job job : work.jobs()) {
			JobDefinition definition = job.definition();
			JobRow row = snapshot.jobs().get(definition.key());
			if (this.runs.isAvailable() ? row == null
					: (definition.hasCronRow() && !snapshot.crons().containsKey(definition.key()))) {
				// The job was added during this heartbeat, so the snapshot does not
				// contain it yet
				continue;
			}
			if (this.scheduler.uptime() >= 0) {
				job.schedulerStarted(this.scheduler.uptime());
			}
			JobHistory stored = (row != null) ? row.history() : job.history();
			job.update(new JobHistory(created(stored, snapshot.crons().get(definition.key())), stored.requested(),
					done(work, definition, snapshot), stored.last()), lease(work), this.runs.isAvailable());
			if (snapshot.isHeldUnrecorded(work.name())) {
				job.forgetUnverifiableTriggers();
			}
		}
	}

	/**
	 * Returns when a job was first deployed. If an earlier version ran the job, that is
	 * before its row in the run history was created.
	 */
	private static long created(JobHistory stored, @Nullable CronRow cron) {
		return (cron != null && cron.done() != 0) ? Math.min(stored.created(), cron.done()) : stored.created();
	}

	private static long done(WorkState work, JobDefinition job, LeaseSnapshot snapshot) {
		return !job.hasCronRow() ? 0
				: snapshot.crons()
					.values()
					.stream()
					.filter((row) -> row.work().equals(work.name()))
					.filter((row) -> row.key().equals(job.key())
							|| (work.job(row.key()) == null && mayBeSameJob(job, snapshot.jobs().get(row.key()))))
					.mapToLong(CronRow::done)
					.max()
					.orElse(0);
	}

	/**
	 * Whether an unknown cron method under the same lock may be this job with an earlier
	 * name or schedule. If so, the trigger times of that method count as done.
	 * @param other the unknown method's row, or {@code null} if only a version without a
	 * run history had that method
	 */
	private static boolean mayBeSameJob(JobDefinition job, @Nullable JobRow other) {
		return other == null || other.name().equals(job.name())
				|| Objects.requireNonNull(job.schedule()).description().equals(other.schedule());
	}

	/**
	 * Registers a job that one of this process's scheduled methods has called on another
	 * instance. A new instance can then resume the job before its own first call. A job
	 * that has been due for a long time is ignored, because the method may no longer call
	 * it.
	 */
	private void discover(JobRow row, LeaseSnapshot snapshot) {
		RunRecord last = row.history().last();
		ScheduledCaller caller = (row.caller() != null) ? this.scheduler.caller(row.caller()) : null;
		if (caller == null || last == null || this.registry.hasJob(row.work(), row.key())) {
			return;
		}
		Schedule schedule = caller.schedule();
		boolean isSameJob = !(schedule instanceof CronSchedule) || schedule.description().equals(row.schedule());
		if (isSameJob && (last.isUnfinished() || last.isRepeatable() || row.history().isRequested(snapshot.now())
				|| schedule.now() - schedule.due(row.history()) < Schedule.HORIZON_MILLIS)) {
			RetryPolicy policy = last.trigger().policy();
			int retries = policy.retries() + last.trigger().attempt() - 1;
			this.registry.job(JobDefinition.ofCaller(row.work(), row.key(), row.name(), caller),
					new RetryPolicy(policy.repetition(), retries));
		}
	}

}
