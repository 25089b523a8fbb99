package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;

import io.membership.spring.boot.exclusive.JobRun;

import org.springframework.util.StringUtils;

/**
 * Executes the SQL statements for jobs and their runs. A run needs two statements: one at
 * its start and one at its end. The start overwrites the job's oldest row, so the history
 * needs no cleanup. Thread-safe.
 */
final class RunStorage {

	/** The maximum number of runs that {@link #recent} returns. */
	private static final int MAX_LISTED = 100;

	private static final String ROW = " WHERE JOB = ? AND SEQ = ? AND EPOCH = ?";

	private final LeaseStorage storage;

	private final int historySize;

	RunStorage(LeaseStorage storage, int historySize) {
		this.storage = storage;
		this.historySize = historySize;
	}

	boolean isAvailable() {
		return this.storage.recordsRuns();
	}

	void addJob(JobDefinition job) throws SQLException {
		Schedule schedule = job.schedule();
		ScheduledCaller caller = job.caller();
		this.storage.insert(
				"INSERT INTO {JOB} (JOB, WORK_NAME, NAME, SCHEDULE, CALLER, CREATED, REQUESTED) VALUES (?, ?, ?, ?, ?, {NOW}, 0)",
				job.key(), job.work(), StringUtils.truncate(job.name(), 230),
				(schedule != null) ? StringUtils.truncate(schedule.description(), 230) : null,
				(caller != null) ? StringUtils.truncate(caller.name(), 480) : null);
	}

	void addCronRow(JobDefinition job) throws SQLException {
		this.storage.insert("INSERT INTO {CRON} (JOB, WORK_NAME, DONE) VALUES (?, ?, 0)", job.key(), job.work());
	}

	/** Stores the start of a run, and returns {@code false} if its epoch has ended. */
	boolean start(RunRecord run, List<Object> leaseKey) throws SQLException {
		String held = LeaseStorage.HELD + this.storage.dialect().lock;
		long oldest = run.sequence() - this.historySize;
		if (oldest > 0 && update("UPDATE {RUN} SET " + String.join(" = ?, ", RunColumns.AT_START)
				+ " = ?, ENDED = NULL, OUTCOME = NULL, REASON = NULL WHERE JOB = ? AND SEQ = ? AND EXISTS (SELECT 1"
				+ held + ")", List.of(RunColumns.atStart(run), List.of(run.job(), oldest), leaseKey))) {
			return true;
		}
		return update(RunColumns.INSERT + held, List.of(RunColumns.atStart(run), leaseKey));
	}

	private boolean update(String template, List<List<Object>> values) throws SQLException {
		return this.storage.update(template, values.stream().flatMap(List::stream).toArray());
	}

	/**
	 * Stores the end of this instance's own run. This overwrites the outcome that a later
	 * holder may already have stored.
	 */
	void finish(RunRecord run) throws SQLException {
		RunEnd end = Objects.requireNonNull(run.end());
		this.storage.update(
				"UPDATE {RUN} SET ENDED = ?, OUTCOME = ?, REASON = ?, COMMITTED = GREATEST(COMMITTED, ?)" + ROW,
				run.ended(), end.outcome(), end.reason(), run.committed() ? 1 : 0, run.job(), run.sequence(),
				run.epoch());
	}

	/** Stores the end of a former holder's run, unless that holder has just done so. */
	boolean close(RunRecord run) throws SQLException {
		RunEnd end = Objects.requireNonNull(run.end());
		return this.storage.update("UPDATE {RUN} SET ENDED = ?, OUTCOME = ?, REASON = ?" + ROW + " AND OUTCOME IS NULL",
				run.ended(), end.outcome(), end.reason(), run.job(), run.sequence(), run.epoch());
	}

	/** Marks a cron time as done after a run that committed nothing. */
	void markDone(RunRecord run, String work) throws SQLException {
		this.storage.update(
				"UPDATE {CRON} SET DONE = ? WHERE JOB = ? AND (DONE < ? OR DONE > {NOW} + ?)"
						+ " AND EXISTS (SELECT 1 FROM {WORK} WHERE NAME = ? AND EPOCH = ?)",
				run.trigger().time(), run.job(), run.trigger().time(), Schedule.HORIZON_MILLIS, work, run.epoch());
	}

	/** Deletes the rows left over from an earlier, larger history size. */
	void trim(RunRecord last) throws SQLException {
		if (last.sequence() > this.historySize) {
			this.storage.update("DELETE FROM {RUN} WHERE JOB = ? AND SEQ <= ?", last.job(),
					last.sequence() - this.historySize);
		}
	}

	void request(String work, String name) throws SQLException {
		this.storage.update(
				"UPDATE {JOB} SET REQUESTED = {NOW} WHERE WORK_NAME = ? AND NAME = ? AND SCHEDULE IS NOT NULL", work,
				name);
	}

	/**
	 * Returns the latest runs under a lock, newest first.
	 * @param describer converts the job's name and a run to the result type
	 */
	List<JobRun> recent(String work, BiFunction<String, RunRecord, JobRun> describer) throws SQLException {
		return this.storage.query(
				"SELECT j.JOB, j.NAME, " + String.join(", ", RunColumns.NUMBERS) + ", "
						+ String.join(", ", RunColumns.TEXTS) + " FROM {JOB} j JOIN {RUN} r ON r.JOB = j.JOB"
						+ " WHERE j.WORK_NAME = ? ORDER BY r.STARTED DESC, r.SEQ DESC LIMIT " + MAX_LISTED,
				(row, index) -> describer.apply(row.getString(2),
						Objects
							.requireNonNull(RunColumns.read(row.getString(1), row, 3, 3 + RunColumns.NUMBERS.size()))),
				work);
	}

}
