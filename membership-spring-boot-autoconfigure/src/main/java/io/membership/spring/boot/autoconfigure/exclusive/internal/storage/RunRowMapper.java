package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunTrigger;
import org.jspecify.annotations.Nullable;

/**
 * Maps a {@link RunRecord} to the columns of the {@code RUN} table, and back.
 */
public final class RunRowMapper {

	/**
	 * The numeric columns that {@link #read} expects, for a table with the alias {@code
	 * r}.
	 */
	static final List<String> NUMERIC_COLUMNS = List.of("r.SEQ", "r.TRIGGER_TIME", "r.MISSED", "r.ATTEMPT",
			"r.RETRIES_LEFT", "r.RESUMED", "r.EPOCH", "r.STARTED", "r.COMMITTED", "r.ENDED");

	static final List<String> TEXT_COLUMNS = List.of("r.CAUSE", "r.REPETITION", "r.HOLDER", "r.OUTCOME", "r.REASON");

	/**
	 * The columns that are set when a run starts, in the order of {@link #startValues}.
	 */
	static final List<String> START_COLUMNS = List.of("JOB", "SEQ", "TRIGGER_TIME", "CAUSE", "MISSED", "ATTEMPT",
			"RETRIES_LEFT", "REPETITION", "RESUMED", "HOLDER", "EPOCH", "STARTED", "COMMITTED");

	/**
	 * An {@code INSERT ... SELECT} statement for the {@link #START_COLUMNS}. The caller
	 * appends a {@code FROM} clause.
	 */
	public static final String INSERT = "INSERT INTO {RUN} (" + String.join(", ", START_COLUMNS) + ") SELECT "
			+ String.join(", ", Collections.nCopies(START_COLUMNS.size(), "?"));

	private RunRowMapper() {
	}

	public static List<Object> startValues(RunRecord run) {
		RunTrigger trigger = run.trigger();
		return List.of(run.job(), run.sequence(), trigger.time(), trigger.cause(), trigger.missed(), trigger.attempt(),
				trigger.policy().retries(), trigger.policy().repetition().name(), trigger.resumed() ? 1 : 0,
				run.holder(), run.epoch(), run.started(), run.committed() ? 1 : 0);
	}

	/**
	 * Reads a run from the current row.
	 * @param numericIndex the index of the first of the {@link #NUMERIC_COLUMNS} columns
	 * @param textIndex the index of the first of the {@link #TEXT_COLUMNS} columns
	 * @return {@code null} if an outer join found no run
	 */
	static @Nullable RunRecord read(String job, ResultSet row, int numericIndex, int textIndex) throws SQLException {
		long sequence = row.getLong(numericIndex);
		if (sequence == 0) {
			return null;
		}
		InterruptedRunPolicy policy = new InterruptedRunPolicy(
				InterruptedRunPolicy.Repetition.parse(row.getString(textIndex + 1)), row.getInt(numericIndex + 4));
		RunTrigger trigger = new RunTrigger(row.getLong(numericIndex + 1), row.getString(textIndex),
				row.getInt(numericIndex + 2), row.getInt(numericIndex + 3), policy, row.getInt(numericIndex + 5) != 0);
		String outcome = row.getString(textIndex + 3);
		return new RunRecord(job, sequence, trigger, row.getString(textIndex + 2), row.getLong(numericIndex + 6),
				row.getLong(numericIndex + 7), row.getInt(numericIndex + 8) != 0, row.getLong(numericIndex + 9),
				(outcome != null) ? new RunOutcome(outcome, row.getString(textIndex + 4)) : null);
	}

}
