package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The statements of the guard. They find the row of the work only while the epoch of a
 * run lasts, and lock it: so the next epoch begins after the commit, or there is no
 * commit. Thread-safe.
 */
final class Fence {

	private static final String ROW = " FROM {WORK} WHERE NAME = ? AND EPOCH = ? AND SESSION_ID = ? ";

	private static final String MARK = "UPDATE {CRON} SET DONE = ? WHERE JOB = ?";

	private final LeaseStorage storage;

	private final Duration commitTimeout;

	Fence(LeaseStorage storage, Duration commitTimeout) {
		this.storage = storage;
		this.commitTimeout = commitTimeout;
	}

	boolean isIn(@Nullable DataSource dataSource) {
		return this.storage.dataSource() == dataSource;
	}

	/**
	 * Locks the row in the transaction of a connection, and returns whether the epoch
	 * lasts.
	 */
	boolean lock(Connection connection, ExclusiveRun run) throws SQLException {
		Dialect dialect = this.storage.dialect();
		CronJob.Turn turn = run.unmarked();
		List<Object> mark = (turn != null) ? List.of(turn.time(), turn.job()) : List.of();
		if (dialect == Dialect.POSTGRESQL) {
			// All in one round trip
			String select = "SELECT set_config('idle_in_transaction_session_timeout', '" + this.commitTimeout.toMillis()
					+ "', true)" + ROW + dialect.lock;
			return execute(
					connection, (turn != null)
							? "WITH held AS (" + select + ") " + MARK + " AND EXISTS (SELECT 1 FROM held)" : select,
					Stream.concat(key(run).stream(), mark.stream()).toList());
		}
		boolean lasts = execute(connection, "SELECT 1" + ROW + dialect.lock, key(run));
		if (lasts && turn != null) {
			execute(connection, MARK, mark);
		}
		return lasts;
	}

	/**
	 * The same for a connection that may be one to another database, where no row has the
	 * random id of the session.
	 */
	boolean tryLock(Connection connection, ExclusiveRun run) throws SQLException {
		if (Dialect.of(connection.getMetaData()) != this.storage.dialect()) {
			return false;
		}
		Savepoint before = connection.setSavepoint();
		try {
			return lock(connection, run);
		}
		catch (SQLException ex) {
			if (!LeaseStorage.isMissingTable(ex)) {
				throw ex;
			}
			connection.rollback(before);
			return false;
		}
	}

	/** Tells whether the epoch lasts, which it may not a moment later. */
	boolean check(ExclusiveRun run) {
		return !new JdbcTemplate(this.storage.dataSource())
			.queryForList(this.storage.sql("SELECT 1" + ROW), key(run).toArray())
			.isEmpty();
	}

	/**
	 * Has MariaDB end a connection that stands still with the lock. It has no setting for
	 * one transaction.
	 * @return whether {@link #unlimit} must follow
	 */
	boolean limit(Connection connection) throws SQLException {
		if (this.storage.dialect() != Dialect.MARIADB || Dialect.of(connection.getMetaData()) != Dialect.MARIADB) {
			return false;
		}
		execute(connection, "SET @membership_idle = @@idle_transaction_timeout, SESSION idle_transaction_timeout = "
				+ this.commitTimeout.toSeconds(), List.of());
		return true;
	}

	static void unlimit(Connection connection) throws SQLException {
		try (Statement statement = connection.createStatement()) {
			statement.execute("SET SESSION idle_transaction_timeout = @membership_idle");
		}
	}

	private static List<Object> key(ExclusiveRun run) {
		return List.of(run.work(), run.epoch(), run.heldLease().row().session());
	}

	/** Returns whether a row was found. */
	private boolean execute(Connection connection, String template, List<Object> values) throws SQLException {
		try (PreparedStatement statement = connection.prepareStatement(this.storage.sql(template))) {
			new ArgumentPreparedStatementSetter(values.toArray()).setValues(statement);
			return statement.execute() ? statement.getResultSet().next() : statement.getUpdateCount() > 0;
		}
	}

}
