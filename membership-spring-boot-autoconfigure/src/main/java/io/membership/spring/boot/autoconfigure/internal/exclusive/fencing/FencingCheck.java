package io.membership.spring.boot.autoconfigure.internal.exclusive.fencing;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.exclusive.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.ExclusiveSchemaInitializer;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.LeaseStorage;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.RunRowMapper;
import io.membership.spring.boot.autoconfigure.internal.exclusive.storage.SqlDialect;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;

/**
 * Verifies before a commit that this process still holds the job's lock. Thread-safe.
 * <p>
 * The lock's database row has an epoch, a counter that increases each time the lock is
 * acquired. The check selects the row by the epoch in which the run began, and keeps the
 * row locked until the commit. If another process has taken over, no row is found and the
 * commit is refused. Otherwise, a takeover has to wait for the commit.
 * <p>
 * The first check of a run also marks the run as committed, in the same transaction.
 */
public final class FencingCheck {

	/**
	 * How often a check is retried if the connection that is reserved for the locks
	 * fails. Each retry first waits for a lease renewal, which reconnects.
	 */
	private static final int MAX_CHECK_RETRIES = 3;

	private static final String SAVEPOINT = "SAVEPOINT membership_fence";

	private final LeaseStorage storage;

	private final Duration commitTimeout;

	private final Runnable awaitHeartbeat;

	public FencingCheck(LeaseStorage storage, Duration commitTimeout, Runnable awaitHeartbeat) {
		this.storage = storage;
		this.commitTimeout = commitTimeout;
		this.awaitHeartbeat = awaitHeartbeat;
	}

	Duration commitTimeout() {
		return this.commitTimeout;
	}

	SqlDialect dialect() {
		return this.storage.dialect();
	}

	boolean hasUrl(String url) {
		return this.storage.url().equals(url);
	}

	/**
	 * Locks the lock's database row within the connection's current transaction, and
	 * returns whether the row was found. In a multi-tenant application, the connection
	 * may lead to another database or schema. The result is then {@code false} too,
	 * because the table or the row does not exist there.
	 */
	boolean lockRow(Connection connection, ExclusiveRun run) throws SQLException {
		if (SqlDialect.of(connection.getMetaData()) != dialect()) {
			return false;
		}
		// Only PostgreSQL aborts a transaction after a failed statement
		boolean abortsOnError = dialect() == SqlDialect.POSTGRESQL;
		boolean needsSavepoint = abortsOnError && !this.storage.hasSameLogin(connection.getMetaData());
		try {
			return lockRow(run, (template, values) -> execute(connection, needsSavepoint, template, values));
		}
		catch (SQLException ex) {
			if (!ExclusiveSchemaInitializer.isMissingTable(ex) || (abortsOnError && !needsSavepoint)) {
				throw ex;
			}
			if (needsSavepoint) {
				rollBackToSavepoint(connection);
			}
			return false;
		}
	}

	/**
	 * Executes a statement. If a savepoint is needed, it is set in the same round trip.
	 */
	private boolean execute(Connection connection, boolean needsSavepoint, String template, List<Object> values)
			throws SQLException {
		String sql = (needsSavepoint ? SAVEPOINT + "; " : "") + this.storage.sql(template);
		try (PreparedStatement statement = connection.prepareStatement(sql)) {
			new ArgumentPreparedStatementSetter(values.toArray()).setValues(statement);
			boolean hasRows = statement.execute();
			if (needsSavepoint) {
				hasRows = statement.getMoreResults();
			}
			return hasRows ? statement.getResultSet().next() : statement.getUpdateCount() > 0;
		}
	}

	private static void rollBackToSavepoint(Connection connection) throws SQLException {
		try (Statement statement = connection.createStatement()) {
			try {
				statement.execute("ROLLBACK TO " + SAVEPOINT);
			}
			catch (SQLException ex) {
				// With the driver option autosave=always, the driver has already rolled
				// back and the savepoint is gone. The transaction is still usable then.
				// This query succeeds in that case, and throws in any other.
				statement.execute("SELECT 1");
			}
		}
	}

