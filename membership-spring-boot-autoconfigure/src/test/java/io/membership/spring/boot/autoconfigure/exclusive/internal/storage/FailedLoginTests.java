package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.net.ConnectException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

import com.zaxxer.hikari.HikariDataSource;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionProfile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

/**
 * Tests the reconnection beside an exhausted pool while logins fail as in an outage. With
 * several hosts, PostgreSQL's driver also reports a limit of connections that way. The
 * pool has one connection, and waits for it indefinitely.
 */
@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
class FailedLoginTests {

	private static final long SESSION = 7;

	private final SQLException unreachable = new SQLException("No suitable server", "08001");

	private final SQLException readOnly = new SQLException("read-only", "25006");

	private final DriverManagerDataSource server = new DriverManagerDataSource(
			"jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");

	private final ScriptedDataSource driver = new ScriptedDataSource(this.server, UnaryOperator.identity());

	private final HikariDataSource pool = new HikariDataSource();

	/** The thread of each request for a pooled connection since the pool is exhausted. */
	private final List<Thread> waiters = new CopyOnWriteArrayList<>();

	private volatile SqlAction beforeBorrowing = () -> {
	};

	private final DelegatingDataSource observed = new DelegatingDataSource(this.pool) {

		@Override
		public Connection getConnection() throws SQLException {
			FailedLoginTests.this.waiters.add(Thread.currentThread());
			FailedLoginTests.this.beforeBorrowing.run();
			return super.getConnection();
		}

	};

	private final DelegatingDataSource wrapper = new DelegatingDataSource(this.observed);

	private final AtomicLong nanos = new AtomicLong();

	private final LeaseStorage storage = new LeaseStorage(this.wrapper, () -> VirtualTimeDatabase.SETTINGS,
			this.nanos::get);

	private Connection ofTheApplication;

	@BeforeEach
	void loseTheConnectionToTheApplication() throws SQLException {
		this.pool.setDataSource(this.driver);
		this.pool.setMaximumPoolSize(1);
		this.pool.setConnectionTimeout(0);
		this.storage.prepare(null, SESSION);
		this.storage.openSession(SESSION, new SessionProfile("a:1", 0, Set.of(), Set.of(), null));
		this.driver.beforeNext("UPDATE", ScriptedDataSource::loseConnection);
		assertThatException().isThrownBy(this::reconnect);
		this.ofTheApplication = this.pool.getConnection();
		this.waiters.clear();
		failLogins(this.unreachable);
	}

	@AfterEach
	void close() {
		this.storage.close();
		this.pool.close();
		new JdbcTemplate(this.server).execute("SHUTDOWN");
	}

	@Test
	void poolServesALaterHeartbeat() throws SQLException {
		failToReconnect();
		serve();
		reconnect();
		assertConnected();
	}

	/** A driver that demands a primary reports a read-only server as unreachable. */
	@Test
	void readOnlyPeriodTakesNoConnectionFromTheApplication() throws SQLException {
		assertThatException().isThrownBy(() -> this.storage.prepare(this.readOnly, SESSION)).isSameAs(this.readOnly);
		this.ofTheApplication.close();
		await().during(Duration.ofMillis(200)).until(this.waiters::isEmpty);
	}

	@Test
	void lastConnectionOfThePoolIsLeftToTheApplication() throws SQLException {
		failToReconnect();
		this.pool.setMaximumPoolSize(2);
		serve();
		assertThat(borrowed()).isZero();
	}

	@Test
	void lazyProxyDoesNotMakeTheHeartbeatWaitForThePool() throws SQLException {
		LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy();
		lazy.setTargetDataSource(this.observed);
		lazy.setDefaultAutoCommit(true);
		lazy.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
		this.wrapper.setTargetDataSource(lazy);
		failToReconnect();
		awaitWaiter();
		failToReconnect();
		serve();
		reconnect();
		assertConnected();
	}

	@Test
	void waitIsRepeatedAfterThePoolHasGivenUp() throws SQLException {
		this.beforeBorrowing = () -> {
			throw new SQLException("The pool has timed out");
		};
		failToReconnect();
		awaitEndOfWait();
		this.beforeBorrowing = () -> {
		};
		failToReconnect();
		serve();
		reconnect();
		assertConnected();
	}

	@Test
	void loginEndsTheWait() throws SQLException {
		failToReconnect();
		awaitWaiter();
		logIn();
		awaitEndOfWait();
	}

	@Test
	void loginIsPreferredToAServedConnectionWhichMayBeStale() throws SQLException {
		failToReconnect();
		serve();
		logIn();
		assertThat(borrowed()).isZero();
	}

	@Test
	void servedConnectionIsUsedIfThePoolIsNoLongerExhausted() throws SQLException {
		failToReconnect();
		serve();
		this.pool.setMaximumPoolSize(2);
		reconnect();
		assertConnected();
		assertThat(borrowed()).isOne();
	}

