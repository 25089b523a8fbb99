package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.exclusive.internal.fencing.ExclusiveRun;
import io.membership.spring.boot.autoconfigure.exclusive.internal.fencing.FencingCheck;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ActiveRun;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LocalLockState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LockRegistry;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.ClusterFailoverHints;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunTrigger;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveSettings;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.LeaseStorage;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.SessionEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.MonotonicClock;
import io.membership.spring.boot.exclusive.Lease;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;

/**
 * Tests what a process may still do with its lock after it has stopped renewing the
 * lease. The tests use virtual time.
 */
class LeaseExpiryTests {

	private static final Duration LEASE = Duration.ofSeconds(15);

	private static final ExclusiveSettings SETTINGS = new ExclusiveSettings(LEASE, Duration.ofSeconds(5), 100,
			Duration.ofSeconds(30), null, DatabaseInitializationMode.EMBEDDED, "MEMBERSHIP_");

	private long millis = 1_000_000;

	private final MonotonicClock clock = () -> this.millis;

	private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
		.generateUniqueName(true)
		.build();

	private final LeaseStorage storage = new LeaseStorage(this.database, () -> SETTINGS);

	private final ClusterFailoverHints hints = new ClusterFailoverHints(null);

	private final DatabaseClock databaseClock = mock(DatabaseClock.class);

	private final LockRegistry registry = new LockRegistry(this.clock, this.databaseClock);

	private final LeaseSession session = new LeaseSession(this.storage, this.hints, LEASE, this.clock,
			this.databaseClock, this.registry);

	private final LocalLockState lock = this.registry.lock("payouts");

	private ActiveRun run;

	@BeforeEach
	void acquireTheLock() throws SQLException {
		renew();
		new LeaseElection(this.storage, this.session, this.hints).elect(List.of(this.lock));
		assertThat(this.lock.isHeld()).isTrue();
	}

	@AfterEach
	void close() {
		this.session.close();
		this.database.shutdown();
	}

	@Test
	void staleSessionBeginsNoRunUntilItIsRenewed() throws SQLException {
		this.millis += this.session.lease().toMillis() * 2 / 3 - 1;
		assertThat(beginRun()).isNotNull();
		endRun();

		this.millis++;
		assertThat(beginRun()).isNull();

		renew();
		assertThat(beginRun()).isNotNull();
	}

	@Test
	void leaseBecomesInvalidWhenTheLeaseTimeHasPassed() {
		Lease lease = lease();

		this.millis += LEASE.toMillis() - 1;
		assertThat(lease.isValid()).isTrue();

		this.millis++;
		assertThat(lease.isValid()).isFalse();
	}

	@Test
	void renewalExtendsTheLease() throws SQLException {
		Lease lease = lease();
		this.millis += LEASE.toMillis() - 1;

		renew();
		this.millis += LEASE.toMillis() - 1;

		assertThat(lease.isValid()).isTrue();
	}

	@Test
	void leaseStaysInvalidOnceItHasAskedTheJobToStop() throws SQLException {
		Lease lease = lease();
		this.millis += LEASE.toMillis();
		assertThat(lease.isValid()).isFalse();

		renew();

		assertThat(lease.isValid()).isFalse();
	}

	@Test
	void endedLeaseBeginsNoRunAndIsInvalid() {
		Lease lease = lease();
		endRun();

		this.lock.endLease(LeaseEndReason.REVOKED);

		assertThat(lease.isValid()).isFalse();
		assertThat(beginRun()).isNull();
	}

	@Test
	void leaseOfAnEndedSessionBeginsNoRunAndIsInvalid() throws SQLException {
		Lease lease = lease();
		endRun();

		this.storage.endSession(this.session.id(), Long.MAX_VALUE, SessionEndReason.SILENT);
		renew();

		assertThat(lease.isValid()).isFalse();
		assertThat(beginRun()).isNull();
	}

	@Test
	void expiryOfTheSessionStaysTheReasonOfALease() throws SQLException {
		HeldLease lease = this.lock.heldLease();
		this.storage.endSession(this.session.id(), Long.MAX_VALUE, SessionEndReason.SILENT);
		renew();

		this.lock.endLease(LeaseEndReason.TAKEN_OVER);

		assertThat(lease.endReason()).isEqualTo(LeaseEndReason.SESSION_EXPIRED);
	}

