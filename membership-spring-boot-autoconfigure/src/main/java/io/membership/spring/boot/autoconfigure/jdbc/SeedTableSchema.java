package io.membership.spring.boot.autoconfigure.jdbc;

import java.sql.Connection;
import javax.sql.DataSource;

import io.membership.spring.boot.autoconfigure.internal.SchemaScript;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Creates the table of seeds where that is wanted.
 */
final class SeedTableSchema {

	private static final Logger logger = LoggerFactory.getLogger(SeedTableSchema.class);

	private final DataSource dataSource;

	private final SeedTable table;

	private final DatabaseInitializationMode mode;

	SeedTableSchema(DataSource dataSource, SeedTable table, DatabaseInitializationMode mode) {
		this.dataSource = dataSource;
		this.table = table;
		this.mode = mode;
	}

	/**
	 * Creates the table, or says what to do.
	 * @param missing why the table seems to be missing
	 */
	void create(DataAccessException missing) {
		SchemaScript script = script();
		if (!script.isWanted(this.mode)) {
			throw new IllegalStateException(
					"There is no usable " + this.table + ": set '" + MembershipJdbcProperties.PREFIX
							+ ".initialize-schema' to 'always', or create it as " + script + " does",
					missing);
		}
		if (script.isInMemory()) {
			logger.warn("The database with the {} is in the memory of this process, so no other process finds this"
					+ " node by it", this.table);
		}
		run(script);
	}

	/** A database without a script of its own, known or not, gets standard SQL. */
	private SchemaScript script() {
		DatabaseDriver driver = DatabaseDriver.fromProductName(new JdbcTemplate(this.dataSource)
			.execute((Connection connection) -> connection.getMetaData().getDatabaseProductName()));
		SchemaScript script = new SchemaScript(SeedTable.class,
				(driver == DatabaseDriver.MARIADB) ? "mysql" : driver.getId(), this.dataSource);
		return script.exists() ? script : new SchemaScript(SeedTable.class, "standard", this.dataSource);
	}

	private void run(SchemaScript script) {
		try {
			script.run(SeedTable.DEFAULT_NAME, this.table.name());
			logger.info("The {} was missing, and is there now", this.table);
		}
		catch (DataAccessException ex) {
			// Of nodes that start together one creates it
			if (!this.table.exists()) {
				throw ex;
			}
		}
	}

	/**
	 * Tells native images of the scripts.
	 */
	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.resources().registerPattern(SchemaScript.path(SeedTable.class, "*"));
		}

	}

}
