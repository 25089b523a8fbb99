package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.util.List;

import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.CronSchedule;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.StoredJobState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.JobRow;
import org.jspecify.annotations.Nullable;

/**
 * What this process knows about the stored runs of a job, and whether that is up to date.
 * Not thread-safe: the {@link ExclusiveJob} synchronizes access.
 */
final class RecordedRuns {

	private StoredJobState history;

	private boolean isLoaded;

	/**
	 * The lease (one acquisition of the lock) that this process held when it last read
	 * the job's state from the database. A run may start only under the same lease. If
	 * the lock has changed hands since, another instance may have run the job, so the
	 * state must be read again first.
	 */
	private @Nullable HeldLease lease;

	/** Whether the schedule has changed since the job's state was read. */
	private boolean needsUpdate;

	/** When this process noticed that the database had lost a run of the job, or 0. */
	private long runLostAt;

	private @Nullable RunRecord lostRun;

	/** The rows that may belong to this job under another name. */
	private List<JobRow> possibleVersions = List.of();

	RecordedRuns(long now) {
		this.history = new StoredJobState(now, 0, 0, null);
	}

	StoredJobState history() {
		return this.history;
	}

	boolean isLoaded() {
		return this.isLoaded;
	}

	boolean needsUpdate() {
		return this.needsUpdate;
	}

	/**
	 * Applies the job's state as read from the database.
	 * <p>
	 * The in-memory record of the latest run is kept if this instance started that run
	 * under the lease that it still holds. It may then be newer than the stored record.
	 * @param held the lease, if this instance holds the lock
	 */
	void update(StoredJobState stored, @Nullable HeldLease held) {
		RunRecord own = this.history.last();
		boolean keepsOwn = held != null && held == this.lease && own != null && own.epoch() == held.epoch();
		this.history = keepsOwn ? stored.with(own) : stored;
		this.isLoaded = true;
		this.lease = held;
		this.needsUpdate = false;
	}

	boolean wasReadUnder(@Nullable HeldLease held) {
		return held == this.lease;
	}

	boolean isUpToDate(@Nullable HeldLease held) {
		return held != null && this.lease == held && !this.needsUpdate;
	}

	void onScheduleChanged() {
		this.needsUpdate = true;
	}

	void onKeyChanged() {
		this.lease = null;
		this.history = this.history.with(null);
	}

	void onStarted(RunRecord run) {
		this.history = this.history.with(run);
	}

	void onEnded(RunRecord run) {
		if (run.isSameRun(this.history.last())) {
			this.history = this.history.with(run);
		}
	}

	void onLost(RunRecord run, long now) {
		this.runLostAt = now;
		this.lostRun = run;
		this.lease = null;
	}

	boolean isLost(RunRecord run) {
		return run.isSameRun(this.lostRun);
	}

	boolean hasAbandonedRun() {
		RunRecord last = this.history.last();
		return this.history.isAbandoned() || (this.runLostAt != 0 && (last == null || last.started() < this.runLostAt));
	}

	void setPossibleVersions(List<JobRow> rows) {
		this.possibleVersions = rows;
	}

	/**
	 * Returns a row that may be another version of the job, and has covered a trigger
	 * time.
	 */
	@Nullable JobRow versionThatRan(long triggerTime, CronSchedule schedule) {
		return this.possibleVersions.stream().filter((row) -> {
			RunRecord last = row.history().last();
			return last != null
					&& (last.trigger().time() == triggerTime || (schedule.description().equals(row.schedule())
							&& !schedule.allowsRun(triggerTime, row.history(), false)));
		}).findAny().orElse(null);
	}

}
