package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes MariaDB close a connection that pauses between the fencing check and the commit.
 * MariaDB has no such setting for one transaction, so the session's setting is changed,
 * and must be restored before the connection returns to the pool.
 */
final class MariaDbIdleLimit {

	private static final Logger logger = LoggerFactory.getLogger(MariaDbIdleLimit.class);

	private final Connection connection;

	private MariaDbIdleLimit(Connection connection) {
		this.connection = connection;
	}

	/** Sets the limit, or returns {@code null} for another database. */
	static @Nullable MariaDbIdleLimit apply(Connection connection, Duration limit) throws SQLException {
		if (Dialect.of(connection.getMetaData()) != Dialect.MARIADB) {
			return null;
		}
		try (Statement statement = connection.createStatement()) {
			statement.execute("SET @membership_idle = @@idle_transaction_timeout, SESSION idle_transaction_timeout = "
					+ limit.toSeconds());
		}
		return new MariaDbIdleLimit(connection);
	}

	void restore() {
		try (Statement statement = this.connection.createStatement()) {
			statement.execute("SET SESSION idle_transaction_timeout = @membership_idle, @membership_idle = NULL");
		}
		catch (SQLException ex) {
			logger.debug("The connection is broken", ex);
		}
	}

}
