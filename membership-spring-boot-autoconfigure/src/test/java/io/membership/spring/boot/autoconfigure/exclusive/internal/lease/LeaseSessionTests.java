package io.membership.spring.boot.autoconfigure.exclusive.internal.lease;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

import io.membership.concurrent.ResilientExecutor;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LockRegistry;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDescription;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunTrigger;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionProfile;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.LeaseStorage;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.RunHistoryStorage;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ScriptedDataSource;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.VirtualTimeDatabase;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.WaitingThread;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedConstruction;
import org.slf4j.event.Level;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockConstruction;

/** Tests how a {@link LeaseSession} keeps its snapshot and reports failures. */
@ExtendWith(OutputCaptureExtension.class)
class LeaseSessionTests {

	private static final String LOCK = "payouts";

	private static final SessionProfile PROFILE = new SessionProfile("a:1", 0, Set.of(), Set.of(), null);

	private final VirtualTimeDatabase database = new VirtualTimeDatabase();

	private final ScriptedDataSource source = this.database.newDataSource();

	private final LeaseStorage storage = new LeaseStorage(this.source, () -> VirtualTimeDatabase.SETTINGS);

	private final DatabaseClock clock = new DatabaseClock(this.database::millis);

	private final LeaseSession session = newSession();

	@BeforeEach
	void open() throws SQLException {
		this.session.renew(PROFILE, false);
	}

	@AfterEach
	void close() {
		this.session.close();
		this.database.close();
	}

	@Test
	void readOfOneLockKeepsTheRestOfTheSnapshot() throws SQLException {
		acquire(LOCK);
		acquire("other");
		this.database.execute("UPDATE MEMBERSHIP_WORK SET EPOCH = 2");
		this.session.readLock(LOCK, Set.of());
		assertThat(this.session.snapshot().locks().get(LOCK).epoch()).isEqualTo(2);
		assertThat(this.session.snapshot().holder("other")).isNotNull();
		assertThat(this.session.snapshot().locks().get("other").epoch()).isOne();
	}

	@ParameterizedTest
	@CsvSource({ "1000, If a test truncates all tables", "60000, did not renew them in time" })
	void missingRowIsBlamedOnALateRenewalOnlyAfterOne(int millis, String cause, CapturedOutput output)
			throws SQLException {
		acquire(LOCK);
		this.database.execute("TRUNCATE TABLE MEMBERSHIP_SESSION");
		this.database.advance(millis);
		this.session.renew(PROFILE, false);
		assertThat(output).contains(cause);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			value = { "MEMBERSHIP_WORK | ('other', 1, 7, 0, 'new')", "MEMBERSHIP_CRON | ('job', 'other', 0)" })
	void duplicateRowOfAnotherApplicationIsNotReported(String table, String row) throws SQLException {
		this.database
			.execute("ALTER TABLE %1$s DROP PRIMARY KEY; INSERT INTO %1$s VALUES %2$s, %2$s".formatted(table, row));
		this.session.read();
		assertThat(this.session.missingKeys().problem()).isNull();
	}

	@Test
	void readOfOneLockDropsItsDeletedRow() throws SQLException {
		acquire(LOCK);
		this.database.execute("DELETE FROM MEMBERSHIP_WORK");
		assertThat(this.session.readLock(LOCK, Set.of()).locks()).isEmpty();
	}

