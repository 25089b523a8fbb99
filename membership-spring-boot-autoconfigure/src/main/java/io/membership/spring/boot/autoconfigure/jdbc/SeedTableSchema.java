package io.membership.spring.boot.autoconfigure.jdbc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/**
 * Creates the table of seeds where that is wanted. Not by an initializer of Spring Boot:
 * those connect while the application starts, and a database that is down would stop it.
 */
final class SeedTableSchema {

	private static final Logger logger = LoggerFactory.getLogger(SeedTableSchema.class);

	private static final String SCRIPTS = SeedTableSchema.class.getPackageName().replace('.', '/') + "/schema-";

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
		ClassPathResource script = script();
		boolean isEmbedded = isInMemory();
		if (this.mode == DatabaseInitializationMode.NEVER
				|| (this.mode == DatabaseInitializationMode.EMBEDDED && !isEmbedded)) {
			throw new IllegalStateException("There is no usable " + this.table + ": set '"
					+ MembershipJdbcProperties.PREFIX + ".initialize-schema' to 'always', or create it as classpath:"
					+ script.getPath() + " does", missing);
		}
		if (isEmbedded) {
			logger.warn("The database with the {} is in the memory of this process, so no other process finds this"
					+ " node by it", this.table);
		}
		run(script);
	}

	/** Spring Boot says it of every Derby, also of one in files or on a server. */
	private boolean isInMemory() {
		String url = new JdbcTemplate(this.dataSource)
			.execute((Connection connection) -> connection.getMetaData().getURL());
		return (url != null && url.startsWith("jdbc:derby:")) ? url.startsWith("jdbc:derby:memory:")
				: EmbeddedDatabaseConnection.isEmbedded(this.dataSource);
	}

	/** A database without a script of its own, known or not, gets standard SQL. */
	private ClassPathResource script() {
		DatabaseDriver driver = DatabaseDriver.fromProductName(new JdbcTemplate(this.dataSource)
			.execute((Connection connection) -> connection.getMetaData().getDatabaseProductName()));
		ClassPathResource script = resource(
				SCRIPTS + ((driver == DatabaseDriver.MARIADB) ? "mysql" : driver.getId()) + ".sql");
		return script.exists() ? script : resource(SCRIPTS + "standard.sql");
	}

	private static ClassPathResource resource(String path) {
		return new ClassPathResource(path, SeedTableSchema.class.getClassLoader());
	}

	private void run(ClassPathResource script) {
		try {
			String sql = script.getContentAsString(StandardCharsets.UTF_8)
				.replace(SeedTable.DEFAULT_NAME, this.table.name());
			new ResourceDatabasePopulator(new ByteArrayResource(sql.getBytes(StandardCharsets.UTF_8)))
				.execute(this.dataSource);
			logger.info("The {} was missing, and is there now", this.table);
		}
		catch (DataAccessException ex) {
			// Of nodes that start together one creates it
			if (!this.table.exists()) {
				throw ex;
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Tells native images of the scripts.
	 */
	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.resources().registerPattern(SCRIPTS + "*.sql");
		}

	}

}
