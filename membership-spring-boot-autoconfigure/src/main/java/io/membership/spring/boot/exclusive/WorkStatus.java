package io.membership.spring.boot.exclusive;

import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The state of one lock and its jobs, as this instance last read it from the database.
 *
 * @param work the name of the lock
 * @param holder the URI of the instance that holds it, or {@code null}
 * @param epoch the latest epoch, or 0
 * @param since when that epoch began, by the database's clock
 * @param reason why it began: the lock was {@code new} or {@code released}, or its holder
 * was {@code refused}, {@code left}, {@code disconnected}, {@code restarted} or
 * {@code silent}
 * @param next the URI of the instance that would take over, or {@code null}
 * @param waiting why that instance does not hold the lock, in words
 * @param jobs the jobs that run under the lock, sorted by name
 */
public record WorkStatus(String work, @Nullable String holder, long epoch, @Nullable Instant since,
		@Nullable String reason, @Nullable String next, String waiting, List<JobStatus> jobs) {

	/**
	 * Creates a status, and copies the list of jobs.
	 */
	public WorkStatus {
		// JSON that an earlier version wrote has no jobs
		jobs = (jobs != null) ? List.copyOf(jobs) : List.of();
	}

	/**
	 * Creates a status without jobs.
	 * @param work the name of the lock
	 * @param holder the URI of the instance that holds it, or {@code null}
	 * @param epoch the latest epoch, or 0
	 * @param since when that epoch began
	 * @param reason why it began
	 * @param next the URI of the instance that would take over, or {@code null}
	 * @param waiting why that instance does not hold the lock
	 */
	public WorkStatus(String work, @Nullable String holder, long epoch, @Nullable Instant since,
			@Nullable String reason, @Nullable String next, String waiting) {
		this(work, holder, epoch, since, reason, next, waiting, List.of());
	}

}
