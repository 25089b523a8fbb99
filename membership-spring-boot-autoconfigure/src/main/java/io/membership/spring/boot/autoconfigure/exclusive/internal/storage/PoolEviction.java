package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

/**
 * Removes a connection from its pool, which would otherwise hand it out again.
 */
public final class PoolEviction {

	private PoolEviction() {
	}

	/** Closes a connection of the pool, so that nobody gets it again. */
	static void discard(DataSource pool, Connection connection) throws SQLException {
		try (connection) {
			connection.abort(Runnable::run);
		}
	}

}
