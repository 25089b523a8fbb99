package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects, on an instance that does not hold a lock, that the holder does not run a job
 * which this instance keeps calling. The holder's scheduler may be blocked, or the holder
 * may not schedule the job at all. This instance then claims the lock. Thread-safe.
 */
final class NeglectDetector {

	/** How long the holder has to start a job. It covers several heartbeats. */
	static final long TIMEOUT_MILLIS = 5000;

	private final MonotonicClock clock;

	/** For each waiting job, since when it has been waiting. */
	private final Map<Job, Wait> waits = new HashMap<>();

	/** Counts unscheduled calls that were skipped since the last run under the lock. */
	private int skippedCalls;

	private long runs;

	NeglectDetector(MonotonicClock clock) {
		this.clock = clock;
	}

	synchronized void skippedUnscheduledCall() {
		this.skippedCalls = Math.min(this.skippedCalls + 1, 2);
	}

	/**
	 * Applies a heartbeat during which another instance holds the lock. One skipped call
	 * without a schedule proves nothing, because instances that make the same calls need
	 * not make them at the same time.
	 * @param jobs the jobs that this instance could start
	 * @param totalRuns changes with the start and the end of each run under the lock
	 */
	synchronized void update(Collection<Job> jobs, long totalRuns) {
		if (totalRuns != this.runs) {
			this.runs = totalRuns;
			this.skippedCalls = 0;
		}
		Map<Job, Wait> earlier = Map.copyOf(this.waits);
		this.waits.clear();
		for (Job job : jobs) {
			if ((job.schedule() != null) ? job.isWaiting() : this.skippedCalls > 1) {
				RunRecord last = job.history().last();
				long sequence = (last != null) ? last.sequence() : 0;
				Wait wait = earlier.get(job);
				this.waits.put(job,
						(wait != null && wait.sequence() == sequence) ? wait : new Wait(sequence, this.clock.millis()));
			}
		}
	}

	synchronized void reset() {
		this.waits.clear();
		this.skippedCalls = 0;
	}

	synchronized boolean isClaiming() {
		return this.waits.values().stream().anyMatch((wait) -> this.clock.millis() - wait.since() >= TIMEOUT_MILLIS);
	}

	/** A job has been waiting for the run after a given one. */
	private record Wait(long sequence, long since) {
	}

}