	@Test
	void readOfOneLockFindsAHolderThatIsNotInTheSnapshot() throws SQLException {
		this.storage.openSession(7, PROFILE);
		this.storage.acquire(LOCK, null, new LockRow(1, 7, 0, "new"));
		assertThat(this.session.readLock(LOCK, Set.of()).holder(LOCK)).isNotNull();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void releaseDoesNotHideALaterHolder(boolean isKept) throws SQLException {
		HeldLease lease = acquire(LOCK);
		LockRow later = new LockRow(2, 7, 0, "silent");
		this.session.onAcquired(LOCK, later);
		this.session.onReleased(lease, isKept);
		assertThat(this.session.snapshot().locks()).containsEntry(LOCK, later);
	}

	@ParameterizedTest
	@CsvSource({ "1, true", "2, false" })
	void outcomeIsAppliedUnlessTheSnapshotHasALaterHolder(long epoch, boolean isApplied) throws SQLException {
		new RunHistoryStorage(this.storage, 3).addJob("job", LOCK, new JobDescription("job", null, null), 1);
		this.session.read();
		this.session.onAcquired(LOCK, new LockRow(epoch, 7, 0, "new"));
		this.session.onFinished(LOCK,
				new RunRecord("job", 1, RunTrigger.first(1, RunTrigger.CALL, 0, InterruptedRunPolicy.NEVER), "a:1", 1,
						1, false, 2, RunOutcome.COMPLETED));
		assertThat(this.session.snapshot().latestRuns(LOCK)).hasSize(isApplied ? 1 : 0);
	}

	@ParameterizedTest
	@CsvSource({ "57014, 1", "08006, 2" })
	void renewalReconnectsUnlessTheDatabaseWasOnlyBusy(String state, int connections) throws SQLException {
		this.session.onHeartbeatFailed(new SQLException("failed", state));
		this.session.renew(PROFILE, false);
		assertThat(this.source.connections()).hasSize(connections);
	}

	@Test
	void leaseCountsFromTheBeginOfItsRenewal() throws SQLException {
		this.source.afterNext("SET RENEWED", () -> this.database.advance(700));
		this.session.renew(PROFILE, false);
		assertThat(this.session.age()).isEqualTo(700);
	}

	@Test
	void changedBootIdIsWrittenOnceDuringAHeartbeat() throws SQLException {
		SessionProfile attached = new SessionProfile("a:1", 7, Set.of(), Set.of(), null);
		this.session.renew(attached, false);
		assertThat(List.of(this.session.renewIfDue(attached), this.session.renewIfDue(attached))).containsExactly(true,
				false);
		assertThat(this.database.number("SELECT BOOT_ID FROM MEMBERSHIP_SESSION")).isZero();
	}

	@Test
	void endedSessionIsNotExtendedDuringAHeartbeat() throws SQLException {
		this.database.execute("UPDATE MEMBERSHIP_SESSION SET ENDED = 'silent'");
		this.database.advance(5000);
		assertThat(this.session.renewIfDue(PROFILE)).isFalse();
		assertThat(this.session.age()).isEqualTo(5000);
	}

	@Test
	void endedSessionIsReplacedAlthoughTheDatabaseIsSlow() throws SQLException {
		long ended = this.session.id();
		slowDown();
		this.database.execute("UPDATE MEMBERSHIP_SESSION SET ENDED = 'silent'");
		this.session.renew(PROFILE, false);
		assertThat(this.session.id()).isNotEqualTo(ended);
	}

	@Test
	void renewalAfterAFailureReadsAlthoughCallsWaitForASlowDatabase() throws Exception {
		slowDown();
		this.session.onHeartbeatFailed(new SQLException("canceled", "57014"));
		this.storage.turns().takeFirst(() -> {
			WaitingThread call = new WaitingThread(() -> this.storage.read(Set.of()));
			assertThat(this.session.renew(PROFILE, true)).isTrue();
			return call;
		}).join();
	}

	@Test
	void outageExplainsLateRuns() throws SQLException {
		this.session.onHeartbeatFailed(new SQLException("broken", "08006"));
		this.session.renew(PROFILE, false);
		assertThat(this.session.latency().explainDelay()).isNotNull();
	}

	@Test
	void renewalOfASlowDatabaseGetsMoreTime() {
		try (MockedConstruction<ResilientExecutor> timers = mockConstruction(ResilientExecutor.class)) {
			LeaseSession slow = newSession();
			slow.latency().record(1000);
			slow.expectRenewal();
			then(timers.constructed().get(0)).should().schedule(eq(Duration.ofMillis(5500)), any());
		}
	}

	@Test
	void tablesAreOutdatedSinceTheirLastReadUntilAHeartbeatSucceeds(CapturedOutput output) {
		Instant read = Instant.ofEpochMilli(this.session.snapshot().now());
		this.database.advance(3000);
		this.session.onHeartbeatFailed(new SQLException("broken", "08006"));
		assertThat(this.session.outdatedSince()).isEqualTo(read);
		assertThat(output).contains("outdatedSince=" + read);
		this.session.onHeartbeatSucceeded();
		assertThat(this.session.outdatedSince()).isNull();
	}

	@Test
	void hangingRenewalIsLoggedBeforeItFails(CapturedOutput output) {
		try (MockedConstruction<ResilientExecutor> timers = mockConstruction(ResilientExecutor.class)) {
			LeaseSession hanging = newSession();
			ResilientExecutor timer = timers.constructed().get(0);
			Deque<Runnable> tasks = new ArrayDeque<>();
			given(timer.schedule(any(), any())).willAnswer((call) -> {
				tasks.add(call.getArgument(1));
				return mock(ResilientExecutor.Task.class);
			});
			hanging.expectRenewal();
			tasks.remove().run();
			assertThat(output).doesNotContain("cannot run exclusive jobs");
			tasks.remove().run();
			assertThat(output).contains("The database is not responding (outdatedSince=");
			hanging.onHeartbeatSucceeded();
			assertThat(output).contains("The database is available again");
		}
	}

	@Test
	void databaseThatHasNeverAnsweredIsReportedAfterTwoMissedRenewals() {
		LeaseSession starting = newSession();
		this.database.advance(2500);
		assertThat(starting.problem()).isEqualTo("The database is not responding");
	}

	@Test
	void expiryNamesTheLocksThatWereHeldBeforeItEvenAfterATakeover(CapturedOutput output) throws SQLException {
		acquire(LOCK);
		this.database
			.execute("UPDATE MEMBERSHIP_SESSION SET ENDED = 'silent'; UPDATE MEMBERSHIP_WORK SET SESSION_ID = 7");
		this.session.read();
		this.session.renew(PROFILE, false);
		assertThat(output).contains("locks=[payouts]");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void invalidConfigurationIsLoggedOnlyAfterTheStartup(boolean hasStarted, CapturedOutput output) {
		if (hasStarted) {
			this.session.endStartup();
		}
		this.session.onHeartbeatFailed(new InvalidMembershipPropertyException("membership.a", "b", "reason", "fix"));
		assertThat(output.getAll().contains("cannot run exclusive jobs")).isEqualTo(hasStarted);
	}

	private LeaseSession newSession() {
		return new LeaseSession(this.storage, new ClusterFailoverHints(null), Duration.ofSeconds(15),
				this.database::millis, this.clock, new LockRegistry(this.database::millis, this.clock));
	}

	private void slowDown() throws SQLException {
		this.source.beforeEach("", () -> this.database.advance(1000));
		this.session.renew(PROFILE, false);
		this.session.renew(PROFILE, false);
	}

	private HeldLease acquire(String lockName) throws SQLException {
		LockRow row = new LockRow(1, this.session.id(), 0, "new");
		this.storage.acquire(lockName, null, row);
		this.session.onAcquired(lockName, row);
		return new HeldLease(lockName, row, this.session, Level.DEBUG);
	}

}
