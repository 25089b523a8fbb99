package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.ProxyConnection;
import com.zaxxer.hikari.util.Credentials;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests {@link PoolBypass} with a HikariCP pool of one connection. */
class PoolBypassTests {

	private final StubDriver driver = new StubDriver("PostgreSQL");

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	private final PoolBypass bypass = new PoolBypass(new DelegatingDataSource(this.pool), "billing", "tenant");

	PoolBypassTests() {
		this.pool.setDataSource(this.driver);
		this.pool.setMaximumPoolSize(1);
		this.pool.setConnectionTimeout(250);
	}

	@Test
	void poolWithAFreeConnectionIsNotBypassed() throws SQLException {
		this.pool.getConnection().close();
		assertThat(this.bypass.connectIfExhausted()).isNull();
	}

	@Test
	void poolThatHasNotStartedIsNotBypassed() throws SQLException {
		assertThat(this.bypass.connectIfExhausted()).isNull();
	}

	@Test
	void otherKindOfPoolIsNotBypassed() throws SQLException {
		assertThat(new PoolBypass(this.driver, null, null).connectIfExhausted()).isNull();
	}

	@Test
	void exhaustedPoolIsBypassed() throws SQLException {
		exhaustPool();
		assertThat(this.bypass.connectIfExhausted()).isNotNull().isNotInstanceOf(ProxyConnection.class);
	}

	@Test
	void poolForWhichAThreadWaitsIsBypassed() throws Exception {
		this.pool.setConnectionTimeout(30_000);
		Connection taken = this.pool.getConnection();
		Thread test = Thread.currentThread();
		this.driver.onConnect(() -> {
			if (Thread.currentThread() != test) {
				ScriptedDataSource.loseConnection();
			}
		});
		this.pool.setMaximumPoolSize(2);
		WaitingThread application = new WaitingThread(() -> this.pool.getConnection().close());
		assertThat(this.bypass.connectIfExhausted()).isNotNull();
		taken.close();
		application.join();
	}

	@Test
	void closedPoolIsNotBypassed() throws SQLException {
		exhaustPool();
		this.pool.close();
		assertThat(this.bypass.connectIfExhausted()).isNull();
	}

	@Test
	void suspendedPoolIsNotBypassed() throws SQLException {
		this.pool.setAllowPoolSuspension(true);
		exhaustPool();
		this.pool.getHikariPoolMXBean().suspendPool();
		assertThat(this.bypass.connectIfExhausted()).isNull();
	}

	@Test
	void connectionIsSetUpLikeAPooledOneBeforeTheWrappersSchemaIsChosen() throws SQLException {
		this.pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
		this.pool.setCatalog("shop");
		this.pool.setSchema("orders");
		this.pool.setConnectionInitSql("SET ROLE jobs");
		exhaustPool();
		this.bypass.connectIfExhausted();
		StubDriver.StubConnection unpooled = this.driver.connection(1);
		assertThat(unpooled.statements()).containsExactly("SET ROLE jobs");
		assertThat(unpooled.calls()).containsSubsequence("setNetworkTimeout=5000", "setTransactionIsolation=8",
				"setCatalog=shop", "setSchema=orders", "execute", "setCatalog=billing", "setSchema=tenant");
	}

	@Test
	void currentCredentialsOfAProviderAreUsed() throws SQLException {
		AtomicReference<String> password = new AtomicReference<>("expired");
		this.pool.setCredentialsProvider(() -> Credentials.of("app", password.get()));
		exhaustPool();
		password.set("current");
		this.bypass.connectIfExhausted();
		assertThat(this.driver.connection(1).login).isEqualTo("app:current");
	}

	@Test
	void credentialsOfASubclassAreThoseOfThePool() throws SQLException {
		try (HikariDataSource withTokens = new HikariDataSource() {

			@Override
			public Credentials getCredentials() {
				return Credentials.of("app", "token");
			}

		}) {
			withTokens.setDataSource(this.driver);
			withTokens.setMaximumPoolSize(1);
			withTokens.getConnection();
			new PoolBypass(withTokens, null, null).connectIfExhausted();
			assertThat(this.driver.connections()).extracting((connection) -> connection.login)
				.containsExactly("app:token", "app:token");
		}
	}

	@Test
	void connectionThatCannotBeInitializedIsClosed() throws SQLException {
		this.pool.setConnectionInitSql("SET ROLE jobs");
		exhaustPool();
		this.driver.failIn("execute");
		assertThatExceptionOfType(SQLException.class).isThrownBy(this.bypass::connectIfExhausted);
		assertThat(this.driver.connection(1).isClosed).isTrue();
	}

	/** On PostgreSQL, a schema would stay on a server connection of PgBouncer. */
	@ParameterizedTest
	@CsvSource({ "PostgreSQL, false", "H2, true" })
	void catalogAndSchemaAreThoseOfTheFirstConnection(String product, boolean setsSchema) throws SQLException {
		exhaustPool();
		StubDriver pooled = new StubDriver(product);
		DedicatedConnection reserved = new DedicatedConnection(new DelegatingDataSource(this.pool) {

			@Override
			public Connection getConnection() throws SQLException {
				return pooled.getConnection();
			}

		}, () -> 0);
		pooled.catalog = "first";
		reserved.open(null, null);
		pooled.catalog = "later";
		for (int i = 0; i < 2; i++) {
			reserved.open(new SQLException("broken", "08006"), new DedicatedConnection.Proof("UPDATE", "SELECT"));
		}
		reserved.close();
		List<String> calls = this.driver.connection(2).calls();
		assertThat(calls).contains("setCatalog=first");
		assertThat(calls.contains("setSchema=public")).isEqualTo(setsSchema);
	}

	private void exhaustPool() throws SQLException {
		this.pool.getConnection();
	}

}
