package io.membership.spring.boot.autoconfigure.internal.exclusive.storage;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.StoredJobState;
import org.jspecify.annotations.Nullable;

/**
 * The content of the tables at one moment. Times are milliseconds by the database's
 * clock.
 */
public record LeaseSnapshot(long now, Map<Long, SessionRow> sessions, Map<String, LockRow> locks,
		Map<String, CronRow> crons, Map<String, JobRow> jobs) {

	public static final LeaseSnapshot EMPTY = new LeaseSnapshot(0, Map.of(), Map.of(), Map.of(), Map.of());

	/**
	 * A marker among the offers of a session that records runs. It is not a valid lock
	 * name, so earlier versions ignore it.
	 */
	static final String RECORDS_RUNS = " runs/1";

	/**
	 * Returns the entry in {@link SessionProfile#wants()} that claims a lock from a
	 * holder that is not running a job. A claim differs from a plain request, because
	 * without a common member list every caller requests the lock.
	 */
	public static String claimEntry(String lockName) {
		return " claim/1 " + lockName;
	}

	/** Returns the open session that holds a lock, or {@code null}. */
	@Nullable public SessionRow holder(String lockName) {
		LockRow row = this.locks.get(lockName);
		return (row != null) ? openSession(row.session()) : null;
	}

	/** Whether the holder of a lock runs jobs without recording them. */
	public boolean isHeldUnrecorded(String lockName) {
		SessionRow holder = holder(lockName);
		return holder != null && !holder.profile().offers().contains(RECORDS_RUNS);
	}

	@Nullable public SessionRow openSession(long id) {
		SessionRow session = this.sessions.get(id);
		return (session != null && session.ended() == null) ? session : null;
	}

	public long age(SessionRow session) {
		return this.now - session.renewed();
	}

	public List<JobRow> jobs(String lockName) {
		return this.jobs.values().stream().filter((job) -> job.lockName().equals(lockName)).toList();
	}

	/**
	 * Whether a process without a run history, which cannot resume runs, could acquire a
	 * lock.
	 */
	public boolean isOfferedUnrecorded(String lockName) {
		return this.sessions.values()
			.stream()
			.anyMatch((session) -> session.ended() == null && session.profile().offers().contains(lockName)
					&& !session.profile().offers().contains(RECORDS_RUNS));
	}

	/** Whether the holder of a lock is running a job under it. */
	public boolean isBusy(String lockName) {
		return jobs(lockName).stream()
			.map((row) -> row.history().last())
			.anyMatch((run) -> run != null && run.isUnfinished() && !isOrphan(lockName, run));
	}

	/**
	 * Whether a run is unfinished although its epoch or its holder's session has ended.
	 */
	public boolean isOrphan(String lockName, RunRecord run) {
		LockRow row = this.locks.get(lockName);
		return run.isUnfinished() && (row == null || row.epoch() != run.epoch() || holder(lockName) == null);
	}

	/**
	 * The data that a process publishes with each renewal.
	 *
	 * @param bootId the boot id of its membership node, or 0
	 * @param offers the locks that it is willing to hold
	 * @param wants the locks that it requests from their holders
	 * @param recoveryLock the name of the lock whose holder recovers this process's tasks
	 */
	public record SessionProfile(String uri, long bootId, Set<String> offers, Set<String> wants,
			@Nullable String recoveryLock) {
	}

	/**
	 * The session of one process.
	 *
	 * @param ended why the session ended, or {@code null} while it is open; it is never
	 * reopened
	 */
	public record SessionRow(long id, SessionProfile profile, long renewed, @Nullable String ended) {

		public String uri() {
			return this.profile.uri();
		}

	}

	/**
	 * The state of one lock.
	 *
	 * @param session the session that acquired the lock last, or 0 if it was released
	 * @param reason why the epoch began
	 */
	public record LockRow(long epoch, long session, long since, String reason) {
	}

	/** The latest trigger time of a cron method whose run has committed or ended. */
	public record CronRow(String key, String lockName, long done) {
	}

	/**
	 * A job with its latest run.
	 *
	 * @param schedule a description, or {@code null} for unscheduled calls
	 * @param caller the name of a scheduled caller
	 */
	public record JobRow(String key, String lockName, String name, @Nullable String schedule, @Nullable String caller,
			StoredJobState history) {
	}

}
