package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

/** An H2 database whose clock moves only when the test advances it. */
public final class VirtualTimeDatabase implements AutoCloseable {

	/** Keeps three runs of each job. */
	public static final ExclusiveSettings SETTINGS = new ExclusiveSettings(Duration.ofSeconds(15),
			Duration.ofSeconds(5), 3, Duration.ofSeconds(30), null, DatabaseInitializationMode.EMBEDDED, "MEMBERSHIP_");

	private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
		.generateUniqueName(true)
		.build();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database);

	private final AtomicLong millis = new AtomicLong(Instant.parse("2030-01-01T12:00:00Z").toEpochMilli());

	public long millis() {
		return this.millis.get();
	}

	public void advance(long millis) {
		this.millis.addAndGet(millis);
	}

	/** Returns a data source for one process. */
	public ScriptedDataSource newDataSource() {
		return new ScriptedDataSource(this.database,
				(sql) -> sql.replace(SqlDialect.H2.nowExpression, "CAST(" + millis() + " AS BIGINT)"));
	}

	public void execute(String sql) {
		this.jdbc.execute(sql);
	}

	public long number(String query) {
		return this.jdbc.queryForObject(query, Long.class);
	}

	public List<String> texts(String query) {
		return this.jdbc.queryForList(query, String.class);
	}

	public List<Map<String, Object>> rows(String table) {
		return this.jdbc.queryForList("SELECT * FROM " + table);
	}

	/** Locks the rows of all locks like a commit, until the connection is closed. */
	public Connection beginCommit() throws SQLException {
		Connection committing = this.database.getConnection();
		committing.setAutoCommit(false);
		try (Statement fence = committing.createStatement()) {
			fence.execute("SELECT 1 FROM MEMBERSHIP_WORK FOR UPDATE");
		}
		return committing;
	}

	public void duringACommit(SqlAction action) throws SQLException {
		Connection committing = beginCommit();
		try (committing) {
			action.run();
		}
	}

	@Override
	public void close() {
		this.database.shutdown();
	}

}
