package io.membership.benchmark;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

import com.zaxxer.hikari.HikariDataSource;
import io.membership.testsupport.PostgreSqlServer;

import org.springframework.util.Assert;

/** One member's connection pool, and its statements on the table of its product. */
final class CounterTable implements AutoCloseable {

	private static final int POOL_SIZE = 10;

	private final HikariDataSource pool = new HikariDataSource();

	private final String name;

	private final String select;

	private final String update;

	private final String fencedUpdate;

	private final String lockingSelect;

	private final String increment;

	CounterTable(String url, CounterProduct product) {
		this.pool.setJdbcUrl(url);
		this.pool.setUsername(PostgreSqlServer.USER);
		this.pool.setMaximumPoolSize(POOL_SIZE);
		this.name = product.id();
		this.select = "SELECT n FROM " + this.name + " WHERE id = ?";
		this.update = "UPDATE " + this.name + " SET n = ? WHERE id = ?";
		this.fencedUpdate = this.update + " AND n = ?";
		this.lockingSelect = this.select + " FOR UPDATE";
		this.increment = "UPDATE " + this.name + " SET n = n + ? WHERE id = ? RETURNING n";
	}

	/** Creates the table with a row for each key. */
	void create(int keys) {
		execute("CREATE TABLE " + this.name + " (id TEXT PRIMARY KEY, n BIGINT NOT NULL)");
		execute("INSERT INTO " + this.name + " SELECT ? || i, 0 FROM generate_series(0, ?) i", KeyCallers.KEY_PREFIX,
				keys - 1);
		execute("ANALYZE " + this.name);
	}

	long sum() {
		return execute("SELECT SUM(n) FROM " + this.name);
	}

	long load(String key) {
		return execute(this.select, key);
	}

	void save(String key, long value) {
		execute(this.update, value, key);
	}

	/** Saves a counter unless another owner has changed it, as the manual recommends. */
	void saveFenced(String key, long value, long stored) {
		Assert.state(execute(this.fencedUpdate, value, key, stored) == 1, "Another owner has changed the counter");
	}

	/** Adds in one statement, and returns the new value. */
	long add(String key, int amount) {
		return execute(this.increment, amount, key);
	}

	/** Locks, reads and writes a row in one transaction, and returns the new value. */
	long lockAndApply(String key, Addition addition) {
		return withConnection((connection) -> {
			connection.setAutoCommit(false);
			long value = addition.applyTo(execute(connection, this.lockingSelect, key));
			execute(connection, this.update, value, key);
			connection.commit();
			return value;
		});
	}

	private long execute(String sql, Object... parameters) {
		return withConnection((connection) -> execute(connection, sql, parameters));
	}

	/** Returns the statement's first value, or the number of rows that it has changed. */
	private static long execute(Connection connection, String sql, Object... parameters) throws SQLException {
		try (PreparedStatement statement = connection.prepareStatement(sql)) {
			for (int i = 0; i < parameters.length; i++) {
				statement.setObject(i + 1, parameters[i]);
			}
			if (!statement.execute()) {
				return statement.getUpdateCount();
			}
			ResultSet rows = statement.getResultSet();
			Assert.state(rows.next(), "The key has no row");
			return rows.getLong(1);
		}
	}

	private long withConnection(Statements statements) {
		try (Connection connection = this.pool.getConnection()) {
			return statements.run(connection);
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	@Override
	public void close() {
		this.pool.close();
	}

	@FunctionalInterface
	private interface Statements {

		long run(Connection connection) throws SQLException;

	}

}
