package io.membership.spring.boot.autoconfigure.internal.exclusive.job;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import io.membership.spring.boot.autoconfigure.internal.exclusive.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.internal.exclusive.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.CronSchedule;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobSchedule;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RetryPolicy;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.ScheduledCaller;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.SchedulerAccessor;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.StoredJobState;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.LeaseSnapshot;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.LeaseSnapshot.CronRow;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.LeaseSnapshot.JobRow;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.RunHistoryStorage;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes the jobs of this process with the job tables: it registers new jobs,
 * closes the runs of former holders, and loads the stored state. Runs on the heartbeat
 * thread, after the lease election.
 */
public final class JobStateSynchronizer {

	private final LeaseSession session;

	private final RunHistoryStorage runs;

	private final RunRecorder recorder;

	private final LockRegistry registry;

	private final SchedulerAccessor scheduler;

	/** For each lock, the latest lease under which its run history was trimmed. */
	private final Map<LocalLockState, HeldLease> trimmed = new HashMap<>();

	public JobStateSynchronizer(LeaseSession session, RunHistoryStorage runs, RunRecorder recorder,
			LockRegistry registry, SchedulerAccessor scheduler) {
		this.session = session;
		this.runs = runs;
		this.recorder = recorder;
		this.registry = registry;
		this.scheduler = scheduler;
	}

	public void synchronize(Collection<LocalLockState> locks) throws SQLException {
		boolean changed = false;
		for (LocalLockState lock : locks) {
			changed |= register(lock, this.session.snapshot());
			changed |= closeOrphans(lock, this.session.snapshot());
		}
		LeaseSnapshot snapshot = changed ? this.session.read() : this.session.snapshot();
		for (LocalLockState lock : locks) {
			update(lock, snapshot);
		}
		snapshot.jobs().values().forEach((row) -> discover(row, snapshot));
	}

	private boolean register(LocalLockState lock, LeaseSnapshot snapshot) throws SQLException {
		boolean changed = false;
		for (ExclusiveJob job : lock.jobs()) {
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
	private boolean closeOrphans(LocalLockState lock, LeaseSnapshot snapshot) throws SQLException {
		HeldLease lease = lease(lock);
		if (lease == null) {
			return false;
		}
		boolean changed = false;
		for (JobRow row : snapshot.jobs(lock.name())) {
			RunRecord last = row.history().last();
			if (last != null && last.isUnfinished() && last.epoch() != lease.epoch()) {
				this.recorder.closeOrphan(lock, row.name(), last);
				changed = true;
			}
			if (last != null && this.trimmed.get(lock) != lease) {
				this.runs.trim(last);
			}
		}
		this.trimmed.put(lock, lease);
		return changed;
	}

	private static @Nullable HeldLease lease(LocalLockState lock) {
		HeldLease lease = lock.heldLease();
		return (lease != null && !lease.hasEnded()) ? lease : null;
	}

	private void update(LocalLockState lock, LeaseSnapshot snapshot) {
		for (ExclusiveJob job : lock.jobs()) {
			JobDefinition definition = job.definition();
			JobRow row = snapshot.jobs().get(definition.key());
			if (this.runs.isAvailable() ? row == null
					: (definition.hasCronRow() && !snapshot.crons().containsKey(definition.key()))) {
				// The job was added during this heartbeat, so the snapshot does not
				// contain it yet
				continue;
			}
			if (this.scheduler.uptimeMillis() >= 0) {
				job.schedulerStarted(this.scheduler.uptimeMillis());
			}
			StoredJobState stored = (row != null) ? row.history() : job.history();
			job.update(new StoredJobState(created(stored, snapshot.crons().get(definition.key())), stored.requested(),
					done(lock, definition, snapshot), stored.last()), lease(lock), this.runs.isAvailable());
			if (snapshot.isHeldUnrecorded(lock.name())) {
				job.forgetUnverifiableTriggers();
			}
		}
	}

	/**
	 * Returns when a job was first deployed. If an earlier version ran the job, that is
	 * before its row in the run history was created.
	 */
	private static long created(StoredJobState stored, @Nullable CronRow cron) {
		return (cron != null && cron.done() != 0) ? Math.min(stored.created(), cron.done()) : stored.created();
	}

	private static long done(LocalLockState lock, JobDefinition job, LeaseSnapshot snapshot) {
		return !job.hasCronRow() ? 0
				: snapshot.crons()
					.values()
					.stream()
					.filter((row) -> row.lockName().equals(lock.name()))
					.filter((row) -> row.key().equals(job.key())
							|| (lock.job(row.key()) == null && mayBeSameJob(job, snapshot.jobs().get(row.key()))))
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
		if (caller == null || last == null || this.registry.hasJob(row.lockName(), row.key())) {
			return;
		}
		JobSchedule schedule = caller.schedule();
		boolean isSameJob = !(schedule instanceof CronSchedule) || schedule.description().equals(row.schedule());
		if (isSameJob && (last.isUnfinished() || last.isRepeatable() || row.history().isRequested(snapshot.now())
				|| schedule.now() - schedule.due(row.history()) < JobSchedule.HORIZON_MILLIS)) {
			RetryPolicy policy = last.trigger().policy();
			int retries = policy.retries() + last.trigger().attempt() - 1;
			this.registry.job(JobDefinition.ofCaller(row.lockName(), row.key(), row.name(), caller),
					new RetryPolicy(policy.repetition(), retries));
		}
	}

}
