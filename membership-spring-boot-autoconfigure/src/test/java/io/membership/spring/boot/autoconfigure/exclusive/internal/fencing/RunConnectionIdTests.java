package io.membership.spring.boot.autoconfigure.exclusive.internal.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import io.membership.spring.boot.autoconfigure.exclusive.internal.context.CurrentLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.slf4j.event.Level;

import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.DefaultJpaDialect;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;

/** Tests which connections of a run its lease offers to the next holder. */
class RunConnectionIdTests {

	private final HeldLease lease = new HeldLease("payouts", new LockRow(1, 0, 0, "new"), mock(LeaseSession.class),
			Level.DEBUG);

	private final FencingCheck fence = mock(FencingCheck.class);

	private final Connection connection = mock(Connection.class, RETURNS_DEEP_STUBS);

	private final DataSource pool = mock(DataSource.class);

	private final TransactionTemplate transactions = transactions(new JdbcTransactionManager(this.pool));

	@BeforeEach
	void beginRun() throws SQLException {
		PGConnection driver = mock(PGConnection.class);
		given(driver.getBackendPID()).willReturn(12);
		given(this.connection.isWrapperFor(PGConnection.class)).willReturn(true);
		willReturn(driver).given(this.connection).unwrap(PGConnection.class);
		given(this.pool.getConnection()).willReturn(this.connection);
		given(this.fence.hasDirectConnection()).willReturn(true);
		given(this.fence.hasUrl(any())).willReturn(true);
		given(this.fence.lockRow(any(), any())).willReturn(true);
		CurrentLease.set(new ExclusiveRun(this.lease, this.fence, null, mock(ExclusiveRun.Listener.class)));
	}

	@AfterEach
	void endRun() {
		CurrentLease.set(null);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void connectionIsKnownOnlyDuringItsTransaction(boolean commits) {
		this.transactions.executeWithoutResult((status) -> {
			assertThat(this.lease.connectionIds()).containsExactly(12L);
			if (!commits) {
				status.setRollbackOnly();
			}
		});
		assertThat(this.lease.connectionIds()).isEmpty();
	}

	@Test
	void readOnlyTransactionIsLeftOut() {
		this.transactions.setReadOnly(true);
		assertThat(idsIn(this.transactions)).isEmpty();
	}

	@Test
	void connectionToAnotherDatabaseIsLeftOut() {
		given(this.fence.hasUrl(any())).willReturn(false);
		assertThat(idsIn(this.transactions)).isEmpty();
	}

	@Test
	void connectionThroughAProxyIsLeftOut() {
		given(this.fence.hasDirectConnection()).willReturn(false);
		assertThat(idsIn(this.transactions)).isEmpty();
	}

	@Test
	void lazyProxyIsNotConnected() {
		assertThat(idsIn(transactions(new JdbcTransactionManager(new LazyConnectionDataSourceProxy(this.pool)))))
			.isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void hibernateIsNotMadeToConnectEarly(boolean isLazy) {
		EntityManagerFactory factory = mock(EntityManagerFactory.class);
		EntityManager entities = mock(EntityManager.class, RETURNS_DEEP_STUBS);
		given(factory.createEntityManager()).willReturn(entities);
		given(entities.getEntityManagerFactory()).willReturn(factory);
		given(factory.getProperties()).willReturn(Map.of("hibernate.connection.handling_mode",
				"DELAYED_ACQUISITION_AND_HOLD", "hibernate.connection.provider_disables_autocommit", isLazy));
		JpaTransactionManager manager = new JpaTransactionManager(factory);
		manager.setDataSource(this.pool);
		manager.setJpaDialect(new DefaultJpaDialect() {

			@Override
			public ConnectionHandle getJdbcConnection(EntityManager entityManager, boolean readOnly) {
				return () -> RunConnectionIdTests.this.connection;
			}

		});
		assertThat(idsIn(transactions(manager))).hasSize(isLazy ? 0 : 1);
	}

	private List<Long> idsIn(TransactionTemplate template) {
		return template.execute((status) -> {
			status.setRollbackOnly();
			return this.lease.connectionIds();
		});
	}

	private static TransactionTemplate transactions(PlatformTransactionManager manager) {
		FencingTransactionListener.install("manager", manager);
		return new TransactionTemplate(manager);
	}

}
