package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;

/**
 * Executes the fencing check before a commit. The check finds the lock's row only if the
 * run's epoch is still current, and locks that row. Either the commit precedes the next
 * epoch, or it is refused. The first check of a run also marks the run as committed, in
 * the same transaction. Thread-safe.
 */
final class Fence {

	/** How many heartbeats a check waits for the dedicated connection to recover. */
	private static final int MAX_CHECK_RETRIES = 3;

	private static final String SAVEPOINT = "SAVEPOINT membership_fence";

	private final LeaseStorage storage;

	private final Duration commitTimeout;

	private final Runnable awaitHeartbeat;

	Fence(LeaseStorage storage, Duration commitTimeout, Runnable awaitHeartbeat) {
		this.storage = storage;
		this.commitTimeout = commitTimeout;
		this.awaitHeartbeat = awaitHeartbeat;
	}

	Duration commitTimeout() {
		return this.commitTimeout;
	}

	Dialect dialect() {
		return this.storage.dialect();
	}

	boolean hasUrl(String url) {
		return this.storage.url().equals(url);
	}

	/**
	 * Locks the lock's row in the transaction of a connection, and returns whether the
	 * row was found. The connection may have been routed to a tenant's database or
	 * schema. In that case the tables are missing, or no row has this session's random
	 * id.
	 */
	boolean lock(Connection connection, ExclusiveRun run) throws SQLException {
		if (Dialect.of(connection.getMetaData()) != dialect()) {
			return false;
		}
		// Only PostgreSQL aborts a transaction after a failed statement
		boolean abortsOnError = dialect() == Dialect.POSTGRESQL;
		boolean needsSavepoint = abortsOnError && !this.storage.hasSameLogin(connection.getMetaData());
		try {
			return lock(run, (template, values) -> execute(connection, needsSavepoint, template, values));
		}
		catch (SQLException ex) {
			if (!LeaseSchema.isMissingTable(ex) || (abortsOnError && !needsSavepoint)) {
				throw ex;
			}
			if (needsSavepoint) {
				rollBackToSavepoint(connection);
			}
			return false;
		}
	}

	/** Executes a statement. Any savepoint is sent with it, which saves a round trip. */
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
				// With autosave=always, the driver has already rolled back past the
				// savepoint, and this query succeeds. After any other failure, the query
				// fails too.
				statement.execute("SELECT 1");
			}
		}
	}

	/**
	 * Returns whether the epoch is current, and marks the run as committed. The row does
	 * not stay locked, so the epoch may end immediately afterward. This method uses the
	 * dedicated connection, because the caller's transaction could read an old snapshot
	 * or be routed to a tenant.
	 * @param hasTriedToLock whether the caller's transaction has already failed to find
	 * the row. After a takeover, MySQL has still locked the run's row in that attempt, so
	 * this method reads first instead of blocking on the caller's lock.
	 */
	boolean check(ExclusiveRun run, boolean hasTriedToLock) throws SQLException {
		boolean readsFirst = hasTriedToLock && run.unmarked() != null;
		for (int retries = 0;; retries++) {
			try {
				return (!readsFirst || lasts(run.heldLease())) && lock(run, this::executeOnKeptConnection);
			}
			catch (SQLException ex) {
				if (retries == MAX_CHECK_RETRIES || !run.heldLease().mayGoOn()) {
					throw ex;
				}
				this.awaitHeartbeat.run();
			}
		}
	}

	/** Returns whether the epoch is current, without marking the run as committed. */
	boolean lasts(HeldLease lease) throws SQLException {
		return executeOnKeptConnection("SELECT 1" + LeaseStorage.HELD, lease.key());
	}

	private boolean executeOnKeptConnection(String template, List<Object> values) throws SQLException {
		return template.startsWith("UPDATE") ? this.storage.update(template, values.toArray())
				: !this.storage.query(template, (row, index) -> index, values.toArray()).isEmpty();
	}

	private boolean lock(ExclusiveRun run, Statements statements) throws SQLException {
		RunRecord unmarked = run.unmarked();
		RunRecord record = this.storage.recordsRuns() ? unmarked : null;
		RunRecord cron = run.marksCronRow() ? unmarked : null;
		if (dialect() == Dialect.POSTGRESQL) {
			return lockOnPostgreSql(run.heldLease(), record, cron, statements);
		}
		String select = "SELECT 1" + LeaseStorage.HELD + dialect().lock;
		List<Object> key = run.heldLease().key();
		// The update finds no row if the run is already marked or its history was
		// deleted, so fall back to the plain check
		boolean lasts = (record != null && statements.execute(
				"UPDATE {RUN} SET COMMITTED = 1 WHERE JOB = ? AND SEQ = ? AND EXISTS (" + select + ")",
				Stream.concat(Stream.of(record.job(), record.sequence()), key.stream()).toList()))
				|| statements.execute(select, key);
		if (lasts && cron != null) {
			statements.execute("UPDATE {CRON} SET DONE = ? WHERE JOB = ?", List.of(cron.trigger().time(), cron.job()));
		}
		return lasts;
	}

	/**
	 * Locks the row and writes the marks in one statement. The marks are upserts, because
	 * PostgreSQL would scan the small table for an {@code UPDATE}. Under {@code
	 * SERIALIZABLE}, that scan would conflict with the marks of all other jobs.
	 */
	private boolean lockOnPostgreSql(HeldLease lease, @Nullable RunRecord record, @Nullable RunRecord cron,
			Statements statements) throws SQLException {
		StringBuilder sql = new StringBuilder("WITH held AS (SELECT set_config('idle_in_transaction_session_timeout', '"
				+ this.commitTimeout.toMillis() + "', true)" + LeaseStorage.HELD + dialect().lock + ")");
		List<Object> values = new ArrayList<>(lease.key());
		if (record != null) {
			sql.append(", marked AS (" + RunColumns.INSERT
					+ " FROM held ON CONFLICT (JOB, SEQ) DO UPDATE SET COMMITTED = 1)");
			values.addAll(RunColumns.atStart(record));
		}
		if (cron != null) {
			sql.append(", done AS (INSERT INTO {CRON} (JOB, WORK_NAME, DONE) SELECT ?, ?, ? FROM held"
					+ " ON CONFLICT (JOB) DO UPDATE SET DONE = EXCLUDED.DONE)");
			values.addAll(List.of(cron.job(), lease.work(), cron.trigger().time()));
		}
		return statements.execute(sql + " SELECT * FROM held", values);
	}

	private interface Statements {

		/** Executes a statement, and returns whether it found a row. */
		boolean execute(String template, List<Object> values) throws SQLException;

	}

}
