package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import com.zaxxer.hikari.HikariDataSource;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.DedicatedConnection.Proof;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Tests the reserved connection with a pool of two, while the server refuses writes. */
class ReadOnlyPeriodTests {

	private final StubDriver server = new StubDriver("MariaDB");

	private final DelegatingDataSource address = new DelegatingDataSource(this.server);

	private final HikariDataSource pool = new HikariDataSource();

	private final DelegatingDataSource source = new DelegatingDataSource(this.pool);

	private final AtomicLong nanos = new AtomicLong();

	private final AtomicInteger logins = new AtomicInteger();

	private final DedicatedConnection reserved = new DedicatedConnection(this.source, this.nanos::get);

	private Proof proof = new Proof("UPDATE", "SELECT");

	private Throwable failure;

	@BeforeEach
	void fillThePool() throws SQLException {
		this.pool.setDataSource(this.address);
		this.pool.setMaximumPoolSize(2);
		this.pool.setConnectionTimeout(2000);
		this.reserved.open(null, null);
		this.pool.getConnection().close();
		refuseWrites("25006", 0);
		countLogins(true);
	}

	@AfterEach
	void close() {
		this.reserved.close();
		this.pool.close();
	}

	@ParameterizedTest
	@CsvSource({ "25006, 0, true", "25006, 0, false", "HY000, 1290, true", "HY000, 1836, true", "53100, 0, true",
			"HY000, 1114, true", "42P01, 0, true" })
	void applicationKeepsAllConnections(String state, int code, boolean acceptsLogins) {
		refuseWrites(state, code);
		countLogins(acceptsLogins);
		heartbeats(20);
		assertThat(this.server.connections().subList(0, 2)).noneMatch((pooled) -> pooled.calls().contains("abort"));
		assertThat(this.pool.getHikariPoolMXBean().getIdleConnections()).isEqualTo(2);
		assertThat(this.logins).hasValueLessThanOrEqualTo(5);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void loginsOutsideAnExhaustedPoolAreLimited(boolean acceptsLogins) throws SQLException {
		countLogins(acceptsLogins);
		heartbeats(2);
		Connection first = this.pool.getConnection();
		Connection second = this.pool.getConnection();
		try (first; second) {
			heartbeats(18);
		}
		assertThat(this.logins).hasValue(5);
	}

	@Test
	void loginsAreLimitedBeforeTheTablesExist() {
		this.proof = null;
		heartbeats(16);
		assertThat(this.logins).hasValueLessThanOrEqualTo(4);
	}

	@Test
	void loginsAreLimitedWithoutAPool() {
		this.source.setTargetDataSource(this.server);
		heartbeats(20);
		assertThat(this.server.connections()).hasSizeLessThanOrEqualTo(2 + 1 + 5);
	}

	@Test
	void firstHeartbeatAfterThePeriodSucceeds() {
		heartbeats(2);
		this.server.onExecute(() -> {
		});
		heartbeats(1);
		assertThat(this.failure).isNull();
	}

	@ParameterizedTest
	@ValueSource(strings = { "25006", "53100" })
	void switchoverReplacesOneConnectionWithEachHeartbeat(String state) {
		refuseWrites(state, 0);
		heartbeats(5);
		this.address.setTargetDataSource(new StubDriver("MariaDB"));
		heartbeats(3);
		assertThat(this.failure).isNull();
	}

	@ParameterizedTest
	@CsvSource({ "53300, 0", "42000, 1226", "42000, 1203" })
	void fullPoolGivesUpOneConnectionAtALimitOfConnections(String state, int code) {
		this.server.onConnect(() -> {
			throw new SQLException("too many connections", state, code);
		});
		heartbeats(20);
		assertThat(this.pool.getHikariPoolMXBean().getTotalConnections()).isOne();
	}

	private void refuseWrites(String state, int code) {
		this.server.onExecute(() -> {
			throw new SQLException("refused", state, code);
		});
	}

	private void countLogins(boolean areAccepted) {
		this.server.onConnect(() -> {
			this.logins.incrementAndGet();
			if (!areAccepted) {
				throw new SQLException("no primary", "08001");
			}
		});
	}

	private void heartbeats(int count) {
		for (int i = 0; i < count; i++) {
			this.failure = catchThrowable(() -> {
				this.reserved.open(this.failure, this.proof);
				this.reserved.update("UPDATE");
			});
			this.nanos.addAndGet(Duration.ofMillis(500).toNanos());
		}
	}

}
