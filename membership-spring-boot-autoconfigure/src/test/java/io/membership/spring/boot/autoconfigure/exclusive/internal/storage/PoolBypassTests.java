package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicReference;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.ProxyConnection;
import com.zaxxer.hikari.util.Credentials;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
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
	void poolWithAFreeConnectionIsUsed() throws SQLException {
		this.pool.getConnection().close();
		assertThat(isPooled(this.bypass.connect())).isTrue();
	}

	@Test
	void poolThatHasNotStartedIsUsed() throws SQLException {
		assertThat(isPooled(this.bypass.connect())).isTrue();
	}

	@Test
	void otherKindOfPoolIsUsed() throws SQLException {
		assertThat(new PoolBypass(this.driver, null, null).connect().isValid(1)).isTrue();
	}

	@Test
	void exhaustedPoolIsBypassed() throws SQLException {
		exhaustPool();
		assertThat(isPooled(this.bypass.connect())).isFalse();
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
		assertThat(isPooled(this.bypass.connect())).isFalse();
		taken.close();
		application.join();
	}

	@Test
	void closedPoolIsNotBypassed() throws SQLException {
		exhaustPool();
		this.pool.close();
		assertThatExceptionOfType(SQLException.class).isThrownBy(this.bypass::connect);
	}

	@Test
	void connectionOutsideThePoolHasTheSettingsOfAPooledOne() throws SQLException {
		this.pool.setUsername("app");
		this.pool.setPassword("secret");
		this.pool.setConnectionInitSql("SET ROLE jobs");
		exhaustPool();
		this.bypass.connect();
		StubDriver.StubConnection unpooled = this.driver.connection(1);
		assertThat(unpooled.login).isEqualTo("app:secret");
		assertThat(unpooled.statements()).containsExactly("SET ROLE jobs");
		assertThat(unpooled.calls()).contains("setCatalog=billing", "setSchema=tenant");
	}

	/** Setting the schema would replace a search path with several schemas. */
	@ParameterizedTest
	@NullSource
	@ValueSource(strings = "public")
	void schemaIsSetOnlyIfItDiffers(String schema) throws SQLException {
		exhaustPool();
		new PoolBypass(this.pool, null, schema).connect();
		assertThat(this.driver.connection(1).calls()).noneMatch((call) -> call.startsWith("set"));
	}

	@Test
	void currentCredentialsOfAProviderAreUsed() throws SQLException {
		AtomicReference<String> password = new AtomicReference<>("expired");
		this.pool.setCredentialsProvider(() -> Credentials.of("app", password.get()));
		exhaustPool();
		password.set("current");
		this.bypass.connect();
		assertThat(this.driver.connection(1).login).isEqualTo("app:current");
	}

	@Test
	void connectionThatCannotBeInitializedIsClosed() throws SQLException {
		this.pool.setConnectionInitSql("SET ROLE jobs");
		exhaustPool();
		this.driver.failIn("execute");
		assertThatExceptionOfType(SQLException.class).isThrownBy(this.bypass::connect);
		assertThat(this.driver.connection(1).isClosed).isTrue();
	}

	@ParameterizedTest
	@ValueSource(strings = { "08001", "57P03" })
	void unavailableServerFailsWithoutAWaitForThePool(String state) throws SQLException {
		exhaustPool();
		SQLException unavailable = new SQLException("unavailable", state);
		this.driver.onConnect(() -> {
			throw unavailable;
		});
		assertThatException().isThrownBy(this.bypass::connect).isSameAs(unavailable);
	}

	@Test
	void poolIsUsedIfTheUserMayOpenNoFurtherConnection() throws SQLException {
		Connection taken = this.pool.getConnection();
		this.driver.onConnect(() -> {
			taken.close();
			throw new SQLException("too many connections", "53300");
		});
		assertThat(isPooled(this.bypass.connect())).isTrue();
	}

	private void exhaustPool() throws SQLException {
		this.pool.getConnection();
	}

	private static boolean isPooled(Connection connection) {
		return connection instanceof ProxyConnection;
	}

}
