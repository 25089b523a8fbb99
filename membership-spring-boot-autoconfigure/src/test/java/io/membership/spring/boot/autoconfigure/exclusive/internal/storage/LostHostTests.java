package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.List;

import com.zaxxer.hikari.HikariDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests what happens to HikariCP's connections after a statement has got no answer. The
 * pool logs in only on demand.
 */
class LostHostTests {

	private final SQLException unanswered = new SQLException("I/O error", "08006", new SocketTimeoutException());

	private final StubDriver driver = new StubDriver("PostgreSQL");

	private final HikariDataSource pool = new HikariDataSource();

	private final DedicatedConnection connection = new DedicatedConnection(this.pool, () -> 0);

	private List<StubDriver.StubConnection> idle;

	@BeforeEach
	void fillThePool() throws SQLException {
		this.pool.setDataSource(this.driver);
		this.pool.setMaximumPoolSize(3);
		this.pool.setMinimumIdle(0);
		this.connection.open(null, null);
		try (var _ = this.pool.getConnection(); var _ = this.pool.getConnection()) {
			int opened = this.driver.connections().size();
			this.idle = List.copyOf(this.driver.connections().subList(opened - 2, opened));
		}
	}

	@AfterEach
	void close() {
		this.connection.close();
		this.pool.close();
	}

	@Test
	void idlePoolIsRenewedAfterAnUnansweredStatement() throws SQLException {
		this.connection.open(this.unanswered, null);
		assertThat(usesAnOldConnection()).isFalse();
		await().until(() -> this.idle.stream().allMatch((old) -> old.isClosed));
	}

	@Test
	void poolIsKeptAfterAnotherFailure() throws SQLException {
		this.connection.open(new SQLException("reset", "08006"), null);
		assertThat(usesAnOldConnection()).isTrue();
	}

	@Test
	void poolIsKeptWhileAConnectionIsBorrowed() throws SQLException {
		try (var _ = this.pool.getConnection()) {
			this.connection.open(this.unanswered, null);
			assertThat(usesAnOldConnection()).isTrue();
		}
	}

	@Test
	void poolIsRenewedOnceAServerIsReachableAgain() throws SQLException {
		refuseLogins("08001");
		assertThatExceptionOfType(SQLException.class).isThrownBy(() -> this.connection.open(this.unanswered, null));
		assertThat(this.pool.getHikariPoolMXBean().getIdleConnections()).isEqualTo(2);
		this.driver.onConnect(() -> {
		});
		this.connection.open(new SQLException("unreachable", "08001"), null);
		assertThat(usesAnOldConnection()).isFalse();
	}

	@Test
	void poolIsKeptIfTheServerRefusesLogins() throws SQLException {
		refuseLogins("53300");
		this.connection.open(this.unanswered, null);
		assertThat(usesAnOldConnection()).isTrue();
	}

	/** PgBouncer reports its limit of clients as a failure of the connection. */
	@Test
	void poolIsUsedAlthoughAProxyRefusesFurtherClients() throws SQLException {
		refuseLogins("08P01");
		this.connection.open(this.unanswered, null);
		assertThat(usesAnOldConnection()).isTrue();
	}

	@Test
	void fullPoolIsUsedAlthoughLoginsFailAsInAnOutage() throws SQLException {
		this.pool.setMaximumPoolSize(2);
		refuseLogins("08001");
		this.connection.open(this.unanswered, null);
		assertThat(usesAnOldConnection()).isTrue();
	}

	private void refuseLogins(String state) {
		this.driver.onConnect(() -> {
			throw new SQLException("refused", state);
		});
	}

	private boolean usesAnOldConnection() throws SQLException {
		this.connection.update("renewal");
		return this.idle.stream().anyMatch((old) -> old.statements().contains("renewal"));
	}

}