	@Test
	void noRunBeginsDuringAnotherRunOrAfterTheApplicationHasClosed() {
		assertThat(this.lock.beginRun(() -> false, this::newRun)).isNull();
		assertThat(beginRun()).isNotNull();
		assertThat(beginRun()).isNull();
	}

	@Test
	void noRunBeginsBeforeTheEndOfThePreviousOneIsStored() {
		this.lock.unsavedRuns()
			.add(new RunRecord("job", 1, RunTrigger.first(1, RunTrigger.CALL, 0, InterruptedRunPolicy.NEVER), "a:1", 1,
					1, false, 2, RunOutcome.COMPLETED));

		assertThat(beginRun()).isNull();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void reconnectRevealsARenewalThatTheDatabaseHasLost(boolean isLost) throws SQLException {
		List<Long> survivingRenewals = new ArrayList<>();
		this.session.onRead((read) -> survivingRenewals.add(read.lastSurvivingRenewal()));
		if (isLost) {
			this.storage.update("UPDATE {SESSION} SET RENEWED = 5");
		}
		assertThat(this.session.onHeartbeatFailed(new SQLException("closed"))).isTrue();
		assertThat(this.session.onHeartbeatFailed(new SQLException("refused"))).isFalse();
		renew();
		assertThat(survivingRenewals).containsExactly(isLost ? 5 : Long.MAX_VALUE, Long.MAX_VALUE);
	}

	@ParameterizedTest
	@CsvSource({ "0, 0, false", "60, 60, false", "60, 0, true", "0, 60, true" })
	void earlierTimestampIsNotALossIfItsAgeFitsAnUnreadRenewal(long storedMinutes, long outageMinutes, boolean isLost)
			throws SQLException {
		// The database's clock is a day ahead until the next renewal
		this.storage.update("UPDATE {SESSION} SET RENEWED = RENEWED + ?", Duration.ofDays(1).toMillis());
		this.session.read();
		this.millis += Duration.ofMinutes(30).toMillis();
		assertThat(this.session.renewIfDue(this.hints.profile(Set.of(this.lock.name()), Set.of(), null))).isTrue();
		this.storage.update("UPDATE {SESSION} SET RENEWED = RENEWED - ?", Duration.ofMinutes(storedMinutes).toMillis());
		this.session.onHeartbeatFailed(new SQLException("closed"));
		this.millis += Duration.ofMinutes(outageMinutes).toMillis();
		List<Long> survivingRenewals = new ArrayList<>();
		this.session.onRead((read) -> survivingRenewals.add(read.lastSurvivingRenewal()));

		renew();

		assertThat(survivingRenewals.getFirst() != Long.MAX_VALUE).isEqualTo(isLost);
	}

	@Test
	void closingEndsTheSession() {
		this.session.close();
		assertThat(new JdbcTemplate(this.database).queryForList("SELECT ENDED FROM MEMBERSHIP_SESSION", String.class))
			.containsExactly("left");
	}

	@Test
	void renewalAdjustsTheClockToTheDatabase() throws SQLException {
		this.millis++;
		renew();
		then(this.databaseClock).should().adjust(this.session.snapshot().now(), this.millis);
	}

	@Test
	void lockThatAnotherProcessAddsAgainKeepsItsHolder() throws SQLException {
		assertThat(this.storage.acquire(this.lock.name(), null, new LockRow(9, this.session.id(), 0, ""))).isFalse();
		assertThat(this.storage.read(Set.of()).locks()).containsEntry(this.lock.name(), this.lock.heldLease().row());
	}

	private void renew() throws SQLException {
		this.session.renew(this.hints.profile(Set.of(this.lock.name()), Set.of(), null), false);
	}

	private ActiveRun beginRun() {
		return this.lock.beginRun(() -> true, this::newRun);
	}

	private ActiveRun newRun(HeldLease held) {
		this.run = new ActiveRun(this.lock, held, null, null);
		return this.run;
	}

	private void endRun() {
		this.run.store(RunOutcome.COMPLETED, null, () -> false);
	}

	private Lease lease() {
		return new ExclusiveRun(beginRun().lease(), new FencingCheck(this.storage, Duration.ofSeconds(1), () -> {
		}), null, mock(ExclusiveRun.Listener.class));
	}

}
