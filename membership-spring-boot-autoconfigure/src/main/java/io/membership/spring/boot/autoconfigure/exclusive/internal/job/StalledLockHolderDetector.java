package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.LeaseHeartbeat;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.MonotonicClock;

/**
 * Detects a stalled lock holder. A holder is stalled if it does not run a job that this
 * instance keeps trying to run. The holder's scheduler may be blocked, or the holder may
 * not schedule the job at all. If the holder is stalled, this instance asks the holder to
 * hand over the lock. Thread-safe.
 */
public final class StalledLockHolderDetector {

	/**
	 * How long the lock holder has to start a due job. The time is long enough for this
	 * instance to read the database several times.
	 */
	public static final long TIMEOUT_MILLIS = 5000;

	private final MonotonicClock clock;

	/** The time at which each waiting job began to wait. */
	private final Map<ExclusiveJob, Wait> waits = new HashMap<>();

	/**
	 * How often this instance has skipped a call of a job that has no schedule. The count
	 * stops at 2. The count is reset when any instance runs a job under the lock.
	 */
	private int skippedCalls;

	private long lastRunVersion;

	StalledLockHolderDetector(MonotonicClock clock) {
		this.clock = clock;
	}

	public synchronized void onUnscheduledCallSkipped() {
		this.skippedCalls = Math.min(this.skippedCalls + 1, 2);
	}

	/**
	 * Updates which jobs are waiting for the lock. It is called after each database read
	 * while another instance holds the lock.
	 * <p>
	 * Jobs without a schedule count as waiting only after this instance has skipped two
	 * calls of such jobs. All of them share one count, so the two calls may belong to
	 * different jobs. One skipped call proves nothing, because the holder may be about to
	 * make the same call.
	 * @param jobs the jobs that this instance could start
	 * @param runVersion a value that changes whenever a run under the lock starts or ends
	 * @param periodMillis the time between heartbeats. A slow database delays both the
	 * holder's start and this instance's read of it.
	 */
	synchronized void update(Collection<ExclusiveJob> jobs, long runVersion, long periodMillis) {
		long since = this.clock.millis() + 2 * (periodMillis - LeaseHeartbeat.PERIOD_MILLIS);
		if (runVersion != this.lastRunVersion) {
			this.lastRunVersion = runVersion;
			this.skippedCalls = 0;
		}
		Map<ExclusiveJob, Wait> earlier = Map.copyOf(this.waits);
		this.waits.clear();
		for (ExclusiveJob job : jobs) {
			if ((job.schedule() != null) ? job.isWaiting() : this.skippedCalls > 1) {
				RunRecord last = job.history().last();
				long sequence = (last != null) ? last.sequence() : 0;
				Wait wait = earlier.get(job);
				this.waits.put(job, (wait != null && wait.sequence() == sequence) ? wait : new Wait(sequence, since));
			}
		}
	}

	synchronized void reset() {
		this.waits.clear();
		this.skippedCalls = 0;
	}

	public synchronized boolean isHolderStalled() {
		return this.waits.values().stream().anyMatch((wait) -> this.clock.millis() - wait.since() >= TIMEOUT_MILLIS);
	}

	/**
	 * The wait of one job for its next run.
	 *
	 * @param sequence the sequence number of the job's latest run
	 * @param since from when the wait counts
	 */
	private record Wait(long sequence, long since) {
	}

}
