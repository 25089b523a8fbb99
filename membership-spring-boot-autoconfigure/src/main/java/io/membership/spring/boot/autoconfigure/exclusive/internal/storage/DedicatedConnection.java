package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

import javax.sql.DataSource;

import io.membership.concurrent.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;

/**
 * Reserves one pooled connection for the lock tables, so that an exhausted pool cannot
 * prevent lease renewals. Each statement auto-commits, so this connection holds no row
 * lock if the process pauses. Thread-safe.
 * <p>
 * All statements execute on a dedicated thread instead of the calling thread. The calling
 * thread could be interrupted, or could have a thread-local that makes a routing {@code
 * DataSource} choose another database.
 */
public final class DedicatedConnection {

	private static final Logger logger = LoggerFactory.getLogger(DedicatedConnection.class);

	private static final int NETWORK_TIMEOUT_MILLIS = 4000;

	private static final int STATEMENT_TIMEOUT_SECONDS = 3;

	/** The SQL states of a canceled statement, a lock timeout and a conflict. */
	private static final Pattern BUSY_STATES = Pattern.compile("57014|55P03|40...");

	private final LongSupplier nanoTime;

	private final ConnectionTurns turns;

	private final DataSource pool;

	private final ExecutorService executor = Executors
		.newSingleThreadExecutor(Threads.factory("membership-exclusive-database"));

	private @Nullable Connection connection;

	private @Nullable SqlDialect dialect;

	private int originalTimeout;

	private boolean overridesIsolation;

	private @Nullable PoolBypass bypass;

	DedicatedConnection(DataSource pool, LongSupplier nanoTime) {
		this.pool = pool;
		this.nanoTime = nanoTime;
		this.turns = new ConnectionTurns(nanoTime);
	}

	ConnectionTurns turns() {
		return this.turns;
	}

	/**
	 * Connects, unless the connection is intact. It is not given up because the database
	 * is busy, since a busy pool would hand it to the application. Any other failure may
	 * last as long as the connection, as after a failover or a change of credentials.
	 * @param failure the latest failure, if there was one
	 */
	void open(@Nullable Throwable failure) throws SQLException {
		submit(() -> {
			if (this.connection != null && !(isBusy(failure) && this.connection.isValid(STATEMENT_TIMEOUT_SECONDS))) {
				release();
			}
			if (this.connection == null) {
				connect();
			}
			return true;
		});
	}

	private static boolean isBusy(@Nullable Throwable failure) {
		return failure instanceof SQLTimeoutException || (failure instanceof SQLException ex
				&& BUSY_STATES.matcher(String.valueOf(ex.getSQLState())).matches());
	}

	private void connect() throws SQLException {
		try {
			Connection opened = (this.bypass != null) ? this.bypass.connect() : this.pool.getConnection();
			this.connection = opened;
			this.originalTimeout = opened.getNetworkTimeout();
			opened.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
			opened.setAutoCommit(true);
			this.dialect = SqlDialect.of(opened.getMetaData());
			this.overridesIsolation = this.dialect == SqlDialect.POSTGRESQL
					&& opened.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED;
			if (this.bypass == null) {
				this.bypass = new PoolBypass(this.pool, opened.getCatalog(), opened.getSchema());
			}
		}
		catch (SQLException | RuntimeException ex) {
			release();
			throw ex;
		}
	}

	/**
	 * Executes an action on the dedicated thread. The action must not call this object.
	 */
	<T> T call(Action<T> action) throws SQLException {
		return submit(() -> {
			if (this.connection == null) {
				throw new NotSentException(
						"Cannot access the locks of exclusive jobs, because the database connection reserved for "
								+ "the locks is not open");
			}
			return action.apply(this.connection);
		});
	}

	/** Executes an update, and returns whether it matched a row. */
	boolean update(String sql, @Nullable Object... values) throws SQLException {
		return call((open) -> execute(open, sql, values, (statement) -> statement.getUpdateCount() > 0));
	}

	<T> List<T> query(String sql, RowMapper<T> mapper, Object... values) throws SQLException {
		return call((open) -> execute(open, sql, values,
				(statement) -> new RowMapperResultSetExtractor<>(mapper).extractData(statement.getResultSet())));
	}

