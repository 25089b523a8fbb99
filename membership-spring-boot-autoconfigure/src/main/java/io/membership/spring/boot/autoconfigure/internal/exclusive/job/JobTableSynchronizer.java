package io.membership.spring.boot.autoconfigure.internal.exclusive.job;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import io.membership.spring.boot.autoconfigure.internal.exclusive.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.internal.exclusive.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.CronSchedule;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobSchedule;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.ScheduledCaller;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.SchedulerAccessor;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.StoredJobState;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.ExclusiveTablesSnapshot.CronRow;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.ExclusiveTablesSnapshot.JobRow;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.RunHistoryStorage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the exclusive jobs of this process in sync with the job tables in the database.
 * It inserts rows for new jobs, and loads each job's stored state. If a former lock
 * holder has left a run unfinished, this class marks the run as interrupted. It is called
 * about once per second, after the lease has been renewed and locks have been acquired or
 * released.
 */
public final class JobTableSynchronizer {

	private final LeaseSession session;

	private final RunHistoryStorage runHistory;

	private final RunRecorder recorder;

	private final LockRegistry registry;

	private final SchedulerAccessor scheduler;

	/**
	 * Remembers when this process last deleted the old runs of each lock. The value is
	 * the lease under which the runs were deleted. A lease represents one acquisition of
	 * the lock. Old runs are deleted only once per lease.
	 */
	private final Map<LocalLockState, HeldLease> lastTrimmedLease = new HashMap<>();

	public JobTableSynchronizer(LeaseSession session, RunHistoryStorage runHistory, RunRecorder recorder,
			LockRegistry registry, SchedulerAccessor scheduler) {
		this.session = session;
		this.runHistory = runHistory;
		this.recorder = recorder;
		this.registry = registry;
		this.scheduler = scheduler;
	}

	public void synchronize(Collection<LocalLockState> locks) throws SQLException {
		boolean changed = false;
		for (LocalLockState lock : locks) {
			changed |= register(lock, this.session.snapshot());
			changed |= closeRunsOfFormerHolders(lock, this.session.snapshot());
		}
		ExclusiveTablesSnapshot snapshot = changed ? this.session.read() : this.session.snapshot();
		for (LocalLockState lock : locks) {
			update(lock, snapshot);
		}
		snapshot.jobs().values().forEach((row) -> registerJobSeenElsewhere(row, snapshot));
	}

	private boolean register(LocalLockState lock, ExclusiveTablesSnapshot snapshot) throws SQLException {
		boolean changed = false;
		for (ExclusiveJob job : lock.jobs()) {
			JobDefinition definition = job.definition();
			if (definition.hasCronRow() && !snapshot.crons().containsKey(definition.key())) {
				this.runHistory.addCronRow(definition);
				changed = true;
			}
			if (this.runHistory.isAvailable() && !snapshot.jobs().containsKey(definition.key())) {
				this.runHistory.addJob(definition);
				changed = true;
			}
		}
		return changed;
	}

