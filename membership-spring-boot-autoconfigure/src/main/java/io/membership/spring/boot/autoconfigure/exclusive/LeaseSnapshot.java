package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.List;
import java.util.Map;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * The content of the tables at one moment. Times are milliseconds by the database's
 * clock.
 */
record LeaseSnapshot(long now, Map<Long, SessionRow> sessions, Map<String, WorkRow> works, Map<String, CronRow> crons,
		Map<String, JobRow> jobs) {

	static final LeaseSnapshot EMPTY = new LeaseSnapshot(0, Map.of(), Map.of(), Map.of(), Map.of());

	/**
	 * A marker among the offers of a session that records runs. It is not a valid lock
	 * name, so earlier versions ignore it.
	 */
	static final String RECORDS_RUNS = " runs/1";

	/**
	 * Returns the entry in {@link Profile#wants()} that claims a lock from a holder that
	 * is not running a job. A claim differs from a plain request, because without a
	 * common member list every caller requests the lock.
	 */
	static String claim(String work) {
		return " claim/1 " + work;
	}

	/** Returns the open session that holds a lock, or {@code null}. */
	@Nullable SessionRow holder(String work) {
		WorkRow row = this.works.get(work);
		return (row != null) ? open(row.session()) : null;
	}

	/** Whether the holder of a lock runs jobs without recording them. */
	boolean isHeldUnrecorded(String work) {
		SessionRow holder = holder(work);
		return holder != null && !holder.profile().offers().contains(RECORDS_RUNS);
	}

	@Nullable SessionRow open(long id) {
		SessionRow session = this.sessions.get(id);
		return (session != null && session.ended() == null) ? session : null;
	}

	long age(SessionRow session) {
		return this.now - session.renewed();
	}

	List<JobRow> jobs(String work) {
		return this.jobs.values().stream().filter((job) -> job.work().equals(work)).toList();
	}

	/**
	 * Whether a process without a run history, which cannot resume runs, could acquire a
	 * lock.
	 */
	boolean isOfferedUnrecorded(String work) {
		return this.sessions.values()
			.stream()
			.anyMatch((session) -> session.ended() == null && session.profile().offers().contains(work)
					&& !session.profile().offers().contains(RECORDS_RUNS));
	}

	/** Whether the holder of a lock is running a job under it. */
	boolean isBusy(String work) {
		return jobs(work).stream()
			.map((row) -> row.history().last())
			.anyMatch((run) -> run != null && run.isUnfinished() && !isOrphan(work, run));
	}

	/**
	 * Whether a run is unfinished although its epoch or its holder's session has ended.
	 */
	boolean isOrphan(String work, RunRecord run) {
		WorkRow row = this.works.get(work);
		return run.isUnfinished() && (row == null || row.epoch() != run.epoch() || holder(work) == null);
	}

	/**
	 * The data that a process publishes with each renewal.
	 *
	 * @param bootId the boot id of its membership node, or 0
	 * @param offers the locks that it is willing to hold
	 * @param wants the locks that it requests from their holders
	 * @param heir the name of the lock whose holder recovers this process's tasks
	 */
	record Profile(String uri, long bootId, Set<String> offers, Set<String> wants, @Nullable String heir) {
	}

	/**
	 * The session of one process.
	 *
	 * @param ended why the session ended, or {@code null} while it is open; it is never
	 * reopened
	 */
	record SessionRow(long id, Profile profile, long renewed, @Nullable String ended) {

		String uri() {
			return this.profile.uri();
		}

	}

	/**
	 * The state of one lock.
	 *
	 * @param session the session that acquired the lock last, or 0 if it was released
	 * @param reason why the epoch began
	 */
	record WorkRow(long epoch, long session, long since, String reason) {
	}

	/** The latest trigger time of a cron method whose run has committed or ended. */
	record CronRow(String key, String work, long done) {
	}

	/**
	 * A job with its latest run.
	 *
	 * @param schedule a description, or {@code null} for unscheduled calls
	 * @param caller the {@linkplain ScheduledCaller#name() name} of a scheduled caller
	 */
	record JobRow(String key, String work, String name, @Nullable String schedule, @Nullable String caller,
			JobHistory history) {
	}

}
