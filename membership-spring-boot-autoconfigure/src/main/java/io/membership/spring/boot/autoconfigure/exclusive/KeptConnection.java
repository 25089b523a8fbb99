package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;

/**
 * One connection that is kept out of the pool, so that an empty pool costs no lease. Each
 * statement commits itself: a process that stands still holds no lock through it. For one
 * thread.
 */
final class KeptConnection {

	private static final Logger logger = LoggerFactory.getLogger(KeptConnection.class);

	private static final int NETWORK_TIMEOUT_MILLIS = 4000;

	private static final int STATEMENT_TIMEOUT_SECONDS = 3;

	private final DataSource pool;

	private @Nullable Connection connection;

	private int usualTimeout;

	KeptConnection(DataSource pool) {
		this.pool = pool;
	}

	Connection get() throws SQLException {
		if (this.connection == null) {
			this.connection = this.pool.getConnection();
			this.usualTimeout = this.connection.getNetworkTimeout();
			this.connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
			this.connection.setAutoCommit(true);
		}
		return this.connection;
	}

	/** Returns whether a row was found. */
	boolean update(String sql, @Nullable Object... values) throws SQLException {
		try (PreparedStatement statement = get().prepareStatement(sql)) {
			return bind(statement, values).executeUpdate() > 0;
		}
	}

	<T> List<T> query(String sql, RowMapper<T> mapper, Object... values) throws SQLException {
		try (PreparedStatement statement = get().prepareStatement(sql);
				ResultSet rows = bind(statement, values).executeQuery()) {
			return new RowMapperResultSetExtractor<>(mapper).extractData(rows);
		}
	}

	private PreparedStatement bind(PreparedStatement statement, @Nullable Object[] values) throws SQLException {
		// H2 would keep the limit for the next user of the connection, and has one for
		// locks
		if (Dialect.of(get().getMetaData()) != Dialect.H2) {
			statement.setQueryTimeout(STATEMENT_TIMEOUT_SECONDS);
		}
		for (int i = 0; i < values.length; i++) {
			statement.setObject(i + 1, values[i]);
		}
		return statement;
	}

	/** Gives it back. The next statement takes another one. */
	void release() {
		try (Connection used = this.connection) {
			this.connection = null;
			if (used != null && !used.isClosed()) {
				// Not every pool does that
				used.setNetworkTimeout(Runnable::run, this.usualTimeout);
			}
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("The connection is broken", ex);
		}
	}

}
