package io.membership.spring.boot.autoconfigure.internal.exclusive.job;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.SchedulerAccessor;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.LeaseSnapshot;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.LeaseSnapshot.SessionRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports overdue jobs, and updates each lock's {@link StalledHolderDetector} with the
 * holder's activity. Runs on the heartbeat thread.
 */
public final class OverdueJobMonitor {

	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.exclusive.OverdueJobMonitor");

	private final SchedulerAccessor scheduler;

	private final CatchUpScheduler catchUps;

	private final Duration overdueAfter;

	/** The jobs that are overdue, each of which has been logged once. */
	private final Set<ExclusiveJob> overdue = ConcurrentHashMap.newKeySet();

	public OverdueJobMonitor(SchedulerAccessor scheduler, CatchUpScheduler catchUps, Duration overdueAfter) {
		this.scheduler = scheduler;
		this.catchUps = catchUps;
		this.overdueAfter = overdueAfter;
	}

	/**
	 * Examines the jobs of one lock.
	 * @param recordsRuns whether the database has a run history
	 */
	public void check(LocalLockState lock, LeaseSnapshot snapshot, boolean recordsRuns) {
		// Nothing is known about the runs of a holder that does not record them
		boolean isKnown = recordsRuns && !snapshot.isHeldUnrecorded(lock.name());
		List<RunRecord> latest = snapshot.jobs(lock.name())
			.stream()
			.map((row) -> row.history().last())
			.filter(Objects::nonNull)
			.toList();
		boolean isBusy = snapshot.isBusy(lock.name());
		if (isKnown && !lock.isHeld()) {
			lock.stallDetector()
				.update(lock.jobs().stream().filter((job) -> couldStart(job, isBusy)).toList(),
						latest.stream().mapToLong((run) -> run.sequence() + run.ended()).sum());
		}
		else {
			lock.stallDetector().reset();
		}
		// Give a new instance time to catch up before reporting a job as overdue
		boolean isPastStartup = this.scheduler.uptimeMillis() >= StalledHolderDetector.TIMEOUT_MILLIS;
		long longest = 0;
		for (ExclusiveJob job : lock.jobs()) {
			long lateness = (isKnown && isPastStartup) ? job.latenessMillis() : 0;
			if (lateness <= this.overdueAfter.toMillis()) {
				this.overdue.remove(job);
				continue;
			}
			longest = Math.max(longest, lateness);
			if (this.overdue.add(job)) {
				SessionRow holder = snapshot.holder(lock.name());
				logger.warn("An exclusive job is overdue: name={} job={} due={} holder={}. {}", lock.name(),
						job.definition().name(), job.due(), (holder != null) ? holder.uri() : "none",
						cause(job, isBusy, holder != null));
			}
		}
		lock.setOverdueMillis(longest);
	}

	/**
	 * Whether this instance could start a job if it held the lock. During a run, it could
	 * start neither an unscheduled call nor the job that is running.
	 */
	private boolean couldStart(ExclusiveJob job, boolean isBusy) {
		RunRecord last = job.history().last();
		boolean isExcluded = job.schedule() == null || (last != null && last.isUnfinished());
		return !(isBusy && isExcluded) && !this.catchUps.isSubmitted(job);
	}

	private static String cause(ExclusiveJob job, boolean isBusy, boolean isHeld) {
		if (isBusy) {
			return "An earlier run under the lock is still in progress. Check whether it hangs.";
		}
		if (!isHeld) {
			return "No instance holds the lock. Check whether a former holder has an open transaction.";
		}
		return "Its trigger time passed while no instance could run it, or the holder's scheduler is blocked."
				+ (job.isWaiting() ? " Check spring.task.scheduling.pool.size."
						: " To run it now, use the membershipexclusive endpoint.");
	}

	/** Whether a job was overdue at the last heartbeat. Thread-safe. */
	public boolean isOverdue(ExclusiveJob job) {
		return this.overdue.contains(job);
	}

}