	/**
	 * Executes a statement. On PostgreSQL, the statement runs at {@code READ COMMITTED}
	 * even if the default isolation level is stricter. Serializable lease renewals would
	 * make unrelated jobs fail with serialization errors.
	 * <p>
	 * The level is set for each statement, not for the connection. PgBouncer shares
	 * connections, so a connection setting could affect other clients.
	 */
	private <T> T execute(Connection open, String sql, @Nullable Object[] values, ResultReader<T> reader)
			throws SQLException {
		try (PreparedStatement statement = open.prepareStatement(
				this.overridesIsolation ? "BEGIN ISOLATION LEVEL READ COMMITTED; " + sql + "; COMMIT" : sql)) {
			// Set no query timeout on H2. H2 would keep the query timeout after the
			// connection returns to the pool. H2 also has its own lock timeout, which
			// already limits the wait.
			if (this.dialect != SqlDialect.H2) {
				statement.setQueryTimeout(STATEMENT_TIMEOUT_SECONDS);
			}
			for (int i = 0; i < values.length; i++) {
				statement.setObject(i + 1, values[i]);
			}
			long sent = this.nanoTime.getAsLong();
			statement.execute();
			checkConfirmed(this.nanoTime.getAsLong() - sent);
			if (this.overridesIsolation) {
				statement.getMoreResults();
			}
			return reader.read(statement);
		}
		catch (SQLException ex) {
			if (this.overridesIsolation) {
				rollBack(open, ex);
			}
			throw ex;
		}
	}

	/**
	 * PostgreSQL reports success if the query timeout cancels a commit's wait for a
	 * synchronous standby. Its warning about that is translated and can be switched off,
	 * so the elapsed time decides.
	 */
	private void checkConfirmed(long nanos) throws SQLException {
		if (this.dialect == SqlDialect.POSTGRESQL && nanos >= TimeUnit.SECONDS.toNanos(STATEMENT_TIMEOUT_SECONDS)) {
			throw new SQLTimeoutException("The database has not confirmed a statement within "
					+ STATEMENT_TIMEOUT_SECONDS + " s. Check whether it is slow, or waits for a synchronous standby");
		}
	}

	private static void rollBack(Connection open, SQLException cause) {
		try (Statement statement = open.createStatement()) {
			statement.execute("ROLLBACK");
		}
		catch (SQLException ex) {
			cause.addSuppressed(ex);
		}
	}

	private <T> T submit(Callable<T> action) throws SQLException {
		return this.turns.take(() -> await(action));
	}

	private <T> T await(Callable<T> action) throws SQLException {
		CompletableFuture<T> result = new CompletableFuture<>();
		try {
			this.executor.execute(() -> {
				try {
					result.complete(action.call());
				}
				catch (Throwable ex) {
					result.completeExceptionally(ex);
				}
			});
			return result.join();
		}
		catch (RejectedExecutionException ex) {
			throw new NotSentException(
					"Cannot access the locks of exclusive jobs, because the database connection reserved for "
							+ "the locks has been closed");
		}
		catch (CompletionException ex) {
			if (ex.getCause() instanceof SQLException cause) {
				throw cause;
			}
			throw (ex.getCause() instanceof RuntimeException cause) ? cause : ex;
		}
	}

	/** Returns the connection to the pool. Statements fail until it is opened again. */
	private void release() {
		try (Connection used = this.connection) {
			this.connection = null;
			if (used != null && !used.isClosed()) {
				// Restore the network timeout, because not every pool does so
				used.setNetworkTimeout(Runnable::run, this.originalTimeout);
			}
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("Could not return the dedicated connection to the pool", ex);
		}
	}

	void close() {
		if (this.executor.isShutdown()) {
			return;
		}
		this.executor.execute(this::release);
		this.executor.shutdown();
		try {
			boolean unused = this.executor.awaitTermination(NETWORK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** A callback that uses the connection. */
	interface Action<T> {

		T apply(Connection connection) throws SQLException;

	}

	private interface ResultReader<T> {

		T read(Statement statement) throws SQLException;

	}

	/** Thrown for a statement that has certainly not reached the database. */
	public static final class NotSentException extends SQLTransientConnectionException {

		private static final long serialVersionUID = 1L;

		NotSentException(String message) {
			super(message, "08003");
		}

	}

}