	/**
	 * Returns whether this process still holds the lock, and if so marks the run as
	 * committed. The lock's row does not stay locked, so a takeover can happen
	 * immediately afterward.
	 * <p>
	 * The check uses the connection that is reserved for the locks. The job's own
	 * transaction could see outdated data, or could be in another database.
	 * @param hasTriedToLock whether the job's transaction has already tried to lock the
	 * row and did not find it. On MySQL, that failed attempt leaves the run's record
	 * locked. This method then checks with a read first, because an update would block on
	 * that record.
	 */
	boolean checkWithoutLock(ExclusiveRun run, boolean hasTriedToLock) throws SQLException {
		boolean readsFirst = hasTriedToLock && run.recordToMark() != null;
		for (int retries = 0;; retries++) {
			try {
				return (!readsFirst || isEpochCurrent(run.heldLease()))
						&& lockRow(run, this::executeOnDedicatedConnection);
			}
			catch (SQLException ex) {
				if (retries == MAX_CHECK_RETRIES || !run.heldLease().canContinueRun()) {
					throw ex;
				}
				this.awaitHeartbeat.run();
			}
		}
	}

	/** Returns whether the epoch is current, without marking the run as committed. */
	boolean isEpochCurrent(HeldLease lease) throws SQLException {
		return executeOnDedicatedConnection("SELECT 1" + LeaseStorage.HELD_ROW, lease.key());
	}

	private boolean executeOnDedicatedConnection(String template, List<Object> values) throws SQLException {
		return template.startsWith("UPDATE") ? this.storage.update(template, values.toArray())
				: !this.storage.query(template, (row, index) -> index, values.toArray()).isEmpty();
	}

	private boolean lockRow(ExclusiveRun run, StatementExecutor executor) throws SQLException {
		RunRecord unmarked = run.recordToMark();
		RunRecord record = this.storage.recordsRuns() ? unmarked : null;
		RunRecord cron = run.marksCronRow() ? unmarked : null;
		if (dialect() == SqlDialect.POSTGRESQL) {
			return lockOnPostgreSql(run.heldLease(), record, cron, executor);
		}
		String select = "SELECT 1" + LeaseStorage.HELD_ROW + dialect().lockClause;
		List<Object> key = run.heldLease().key();
		// The update both checks the epoch and marks the run. It also matches no row if
		// the run is already marked or its record was deleted, so confirm with a plain
		// SELECT.
		boolean isEpochCurrent = (record != null && executor.execute(
				"UPDATE {RUN} SET COMMITTED = 1 WHERE JOB = ? AND SEQ = ? AND EXISTS (" + select + ")",
				Stream.concat(Stream.of(record.job(), record.sequence()), key.stream()).toList()))
				|| executor.execute(select, key);
		if (isEpochCurrent && cron != null) {
			executor.execute("UPDATE {CRON} SET DONE = ? WHERE JOB = ?", List.of(cron.trigger().time(), cron.job()));
		}
		return isEpochCurrent;
	}

	/**
	 * Locks the lock's row and marks the run as committed, in one statement.
	 * <p>
	 * The marks are written as upserts, because PostgreSQL would execute an {@code
	 * UPDATE} of such a small table as a full scan. Under {@code SERIALIZABLE} isolation,
	 * a full scan conflicts with the writes of all other jobs.
	 */
	private boolean lockOnPostgreSql(HeldLease lease, @Nullable RunRecord record, @Nullable RunRecord cron,
			StatementExecutor executor) throws SQLException {
		StringBuilder sql = new StringBuilder("WITH held AS (SELECT set_config('idle_in_transaction_session_timeout', '"
				+ this.commitTimeout.toMillis() + "', true)" + LeaseStorage.HELD_ROW + dialect().lockClause + ")");
		List<Object> values = new ArrayList<>(lease.key());
		if (record != null) {
			sql.append(", marked AS (" + RunRowMapper.INSERT
					+ " FROM held ON CONFLICT (JOB, SEQ) DO UPDATE SET COMMITTED = 1)");
			values.addAll(RunRowMapper.startValues(record));
		}
		if (cron != null) {
			sql.append(", done AS (INSERT INTO {CRON} (JOB, WORK_NAME, DONE) SELECT ?, ?, ? FROM held"
					+ " ON CONFLICT (JOB) DO UPDATE SET DONE = EXCLUDED.DONE)");
			values.addAll(List.of(cron.job(), lease.lockName(), cron.trigger().time()));
		}
		return executor.execute(sql + " SELECT * FROM held", values);
	}

	private interface StatementExecutor {

		/** Executes a statement, and returns whether it found a row. */
		boolean execute(String template, List<Object> values) throws SQLException;

	}

}
