package io.membership.spring.boot.autoconfigure.internal.exclusive.job;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobSchedule;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.StoredJobState;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.JobStatus;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link JobStatus} and {@link JobRun} values for operators, from the most
 * recently read copy of the job tables.
 */
public final class JobStatusReporter {

	private final ExclusiveTablesSnapshot snapshot;

	private final Collection<LocalLockState> locks;

	private final Predicate<ExclusiveJob> overdue;

	public JobStatusReporter(ExclusiveTablesSnapshot snapshot, Collection<LocalLockState> locks,
			Predicate<ExclusiveJob> overdue) {
		this.snapshot = snapshot;
		this.locks = locks;
		this.overdue = overdue;
	}

	/**
	 * Describes the jobs that use a lock. The result combines this instance's jobs with
	 * the jobs that are stored in the database.
	 * <p>
	 * A stored job is omitted if all of these conditions hold:
	 * <ul>
	 * <li>The stored job is a {@code @Scheduled @Exclusive} method.</li>
	 * <li>This instance does not have that method.</li>
	 * <li>This instance has another {@code @Scheduled @Exclusive} method for the
	 * lock.</li>
	 * </ul>
	 * Such a job is usually left over from an earlier release of the application.
	 */
	public List<JobStatus> jobs(String lockName) {
		Map<String, JobStatus> byName = new TreeMap<>();
		List<ExclusiveJob> local = localJobs(lockName);
		boolean schedulesMethods = local.stream()
			.map(ExclusiveJob::definition)
			.anyMatch((job) -> job.schedule() != null && job.caller() == null);
		this.snapshot.jobs(lockName)
			.stream()
			.filter((row) -> !schedulesMethods || row.schedule() == null || row.caller() != null)
			.sorted(Comparator.comparingLong((row) -> row.history().created()))
			.forEach((row) -> byName.put(row.name(),
					status(lockName, row.name(), row.schedule(), null, false, row.history())));
		for (ExclusiveJob job : local) {
			JobDefinition definition = job.definition();
			JobSchedule schedule = definition.schedule();
			byName.put(definition.name(),
					status(lockName, definition.name(), (schedule != null) ? schedule.description() : null, job.due(),
							this.overdue.test(job), job.history()));
		}
		return List.copyOf(byName.values());
	}

	private List<ExclusiveJob> localJobs(String lockName) {
		return this.locks.stream()
			.filter((state) -> state.name().equals(lockName))
			.flatMap((state) -> state.jobs().stream())
			.toList();
	}

	private JobStatus status(String lockName, String name, @Nullable String schedule, @Nullable Instant due,
			boolean isOverdue, StoredJobState history) {
		RunRecord last = history.last();
		boolean isAbandoned = last != null && history.with(withOrphanClosed(lockName, last)).isAbandoned();
		return new JobStatus(name, schedule, due, isOverdue, isAbandoned, history.isRequested(this.snapshot.now()),
				(last != null) ? run(lockName, name, last) : null);
	}

	/**
	 * Describes a run. If the process that started the run is gone, the run is shown as
	 * interrupted, even before the next lock holder has recorded that.
	 */
	public JobRun run(String lockName, String name, RunRecord run) {
		JobRun described = run.toJobRun(name);
		return !isOrphan(lockName, run) ? described
				: new JobRun(name, described.triggerTime(), described.cause(), described.attempt(),
						described.missedTriggers(), described.holder(), described.epoch(), described.start(), null,
						RunOutcome.INTERRUPTED, RunOutcome.HOLDER_GONE.reason(), described.committed());
	}

	private RunRecord withOrphanClosed(String lockName, RunRecord run) {
		return isOrphan(lockName, run) ? run.finish(RunOutcome.HOLDER_GONE, this.snapshot.now(), false) : run;
	}

	/**
	 * Returns whether a former lock holder left a run unfinished. The run may have been
	 * read from the database later than the snapshot of the locks. If it belongs to a
	 * newer holder than the snapshot knows, it cannot be judged, and the result is {@code
	 * false}.
	 */
	private boolean isOrphan(String lockName, RunRecord run) {
		LockRow row = this.snapshot.locks().get(lockName);
		return row != null && run.epoch() <= row.epoch() && this.snapshot.isOrphan(lockName, run);
	}

	/**
	 * Resolves the scheduled job that an operator's request refers to.
	 * @throws IllegalArgumentException unless exactly one job matches
	 */
	public String resolveJobName(String lockName, @Nullable String name) {
		boolean isStored = this.snapshot.jobs(lockName)
			.stream()
			.anyMatch((row) -> row.schedule() != null && row.name().equals(name));
		if (name != null && isStored) {
			return name;
		}
		List<String> names = jobs(lockName).stream()
			.filter((job) -> job.schedule() != null)
			.map(JobStatus::name)
			.toList();
		if (name == null && names.size() == 1) {
			return names.get(0);
		}
		throw new IllegalArgumentException(names.isEmpty() ? "The lock '" + lockName + "' has no scheduled job"
				: "The request does not identify a job to run. Name one of the scheduled jobs of the lock '" + lockName
						+ "': " + names);
	}

}
