package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.SessionRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports overdue jobs, and updates each lock's {@link NeglectDetector} with the holder's
 * activity. Runs on the heartbeat thread.
 */
final class JobMonitor {

	private static final Logger logger = LoggerFactory.getLogger(JobMonitor.class);

	private final ApplicationScheduler scheduler;

	private final CatchUps catchUps;

	private final Duration overdueAfter;

	/** The jobs that are overdue, each of which has been logged once. */
	private final Set<Job> overdue = ConcurrentHashMap.newKeySet();

	JobMonitor(ApplicationScheduler scheduler, CatchUps catchUps, Duration overdueAfter) {
		this.scheduler = scheduler;
		this.catchUps = catchUps;
		this.overdueAfter = overdueAfter;
	}

	/**
	 * Examines the jobs of one lock.
	 * @param recordsRuns whether the database has a run history
	 */
	void check(WorkState work, LeaseSnapshot snapshot, boolean recordsRuns) {
		// Nothing is known about the runs of a holder that does not record them
		boolean isKnown = recordsRuns && !snapshot.isHeldUnrecorded(work.name());
		List<RunRecord> latest = snapshot.jobs(work.name())
			.stream()
			.map((row) -> row.history().last())
			.filter(Objects::nonNull)
			.toList();
		boolean isBusy = snapshot.isBusy(work.name());
		if (isKnown && !work.isHeld()) {
			work.neglect()
				.update(work.jobs().stream().filter((job) -> couldStart(job, isBusy)).toList(),
						latest.stream().mapToLong((run) -> run.sequence() + run.ended()).sum());
		}
		else {
			work.neglect().reset();
		}
		// Give a new instance time to catch up before reporting a job as overdue
		boolean isSettled = this.scheduler.uptime() >= NeglectDetector.TIMEOUT_MILLIS;
		long longest = 0;
		for (Job job : work.jobs()) {
			long lateness = (isKnown && isSettled) ? job.lateness() : 0;
			if (lateness <= this.overdueAfter.toMillis()) {
				this.overdue.remove(job);
				continue;
			}
			longest = Math.max(longest, lateness);
			if (this.overdue.add(job)) {
				SessionRow holder = snapshot.holder(work.name());
				logger.warn("An exclusive job is overdue: name={} job={} due={} holder={}. {}", work.name(),
						job.definition().name(), job.due(), (holder != null) ? holder.uri() : "none",
						cause(job, isBusy, holder != null));
			}
		}
		work.setOverdueMillis(longest);
	}

	/**
	 * Whether this instance could start a job if it held the lock. During a run, it could
	 * start neither an unscheduled call nor the job that is running.
	 */
	private boolean couldStart(Job job, boolean isBusy) {
		RunRecord last = job.history().last();
		boolean isExcluded = job.schedule() == null || (last != null && last.isUnfinished());
		return !(isBusy && isExcluded) && !this.catchUps.isSubmitted(job);
	}

	private static String cause(Job job, boolean isBusy, boolean isHeld) {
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
	boolean isOverdue(Job job) {
		return this.overdue.contains(job);
	}

}
