package io.membership.spring.boot.autoconfigure.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;

import javax.sql.DataSource;

import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.util.ClassUtils;

/**
 * An SQL script on the class path that creates tables. Spring Boot's database
 * initializers are not used, because they connect during startup, and an unavailable
 * database would then make startup fail.
 */
public final class SchemaScript {

	private final ClassPathResource resource;

	private final DataSource dataSource;

	/** Locates the script for a database platform in the package of the given class. */
	public SchemaScript(Class<?> owner, String platform, DataSource dataSource) {
		this.resource = new ClassPathResource(path(owner, platform), owner.getClassLoader());
		this.dataSource = dataSource;
	}

	/** Creates a script for a class path location in this library. */
	public SchemaScript(String path, DataSource dataSource) {
		this.resource = new ClassPathResource(path, SchemaScript.class.getClassLoader());
		this.dataSource = dataSource;
	}

	public static String path(Class<?> owner, String platform) {
		return ClassUtils.addResourcePathToPackagePath(owner, "schema-" + platform + ".sql");
	}

	public boolean exists() {
		return this.resource.exists();
	}

	public boolean shouldRun(DatabaseInitializationMode mode) {
		return mode == DatabaseInitializationMode.ALWAYS
				|| (mode == DatabaseInitializationMode.EMBEDDED && isInMemory());
	}

	/**
	 * Returns whether the database is in memory. Derby needs its own check, because
	 * Spring Boot reports every Derby database as embedded, even on disk or on a server.
	 */
	public boolean isInMemory() {
		String url = new JdbcTemplate(this.dataSource)
			.execute((Connection connection) -> connection.getMetaData().getURL());
		return (url != null && url.startsWith("jdbc:derby:")) ? url.startsWith("jdbc:derby:memory:")
				: EmbeddedDatabaseConnection.isEmbedded(this.dataSource);
	}

	/**
	 * Runs the script after replacing the default table name or prefix with the
	 * configured one.
	 */
	public void run(String defaultName, String configuredName) {
		try {
			String sql = this.resource.getContentAsString(StandardCharsets.UTF_8).replace(defaultName, configuredName);
			new ResourceDatabasePopulator(new ByteArrayResource(sql.getBytes(StandardCharsets.UTF_8)))
				.execute(this.dataSource);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public String toString() {
		return "classpath:" + this.resource.getPath();
	}

}
