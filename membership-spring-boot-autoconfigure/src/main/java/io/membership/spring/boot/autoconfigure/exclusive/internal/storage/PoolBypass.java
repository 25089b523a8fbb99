package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.regex.Pattern;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariConfigMXBean;
import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import com.zaxxer.hikari.util.Credentials;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ClassUtils;

/**
 * Opens the {@link DedicatedConnection} outside a pool that is exhausted, because the
 * wait behind the application's threads could outlast the lease. Only HikariCP offers the
 * source of its connections. A source that is derived from another pool's URL would lack
 * settings such as those for TLS.
 */
final class PoolBypass {

	private static final boolean HAS_HIKARI = ClassUtils.isPresent("com.zaxxer.hikari.HikariDataSource",
			PoolBypass.class.getClassLoader());

	private static final Pattern SERVER_UNAVAILABLE = Pattern.compile("08...|57P03");

	private static final Logger logger = LoggerFactory.getLogger(PoolBypass.class);

	private final DataSource pool;

	private final @Nullable String catalog;

	private final @Nullable String schema;

	/**
	 * Creates a bypass for the catalog and the schema of a pooled connection. A wrapper
	 * of the pool may have chosen them.
	 */
	PoolBypass(DataSource pool, @Nullable String catalog, @Nullable String schema) {
		this.pool = pool;
		this.catalog = catalog;
		this.schema = schema;
	}

	/**
	 * Returns a connection of the pool, unless this thread would have to queue for it.
	 */
	Connection connect() throws SQLException {
		Connection unpooled = null;
		try {
			unpooled = HAS_HIKARI ? new Hikari().connectIfExhausted() : null;
		}
		catch (SQLException | LinkageError ex) {
			// The next heartbeat tries again. Other failures may last, as a user's limit
			// of
			// connections and an older HikariCP do.
			if (ex instanceof SQLException failure
					&& SERVER_UNAVAILABLE.matcher(String.valueOf(failure.getSQLState())).matches()) {
				throw failure;
			}
			logger.debug("Could not open a connection outside the pool", ex);
		}
		return (unpooled != null) ? unpooled : this.pool.getConnection();
	}

	/** Isolates the types of HikariCP, so that they are loaded only if it is present. */
	private final class Hikari {

		@Nullable Connection connectIfExhausted() throws SQLException {
			HikariDataSource settings = DataSourceUnwrapper.unwrap(PoolBypass.this.pool, HikariConfigMXBean.class,
					HikariDataSource.class);
			if (settings == null || settings.isClosed()
					|| !(settings.getHikariPoolMXBean() instanceof HikariPool started)
					|| (started.getThreadsAwaitingConnection() == 0
							&& started.getActiveConnections() < settings.getMaximumPoolSize())) {
				return null;
			}
			HikariCredentialsProvider provider = settings.getCredentialsProvider();
			Credentials login = (provider != null) ? provider.getCredentials()
					: Credentials.of(settings.getUsername(), settings.getPassword());
			DataSource driver = started.getUnwrappedDataSource();
			Connection connection = (login.getUsername() != null)
					? driver.getConnection(login.getUsername(), login.getPassword()) : driver.getConnection();
			try {
				initialize(connection, settings);
				return connection;
			}
			catch (SQLException | RuntimeException ex) {
				JdbcUtils.closeConnection(connection);
				throw ex;
			}
		}

		private void initialize(Connection connection, HikariDataSource settings) throws SQLException {
			if (settings.getConnectionInitSql() != null) {
				try (Statement statement = connection.createStatement()) {
					statement.execute(settings.getConnectionInitSql());
				}
			}
			if (PoolBypass.this.catalog != null) {
				connection.setCatalog(PoolBypass.this.catalog);
			}
			if (PoolBypass.this.schema != null && !PoolBypass.this.schema.equals(connection.getSchema())) {
				connection.setSchema(PoolBypass.this.schema);
			}
		}

	}

}