	/**
	 * Marks the runs that former lock holders left unfinished as interrupted. This
	 * process does so only after it has acquired the lock. Until then, the former holder
	 * could still commit and finish its run.
	 */
	private boolean closeRunsOfFormerHolders(LocalLockState lock, ExclusiveTablesSnapshot snapshot)
			throws SQLException {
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
			if (last != null && this.lastTrimmedLease.get(lock) != lease) {
				this.runHistory.trim(last);
			}
		}
		this.lastTrimmedLease.put(lock, lease);
		return changed;
	}

	private static @Nullable HeldLease lease(LocalLockState lock) {
		HeldLease lease = lock.heldLease();
		return (lease != null && !lease.hasEnded()) ? lease : null;
	}

	private void update(LocalLockState lock, ExclusiveTablesSnapshot snapshot) {
		for (ExclusiveJob job : lock.jobs()) {
			JobDefinition definition = job.definition();
			JobRow row = snapshot.jobs().get(definition.key());
			if (this.runHistory.isAvailable() ? row == null
					: (definition.hasCronRow() && !snapshot.crons().containsKey(definition.key()))) {
				// The job was added during this heartbeat, so the snapshot does not
				// contain it yet
				continue;
			}
			if (this.scheduler.uptimeMillis() >= 0) {
				job.schedulerStarted(this.scheduler.uptimeMillis());
			}
			StoredJobState stored = (row != null) ? row.history() : job.history();
			job.update(
					new StoredJobState(firstDeployedAt(stored, snapshot.crons().get(definition.key())),
							stored.requested(), lastDoneTriggerTime(lock, definition, snapshot), stored.last()),
					lease(lock), this.runHistory.isAvailable());
			if (snapshot.isHeldWithoutRunHistory(lock.name())) {
				job.forgetUnverifiableTriggers();
			}
		}
	}

	/**
	 * Returns when a job was first deployed. Normally, the result is the creation time of
	 * the job's row in the job table.
	 * <p>
	 * An older release of this library may have run the job before that row existed. Such
	 * a release records its runs only in the cron table. The time in the cron table is
	 * therefore used if it is earlier.
	 */
	private static long firstDeployedAt(StoredJobState stored, @Nullable CronRow cron) {
		return (cron != null && cron.lastDoneTriggerTime() != 0)
				? Math.min(stored.created(), cron.lastDoneTriggerTime()) : stored.created();
	}

	private static long lastDoneTriggerTime(LocalLockState lock, JobDefinition job, ExclusiveTablesSnapshot snapshot) {
		return !job.hasCronRow() ? 0
				: snapshot.crons()
					.values()
					.stream()
					.filter((row) -> row.lockName().equals(lock.name()))
					.filter((row) -> row.key().equals(job.key())
							|| (lock.job(row.key()) == null && mayBeSameJob(job, snapshot.jobs().get(row.key()))))
					.mapToLong(CronRow::lastDoneTriggerTime)
					.max()
					.orElse(0);
	}

	/**
	 * Returns whether a stored cron job may be an earlier version of the given job. The
	 * two jobs are assumed to be the same if they have the same name or the same
	 * schedule.
	 * <p>
	 * A job gets a new database key when its method is renamed or its cron expression
	 * changes. For example, suppose that a daily job has run at 02:00, and a deployment
	 * at 02:10 renames its method. This check keeps the renamed job from running again
	 * for 02:00.
	 * <p>
	 * Older releases of this library write no row to the job table. A stored job without
	 * a row is always assumed to be the same job.
	 * @param other the stored job's row in the job table, or {@code null} if it has no
	 * row
	 */
	private static boolean mayBeSameJob(JobDefinition job, @Nullable JobRow other) {
		return other == null || other.name().equals(job.name())
				|| Objects.requireNonNull(job.schedule()).description().equals(other.schedule());
	}

	/**
	 * Registers a job that so far has run only on other instances.
	 * <p>
	 * This applies to a {@code @Scheduled} method that calls exclusive code in another
	 * bean. Normally, this process learns about such a job only when the scheduled method
	 * first calls the exclusive code. Registering the job from its database row lets a
	 * new instance resume an interrupted run before that first call.
	 * <p>
	 * A job is not registered if it is more than an hour overdue, because the application
	 * may have changed and may no longer call the job. This limit does not apply if the
	 * job's last run is unfinished, a retry is pending, or an operator has requested a
	 * run.
	 */
	private void registerJobSeenElsewhere(JobRow row, ExclusiveTablesSnapshot snapshot) {
		RunRecord last = row.history().last();
		ScheduledCaller caller = (row.caller() != null) ? this.scheduler.caller(row.caller()) : null;
		if (caller == null || last == null || this.registry.hasJob(row.lockName(), row.key())) {
			return;
		}
		JobSchedule schedule = caller.schedule();
		boolean isSameJob = !(schedule instanceof CronSchedule) || schedule.description().equals(row.schedule());
		if (isSameJob && (last.isUnfinished() || last.isRepeatable() || row.history().isRequested(snapshot.now())
				|| schedule.now() - schedule.due(row.history()) < JobSchedule.HORIZON_MILLIS)) {
			InterruptedRunPolicy policy = last.trigger().policy();
			int retries = policy.retries() + last.trigger().attempt() - 1;
			this.registry.job(JobDefinition.ofCaller(row.lockName(), row.key(), row.name(), caller),
					new InterruptedRunPolicy(policy.repetition(), retries));
		}
	}

}