	@Test
	void servedConnectionThatIsBrokenIsDiscarded() throws SQLException {
		failToReconnect();
		serve();
		this.driver.beforeNext("UPDATE", ScriptedDataSource::loseConnection);
		failToReconnect();
		assertThat(this.pool.getHikariPoolMXBean().getIdleConnections() + borrowed()).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "25006", "57014" })
	void servedConnectionToAReadOnlyOrBusyServerReturnsToThePool(String state) throws SQLException {
		failOnAServedConnection(state, 0);
		assertThat(this.pool.getHikariPoolMXBean().getIdleConnections()).isOne();
	}

	@ParameterizedTest(name = "{0}")
	@CsvSource({ "read-only, 25006, 0", "statement timeout, 57014, 3", "network timeout, 08006, 4" })
	void waitThatDidNotHelpIsRepeatedOnlyInTheNextOutage(String name, String state, int seconds) throws SQLException {
		failOnAServedConnection(state, seconds);
		exhaustThePoolAgain();
		failToReconnect();
		await().during(Duration.ofMillis(200)).until(this.waiters::isEmpty);
		logIn();
		failLogins(this.unreachable);
		failToReconnect();
		awaitWaiter();
	}

	@Test
	void laterTimeoutOnAServedConnectionTakesNoFurtherOne() throws SQLException {
		failToReconnect();
		serve();
		reconnect();
		failNext("SELECT", "08006", 4);
		assertThatException().isThrownBy(this::assertConnected);
		exhaustThePoolAgain();
		failToReconnect();
		await().during(Duration.ofMillis(200)).until(this.waiters::isEmpty);
	}

	@Test
	void networkFailureTakesNoConnectionFromTheApplication() {
		this.unreachable.initCause(new ConnectException("Connection refused"));
		failToReconnect();
		await().during(Duration.ofMillis(200)).until(this.waiters::isEmpty);
	}

	@Test
	void waitIsRepeatedAfterABrokenConnection() throws SQLException {
		failOnAServedConnection("08006", 0);
		exhaustThePoolAgain();
		failToReconnect();
		awaitWaiter();
	}

	@Test
	void repeatedOutagesShareAWaitThatIgnoresInterrupts() throws SQLException {
		Semaphore resumed = new Semaphore(0);
		this.beforeBorrowing = () -> {
			resumed.acquireUninterruptibly();
			Thread.interrupted();
		};
		for (int i = 0; i < 3; i++) {
			failLogins(this.unreachable);
			failToReconnect();
			failToReconnect();
			logIn();
		}
		resumed.release(6);
		serve();
		assertThat(this.waiters).hasSize(1);
		assertThat(borrowed()).isZero();
	}

	@Test
	void shutdownEndsTheWait() {
		failToReconnect();
		awaitWaiter();
		this.storage.close();
		awaitEndOfWait();
	}

	@Test
	void shutdownReturnsAServedConnection() throws SQLException {
		failToReconnect();
		serve();
		this.storage.close();
		assertThat(borrowed()).isZero();
	}

	private void failOnAServedConnection(String state, int seconds) throws SQLException {
		failToReconnect();
		serve();
		failNext("UPDATE", state, seconds);
		failToReconnect();
	}

	private void failNext(String statement, String state, int seconds) {
		this.driver.beforeNext(statement, () -> {
			this.nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
			throw new SQLException("on purpose", state);
		});
	}

	private void exhaustThePoolAgain() throws SQLException {
		this.driver.setTargetDataSource(this.server);
		this.ofTheApplication = this.pool.getConnection();
		this.waiters.clear();
		failLogins(this.unreachable);
	}

	private void failLogins(SQLException failure) {
		StubDriver refusing = new StubDriver("PostgreSQL");
		refusing.onConnect(() -> {
			throw failure;
		});
		this.driver.setTargetDataSource(refusing);
	}

	private void logIn() throws SQLException {
		this.driver.setTargetDataSource(this.server);
		reconnect();
		assertConnected();
	}

	private void reconnect() throws SQLException {
		this.storage.prepare(this.unreachable, SESSION);
	}

	private void failToReconnect() {
		assertThatException().isThrownBy(this::reconnect).isSameAs(this.unreachable);
	}

	private void serve() throws SQLException {
		awaitWaiter();
		this.ofTheApplication.close();
		awaitEndOfWait();
	}

	private void awaitWaiter() {
		await().until(() -> this.pool.getHikariPoolMXBean().getThreadsAwaitingConnection() > 0);
	}

	private void awaitEndOfWait() {
		await().until(() -> !this.waiters.isEmpty() && this.waiters.stream().noneMatch(Thread::isAlive));
	}

	private int borrowed() {
		return this.pool.getHikariPoolMXBean().getActiveConnections();
	}

	private void assertConnected() throws SQLException {
		assertThat(this.storage.read(Set.of()).sessions()).containsKey(SESSION);
	}

}
