package io.membership.spring.boot.autoconfigure.exclusive.internal.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.LeaseStorage;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.MissingPrimaryKeyDetector;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.MissingPrimaryKeyDetector.Table;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.SqlDialect;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;

/** Tests that a fencing check on PostgreSQL reveals a missing primary key. */
class RefusedUpsertTests {

	private final LeaseStorage storage = mock();

	private final MissingPrimaryKeyDetector detector = new MissingPrimaryKeyDetector(this.storage);

	private final List<Table> withoutKey = new ArrayList<>(List.of(Table.JOB, Table.RUN));

	@BeforeEach
	void stubCatalog() throws SQLException {
		given(this.storage.dialect()).willReturn(SqlDialect.POSTGRESQL);
		given(this.storage.hasSameLogin(any())).willReturn(true);
		given(this.storage.sql(any())).willAnswer((call) -> call.getArgument(0));
		given(this.storage.<Table>query(any(), any(), any(Object[].class))).willReturn(this.withoutKey);
	}

	@Test
	void missingKeyIsReportedUntilJobsCanCommit() throws SQLException {
		failCheck("42P10");
		assertThat(problemAfterRead()).contains("{JOB} ADD PRIMARY KEY (JOB)", "{RUN} ADD PRIMARY KEY (JOB, SEQ)");
		assertThat(problemAfterRead()).isNotNull();
		this.withoutKey.remove(Table.RUN);
		assertThat(problemAfterRead()).isNull();
	}

	@Test
	void otherFailureCostsNoStatement() throws SQLException {
		failCheck("40001");
		assertThat(problemAfterRead()).isNull();
		then(this.storage).should(never()).query(any(), any(), any(Object[].class));
	}

	private void failCheck(String state) throws SQLException {
		Connection connection = mock(RETURNS_DEEP_STUBS);
		given(connection.getMetaData().getDatabaseProductName()).willReturn("PostgreSQL");
		given(connection.prepareStatement(any())).willThrow(new SQLException("refused", state));
		FencingCheck check = new FencingCheck(this.storage, Duration.ofSeconds(1), () -> {
		});
		LeaseSession session = mock();
		given(session.missingKeys()).willReturn(this.detector);
		HeldLease lease = new HeldLease("payouts", new LockRow(1, 1, 0, "new"), session, Level.DEBUG);
		ExclusiveRun run = mock();
		given(run.heldLease()).willReturn(lease);
		assertThatExceptionOfType(SQLException.class).isThrownBy(() -> check.lockRow(connection, run));
	}

	private @Nullable String problemAfterRead() throws SQLException {
		this.detector.onRead(ExclusiveTablesSnapshot.EMPTY);
		return this.detector.problem();
	}

}
