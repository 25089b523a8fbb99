package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.WorkRow;
import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.JobStatus;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link JobStatus} and {@link JobRun} values for operators from one snapshot.
 */
final class JobReport {

	private final LeaseSnapshot snapshot;

	private final Collection<WorkState> works;

	private final Predicate<Job> overdue;

	JobReport(LeaseSnapshot snapshot, Collection<WorkState> works, Predicate<Job> overdue) {
		this.snapshot = snapshot;
		this.works = works;
		this.overdue = overdue;
	}

	/**
	 * Describes the jobs under a lock. If this instance schedules any of them, stored
	 * methods that it does not schedule are omitted, because their rows are usually left
	 * over from earlier releases.
	 */
	List<JobStatus> jobs(String work) {
		Map<String, JobStatus> byName = new TreeMap<>();
		List<Job> local = localJobs(work);
		boolean schedulesMethods = local.stream()
			.map(Job::definition)
			.anyMatch((job) -> job.schedule() != null && job.caller() == null);
		this.snapshot.jobs(work)
			.stream()
			.filter((row) -> !schedulesMethods || row.schedule() == null || row.caller() != null)
			.sorted(Comparator.comparingLong((row) -> row.history().created()))
			.forEach((row) -> byName.put(row.name(),
					status(work, row.name(), row.schedule(), null, false, row.history())));
		for (Job job : local) {
			JobDefinition definition = job.definition();
			Schedule schedule = definition.schedule();
			byName.put(definition.name(),
					status(work, definition.name(), (schedule != null) ? schedule.description() : null, job.due(),
							this.overdue.test(job), job.history()));
		}
		return List.copyOf(byName.values());
	}

	private List<Job> localJobs(String work) {
		return this.works.stream()
			.filter((state) -> state.name().equals(work))
			.flatMap((state) -> state.jobs().stream())
			.toList();
	}

	private JobStatus status(String work, String name, @Nullable String schedule, @Nullable Instant due,
			boolean isOverdue, JobHistory history) {
		RunRecord last = history.last();
		boolean isAbandoned = last != null && history.with(withOrphanClosed(work, last)).isAbandoned();
		return new JobStatus(name, schedule, due, isOverdue, isAbandoned, history.isRequested(this.snapshot.now()),
				(last != null) ? run(work, name, last) : null);
	}

	/**
	 * Describes a run. A run whose holder has ended shows as interrupted even before a
	 * takeover.
	 */
	JobRun run(String work, String name, RunRecord run) {
		JobRun described = run.describe(name);
		return !isOrphan(work, run) ? described
				: new JobRun(name, described.triggerTime(), described.cause(), described.attempt(),
						described.missedTriggers(), described.holder(), described.epoch(), described.start(), null,
						RunEnd.INTERRUPTED, RunEnd.HOLDER_GONE.reason(), described.committed());
	}

	private RunRecord withOrphanClosed(String work, RunRecord run) {
		return isOrphan(work, run) ? run.finish(RunEnd.HOLDER_GONE, this.snapshot.now(), false) : run;
	}

	/**
	 * Whether a run has lost its holder. A run that is newer than the snapshot has not.
	 */
	private boolean isOrphan(String work, RunRecord run) {
		WorkRow row = this.snapshot.works().get(work);
		return row != null && run.epoch() <= row.epoch() && this.snapshot.isOrphan(work, run);
	}

	/**
	 * Resolves the scheduled job that an operator's request refers to.
	 * @throws IllegalArgumentException unless exactly one job matches
	 */
	String choose(String work, @Nullable String name) {
		boolean isStored = this.snapshot.jobs(work)
			.stream()
			.anyMatch((row) -> row.schedule() != null && row.name().equals(name));
		if (name != null && isStored) {
			return name;
		}
		List<String> names = jobs(work).stream().filter((job) -> job.schedule() != null).map(JobStatus::name).toList();
		if (name == null && names.size() == 1) {
			return names.get(0);
		}
		throw new IllegalArgumentException(names.isEmpty() ? "The lock '" + work + "' has no scheduled job"
				: "Name one of the scheduled jobs of the lock '" + work + "': " + names);
	}

}
