package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Maps a {@link RunRecord} to the columns of the {@code RUN} table, and back.
 */
final class RunColumns {

	/**
	 * The numeric columns that {@link #read} expects, for a table with the alias {@code
	 * r}.
	 */
	static final List<String> NUMBERS = List.of("r.SEQ", "r.TRIGGER_TIME", "r.MISSED", "r.ATTEMPT", "r.RETRIES_LEFT",
			"r.RESUMED", "r.EPOCH", "r.STARTED", "r.COMMITTED", "r.ENDED");

	static final List<String> TEXTS = List.of("r.CAUSE", "r.REPETITION", "r.HOLDER", "r.OUTCOME", "r.REASON");

	/** The columns that are set when a run starts, in the order of {@link #atStart}. */
	static final List<String> AT_START = List.of("JOB", "SEQ", "TRIGGER_TIME", "CAUSE", "MISSED", "ATTEMPT",
			"RETRIES_LEFT", "REPETITION", "RESUMED", "HOLDER", "EPOCH", "STARTED", "COMMITTED");

	/**
	 * An {@code INSERT ... SELECT} of those columns, to which the caller appends a {@code
	 * FROM} clause.
	 */
	static final String INSERT = "INSERT INTO {RUN} (" + String.join(", ", AT_START) + ") SELECT "
			+ String.join(", ", Collections.nCopies(AT_START.size(), "?"));

	private RunColumns() {
	}

	static List<Object> atStart(RunRecord run) {
		Trigger trigger = run.trigger();
		return List.of(run.job(), run.sequence(), trigger.time(), trigger.cause(), trigger.missed(), trigger.attempt(),
				trigger.policy().retries(), trigger.policy().repetition().name(), trigger.resumed() ? 1 : 0,
				run.holder(), run.epoch(), run.started(), run.committed() ? 1 : 0);
	}

	/**
	 * Reads a run from the current row.
	 * @param number the index of the first of the {@link #NUMBERS} columns
	 * @param text the index of the first of the {@link #TEXTS} columns
	 * @return {@code null} if an outer join found no run
	 */
	static @Nullable RunRecord read(String job, ResultSet row, int number, int text) throws SQLException {
		long sequence = row.getLong(number);
		if (sequence == 0) {
			return null;
		}
		RetryPolicy policy = new RetryPolicy(RetryPolicy.Repetition.parse(row.getString(text + 1)),
				row.getInt(number + 4));
		Trigger trigger = new Trigger(row.getLong(number + 1), row.getString(text), row.getInt(number + 2),
				row.getInt(number + 3), policy, row.getInt(number + 5) != 0);
		String outcome = row.getString(text + 3);
		return new RunRecord(job, sequence, trigger, row.getString(text + 2), row.getLong(number + 6),
				row.getLong(number + 7), row.getInt(number + 8) != 0, row.getLong(number + 9),
				(outcome != null) ? new RunEnd(outcome, row.getString(text + 4)) : null);
	}

}
