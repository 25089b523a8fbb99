package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionProfile;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionRow;
import org.h2.tools.SimpleResultSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;

/**
 * Tests when {@link ServerSessions} ends a connection. {@code FrozenHolderContract} tests
 * its statements on real servers.
 */
@ExtendWith(OutputCaptureExtension.class)
class ServerSessionsTests {

	private static final long RENEWED = 100_000;

	private final LeaseStorage storage = mock(LeaseStorage.class);

	private final SimpleResultSet activities = new SimpleResultSet();

	private final List<String> updates = new ArrayList<>();

	@BeforeEach
	void stubTheServer() throws SQLException {
		for (int i = 1; i <= 6; i++) {
			this.activities.addColumn("C" + i, Types.OTHER, 0, 0);
		}
		given(this.storage.dialect()).willReturn(SqlDialect.MARIADB);
		given(this.storage.serverId()).willReturn(3L);
		given(this.storage.query(anyString(), any(), any(), any()))
			.willAnswer((call) -> new RowMapperResultSetExtractor<>(call.<RowMapper<?>>getArgument(1))
				.extractData(this.activities));
		given(this.storage.update(anyString())).willAnswer((call) -> this.updates.add(call.getArgument(0)));
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			# The run's connection, and then the dedicated one
			12, shop,  a:1,         2999,   true,  11, a:2,         0,     true,  true
			12, shop,  a:1,         -60000, true,  11, a:2,         -2999, true,  true
			12, shop,  fd00::1:900, 0,      true,  11, fd00::1:901, 0,     true,  true
			13, shop,  a:1,         0,      true,  11, a:2,         0,     true,  false
			12, other, a:1,         0,      true,  11, a:2,         0,     true,  false
			12, shop,  b:1,         0,      true,  11, a:2,         0,     true,  false
			12, shop,  fd00::2:900, 0,      true,  11, fd00::1:901, 0,     true,  false
			12, shop,  a:1,         3000,   true,  11, a:2,         0,     true,  false
			12, shop,  a:1,         0,      false, 11, a:2,         0,     true,  false
			12, shop,  a:1,         0,      true,  10, a:2,         0,     true,  false
			12, shop,  a:1,         0,      true,  11, a:2,         3000,  true,  false
			12, shop,  a:1,         0,      true,  11, a:2,         -3000, true,  false
			12, shop,  a:1,         0,      true,  11, a:2,         0,     false, false
			""")
	void connectionIsEndedOnlyIfItsClientHasBeenSilentSinceTheLastRenewal(long id, String user, String host,
			long statementAt, boolean locksRows, long dedicatedId, String dedicatedHost, long dedicatedAt,
			boolean isIdle, boolean isEnded) {
		this.activities.addRow(id, user, host, RENEWED + statementAt, false, locksRows);
		this.activities.addRow(dedicatedId, "shop", dedicatedHost, RENEWED + dedicatedAt, isIdle, false);
		takeOver("payouts", "silent");
		assertThat(this.updates).isEqualTo(isEnded ? List.of("KILL 12") : List.of());
	}

	@ParameterizedTest
	@CsvSource({ "payouts, silent, 3, true", "payouts, restarted, 3, true", "payouts, left, 3, false",
			"payouts, disconnected, 3, false", "reports, silent, 3, false", "payouts, silent, 0, false" })
	void connectionIsEndedOnlyForItsLockAfterASilenceAndWithoutAProxy(String lockName, String reason, long ownId,
			boolean isEnded) {
		given(this.storage.dialect()).willReturn(SqlDialect.POSTGRESQL);
		given(this.storage.serverId()).willReturn(ownId);
		freezeTheFormerHolder();
		takeOver(lockName, reason);
		assertThat(this.updates).isEqualTo(isEnded ? List.of("SELECT pg_terminate_backend(12)") : List.of());
	}

	@Test
	void missingPrivilegeIsOnlyReported(CapturedOutput output) throws SQLException {
		freezeTheFormerHolder();
		willThrow(new SQLException("You are not owner of thread 12", "HY000", 1095)).given(this.storage)
			.update(anyString());
		takeOver("payouts", "silent");
		assertThat(output).contains("Could not end the open transaction", "connectionId=12", "not owner");
	}

	@Test
	void connectionThatHasJustClosedIsNotReported(CapturedOutput output) throws SQLException {
		freezeTheFormerHolder();
		willThrow(new SQLException("Unknown thread id: 12", "HY000", 1094)).given(this.storage).update(anyString());
		takeOver("payouts", "silent");
		assertThat(output).doesNotContain("open transaction");
	}

	private void freezeTheFormerHolder() {
		this.activities.addRow(12L, "shop", "a", RENEWED, false, true);
		this.activities.addRow(11L, "shop", "a", RENEWED, true, false);
	}

	private void takeOver(String lockName, String reason) {
		ServerSessions.endTransactions(this.storage, lockName,
				new SessionRow(1, new SessionProfile("a:1", 1, Set.of(), Set.of(" connection/1 12 11 payouts"), null),
						RENEWED, reason, Map.of()));
	}

}
