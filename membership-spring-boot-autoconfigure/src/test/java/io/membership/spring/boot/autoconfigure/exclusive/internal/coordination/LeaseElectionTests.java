package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.membership.Evidence;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.MockNodes;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ActiveRun;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LocalLockState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.LockRegistry;
import io.membership.spring.boot.autoconfigure.exclusive.internal.job.StalledLockHolderDetector;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.ClusterFailoverHints;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveSettings;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.LeaseStorage;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.SessionEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.MonotonicClock;
import io.membership.spring.boot.exclusive.WorkStatus;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;

import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests for the failover of database locks. The tests run each periodic lease renewal
 * (heartbeat) themselves, simulate time by backdating the renewals, and stub the
 * cluster's member list.
 */
class LeaseElectionTests {

	private static final Duration LEASE = Duration.ofSeconds(15);

	private static final ExclusiveSettings SETTINGS = new ExclusiveSettings(LEASE, Duration.ofSeconds(5), 100,
			Duration.ofSeconds(30), null, DatabaseInitializationMode.EMBEDDED, "MEMBERSHIP_");

	private static final String LOCK = "payouts";

	private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
		.generateUniqueName(true)
		.build();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database);

	private final Map<String, Member> members = new HashMap<>();

	private long millis;

	private final MonotonicClock clock = () -> this.millis;

	private final Instance first = new Instance("first:1");

	private final Instance second = new Instance("second:1");

	@AfterEach
	void close() {
		this.first.session.close();
		this.second.session.close();
		this.database.shutdown();
	}

	@ParameterizedTest
	@CsvSource({ "DEAD, REFUSED, 1300, refused", "SUSPECT, REFUSED, 1300, refused", "LEFT, LEAVE, 2500, left",
			"DEAD, SUSPICION_TIMED_OUT, 15000, silent" })
	void memberStatusShortensTheTimeoutButNeverEndsARenewedSession(MemberStatus status, Evidence.Cause cause,
			long timeoutMillis, String reason) throws SQLException {
		this.first.heartbeat();
		stubFirstMember(status, cause, 1, Map.of());
		assertThat(this.second.heartbeat()).isFalse();

		this.first.missRenewals(timeoutMillis);

		assertThat(this.second.heartbeat()).isTrue();
		assertThat(this.second.status()).extracting(WorkStatus::epoch, WorkStatus::reason).containsExactly(2L, reason);
	}

	@Test
	void partitionedInstanceWaitsForTheLeaseToExpire() throws SQLException {
		this.first.heartbeat();
		stubFirstMember(MemberStatus.DEAD, Evidence.Cause.SUSPICION_TIMED_OUT, 1, Map.of());
		this.first.missRenewals(6000);

		assertThat(this.second.heartbeat()).isFalse();
		assertThat(this.second.status().next()).isEqualTo("second:1");
		assertThat(this.second.status().waiting())
			.startsWith("the holder has missed a renewal (silent), and its lease ends in ");
	}

	@Test
	void databaseOutageDoesNotCountTowardTheLease() throws SQLException {
		this.first.heartbeat();
		this.second.heartbeat();
		long outage = 60_000;
		for (this.millis = outage; this.millis < outage + LEASE.toMillis() - 1000; this.millis += 1000) {
			this.first.missRenewals(this.millis - outage / 2);
			assertThat(this.second.heartbeat()).isFalse();
		}
		this.millis += 1000;

		assertThat(this.second.heartbeat()).isTrue();
	}

	@Test
	void confirmedCrashIsTakenOverRightAfterAnOutage() throws SQLException {
		this.first.heartbeat();
		this.second.heartbeat();
		this.millis += 60_000;
		this.first.missRenewals(30_000);
		stubFirstMember(MemberStatus.DEAD, Evidence.Cause.REFUSED, 1, Map.of());

		assertThat(this.second.heartbeat()).isTrue();
	}

	@Test
	void instanceThatStartsAfterAnOutageWaitsForAnAliveHolder() throws SQLException {
		this.first.heartbeat();
		this.first.missRenewals(60_000);
		stubFirstMember(MemberStatus.ALIVE, Evidence.Cause.RUMOR, 1, Map.of());

		assertThat(this.second.heartbeat()).isFalse();
	}

	@Test
	void instanceWhoseFirstRenewalIsLateWaitsForTheLease() throws SQLException {
		this.first.heartbeat();
		this.first.missRenewals(60_000);
		this.millis += SessionEndReason.STALE_MILLIS + 1;

		assertThat(this.second.heartbeat()).isFalse();
	}

	@Test
	void leaseExpiresAlthoughTheConnectionKeepsBreaking() throws SQLException {
		this.first.heartbeat();
		this.second.heartbeat();
		for (int i = 0; i < LEASE.toSeconds(); i++) {
			this.millis += 5000;
			this.second.renew();
		}
		this.first.missRenewals(this.millis + 1);

		assertThat(this.second.heartbeat()).isTrue();
	}

	@Test
	void deadMemberWithAnotherBootIdIsIgnored() throws SQLException {
		this.first.heartbeat();
		stubFirstMember(MemberStatus.DEAD, Evidence.Cause.REFUSED, 2, Map.of());
		this.first.missRenewals(3000);

		assertThat(this.second.heartbeat()).isFalse();
	}

	@Test
	void leavingAndRejoiningKeepsTheLease() throws SQLException {
		this.first.heartbeat();
		HeldLease run = this.first.beginRun().lease();
		stubFirstMember(MemberStatus.LEFT, Evidence.Cause.LEAVE, 1, Map.of());
		this.second.heartbeat();
		given(this.first.node.myself())
			.willReturn(member("first:1", MemberStatus.ALIVE, Evidence.Cause.STARTED, 2, Map.of()));
		this.first.heartbeat();
		this.first.missRenewals(3000);

		assertThat(this.second.heartbeat()).isFalse();
		assertThat(run.hasEnded()).isFalse();
	}

	@Test
	void disconnectedHolderIsReplacedOnlyByAnInstanceWithAStableConnection() throws SQLException {
		this.first.heartbeat();
		stubFirstMember(MemberStatus.ALIVE, Evidence.Cause.RUMOR, 1,
				Map.of("exclusive", List.of(1L, this.first.session.id())));
		this.first.missRenewals(3000);
		assertThat(this.second.heartbeat()).isFalse();

		for (int i = 0; i < 2; i++) {
			this.millis += SessionEndReason.STALE_MILLIS / 2 + 1;
			this.second.renew();
		}
		assertThat(this.second.heartbeat()).isTrue();
		assertThat(this.second.status().reason()).isEqualTo("disconnected");
	}

	@Test
	void hangingRenewalIsAnnouncedToTheCluster() throws Exception {
		this.first.heartbeat();
		FutureTask<Boolean> heartbeat = new FutureTask<>(this.first::heartbeat);
		try (Connection blocker = this.database.getConnection(); Statement statement = blocker.createStatement()) {
			statement.execute("SET EXCLUSIVE 1");
			new Thread(heartbeat).start();
			Mockito.verify(this.first.node, Mockito.timeout(30_000))
				.setPayload("exclusive", List.of(1L, this.first.session.id()));
			assertThat(this.first.lock.heldLease().canBeginRun()).isFalse();
			statement.execute("SET EXCLUSIVE 0");
		}

		assertThat(heartbeat.get()).as("no other instance acquired the lock meanwhile").isTrue();
		Mockito.verify(this.first.node, Mockito.atLeastOnce()).setPayload("exclusive", null);
	}

	@Test
	void slowRenewalIsNotAnnouncedDuringARun() throws Exception {
		this.first.heartbeat();
		ActiveRun active = this.first.beginRun();
		HeldLease run = active.lease();
		active.execute(null);
		FutureTask<Boolean> heartbeat = new FutureTask<>(this.first::heartbeat);
		try (Connection blocker = this.database.getConnection(); Statement statement = blocker.createStatement()) {
			statement.execute("SET EXCLUSIVE 1");
			new Thread(heartbeat).start();
			Awaitility.await().until(() -> this.first.session.problem() != null);
			assertThat(run.canContinueRun()).isTrue();
			Mockito.verify(this.first.node, Mockito.never()).setPayload(anyString(), Mockito.any());

			active.store(RunOutcome.COMPLETED, null, () -> false);

			Mockito.verify(this.first.node, Mockito.timeout(30_000))
				.setPayload("exclusive", List.of(1L, this.first.session.id()));
			statement.execute("SET EXCLUSIVE 0");
		}
		heartbeat.get();
	}

	@Test
	void establishedHolderGivesTheLockToAProcessThatClaimsIt() throws SQLException {
		this.first.heartbeat();
		this.jdbc.update("UPDATE MEMBERSHIP_WORK SET SINCE = SINCE - 600000");
		this.second.wants = Set.of(LOCK);
		this.second.heartbeat();
		assertThat(this.first.heartbeat()).as("a call is not a claim").isTrue();

		this.second.wants = Set.of(ExclusiveTablesSnapshot.claimEntry(LOCK));
		this.second.heartbeat();
		this.jdbc.update("UPDATE MEMBERSHIP_WORK SET SINCE = SINCE + 1200000");
		this.first.heartbeat();
		assertThat(this.first.heartbeat()).as("a new holder").isTrue();

		this.jdbc.update("UPDATE MEMBERSHIP_WORK SET SINCE = SINCE - 600000 - ?",
				StalledLockHolderDetector.TIMEOUT_MILLIS);
		this.first.heartbeat();

		assertThat(this.first.heartbeat()).as("the preferred instance does not take the lock back").isFalse();
		assertThat(this.second.heartbeat()).isTrue();
	}

	@Test
	void restartedProcessWithTheSameUriDoesNotWaitForTheLease() throws SQLException {
		this.first.heartbeat();
		this.first.missRenewals(3000);
		Member same = this.first.node.myself();
		given(this.second.node.myself()).willReturn(same);

		assertThat(this.second.heartbeat()).isTrue();
		assertThat(this.second.status().reason()).isEqualTo("restarted");
	}

	@ParameterizedTest
	@CsvSource({ "2, true, silent", "2, false, restarted", "1, true, restarted", "0, true, restarted" })
	void nodeThatHasRunBesideTheHolderUnderItsUriWaitsForTheLease(long bootId, boolean haveBothRenewed, String reason)
			throws SQLException {
		given(this.second.node.myself())
			.willReturn(member("first:1", MemberStatus.ALIVE, Evidence.Cause.STARTED, bootId, Map.of()));
		this.first.heartbeat();
		this.second.heartbeat();
		this.second.session.read();
		this.second.missRenewals(-120_000);
		if (haveBothRenewed) {
			this.first.missRenewals(-120_000);
		}
		this.second.session.read();
		this.first.missRenewals(3000);
		this.second.renew();

		ExclusiveTablesSnapshot snapshot = this.second.session.snapshot();
		assertThat(this.second.hints.endReason(snapshot.holder(LOCK), snapshot)).hasToString(reason);
	}

	@Test
	void lockIsHandedOverOnlyOnRequestAndBetweenRuns() throws SQLException {
		this.second.heartbeat();
		this.first.heartbeat();
		assertThat(this.second.heartbeat()).isTrue();
		assertThat(this.second.status().waiting()).isEqualTo("the next instance has not requested the lock");

		ActiveRun run = this.second.beginRun();
		this.first.wants = Set.of(LOCK);
		this.first.heartbeat();
		assertThat(this.second.heartbeat()).isTrue();

		run.store(RunOutcome.COMPLETED, null, () -> false);
		assertThat(this.second.heartbeat()).isFalse();
		assertThat(this.first.heartbeat()).isTrue();

		this.second.wants = Set.of(LOCK);
		this.second.heartbeat();
		assertThat(this.first.heartbeat()).isTrue();
	}

	@Test
	void delayedStatementsHaveNoEffect() throws SQLException {
		this.first.heartbeat();
		this.second.heartbeat();
		LeaseStorage storage = this.second.storage;
		LockRow row = storage.read(Set.of()).locks().get(LOCK);

		LockRow next = new LockRow(9, this.second.session.id(), 0, "");
		assertThat(storage.acquire(LOCK, row, next)).as("from an open session").isFalse();
		assertThat(storage.endSession(this.first.session.id(), 1, SessionEndReason.SILENT)).as("after a renewal")
			.isFalse();
		this.jdbc.update("UPDATE MEMBERSHIP_WORK SET EPOCH = EPOCH + 1");
		assertThat(storage.acquire(LOCK, new LockRow(row.epoch(), 0, 0, ""), next)).as("for an earlier epoch")
			.isFalse();
		this.jdbc.update("UPDATE MEMBERSHIP_WORK SET EPOCH = EPOCH - 1");
		this.jdbc.update("UPDATE MEMBERSHIP_SESSION SET ENDED = 'silent'");
		assertThat(storage.acquire(LOCK, row, next)).as("for a session that has ended").isFalse();
	}

	@Test
	void processWhoseSessionWasEndedOpensANewOne() throws SQLException {
		this.first.heartbeat();
		HeldLease before = this.first.lock.heldLease();
		this.jdbc.update("DELETE FROM MEMBERSHIP_SESSION");

		assertThat(this.first.heartbeat()).isTrue();
		assertThat(before.hasEnded()).isTrue();
		assertThat(this.first.status().epoch()).isEqualTo(2);
	}

	@Test
	void processWhoseRunHasLostItsLeaseDoesNotKeepTheLockUnderANewSession() throws SQLException {
		this.first.heartbeat();
		this.first.beginRun();
		this.jdbc.update("DELETE FROM MEMBERSHIP_SESSION");
		this.first.heartbeat();
		assertThat(this.first.lock.hasRunWithoutLease()).isTrue();

		this.first.lock.endLease(LeaseEndReason.WITHDRAWN);

		assertThat(this.first.lock.isHeld()).isFalse();
	}

	@Test
	void idleHeartbeatNeedsTwoStatementsForAnyNumberOfLocks() throws SQLException {
		IntStream.range(0, 30).forEach((i) -> this.first.locks.add(this.first.registry.lock("work " + i)));
		this.first.heartbeat();
		this.jdbc.execute("SET QUERY_STATISTICS TRUE");
		this.first.heartbeat();

		assertThat(this.first.locks).allMatch((lock) -> lock.heldLease() != null);
		assertThat(this.jdbc.queryForObject(
				"SELECT SUM(EXECUTION_COUNT) FROM INFORMATION_SCHEMA.QUERY_STATISTICS WHERE SQL_STATEMENT LIKE '%MEMBERSHIP%'",
				Long.class))
			.isEqualTo(2);
	}

	@Test
	void takeoverWaitsForACommitOfTheFormerHolder() throws SQLException {
		this.first.heartbeat();
		this.first.missRenewals(LEASE.toMillis());
		try (Connection committing = this.database.getConnection(); Statement check = committing.createStatement()) {
			committing.setAutoCommit(false);
			check.execute("SELECT 1 FROM MEMBERSHIP_WORK FOR UPDATE");
			assertThat(this.second.heartbeat()).isFalse();
			assertThat(this.second.election.isBlockedByCommit(LOCK)).isTrue();
			committing.commit();
		}
		assertThat(this.second.heartbeat()).isTrue();
		assertThat(this.second.election.isBlockedByCommit(LOCK)).isFalse();
	}

	@Test
	void leaseEndsIfTheLockBelongsToAnotherSession() throws SQLException {
		this.first.heartbeat();
		this.second.heartbeat();
		this.jdbc.update("UPDATE MEMBERSHIP_WORK SET SESSION_ID = ?", this.second.session.id());
		assertThat(this.first.heartbeat()).isFalse();
	}

	@Test
	void epochThatTheDatabaseHasLostIsNotUsedAgain() throws SQLException {
		LocalLockState lock = Mockito.spy(this.first.lock);
		this.first.locks.set(0, lock);
		this.first.heartbeat();
		given(lock.lostEpoch()).willReturn(1L);
		this.first.heartbeat();
		assertThat(lock.isHeld()).isFalse();
		this.first.heartbeat();
		assertThat(lock.heldLease().epoch()).isEqualTo(2);
	}

	@ParameterizedTest
	@CsvSource({ "20000, , true", "60000, , false", "60000, recovery, true" })
	void endedSessionIsDeletedAfterTwoLeasesUnlessItsTasksAwaitRecovery(long age, String recoveryLock, boolean isKept)
			throws SQLException {
		this.first.heartbeat();
		this.jdbc.update("UPDATE MEMBERSHIP_SESSION SET ENDED = 'silent', HEIR = ?", recoveryLock);
		this.first.missRenewals(age);
		this.second.heartbeat();
		assertThat(this.second.storage.read(Set.of()).sessions().containsKey(this.first.session.id()))
			.isEqualTo(isKept);
	}

	private void stubFirstMember(MemberStatus status, Evidence.Cause cause, long bootId, Map<String, Object> payload) {
		this.members.put("first:1", member("first:1", status, cause, bootId, payload));
	}

	private static Member member(String uri, MemberStatus status, Evidence.Cause cause, long bootId,
			Map<String, Object> payload) {
		return new Member(MemberUri.parse(uri), status, 1, payload, Instant.EPOCH, null, null, Evidence.own(cause),
				bootId);
	}

	private final class Instance {

		final Membership node = MockNodes.withEngine(mock(Membership.class, Mockito.RETURNS_DEEP_STUBS));

		final LeaseStorage storage = new LeaseStorage(LeaseElectionTests.this.database, () -> SETTINGS);

		final ClusterFailoverHints hints = new ClusterFailoverHints(this.node);

		final LockRegistry registry = new LockRegistry(LeaseElectionTests.this.clock,
				new DatabaseClock(LeaseElectionTests.this.clock));

		final LeaseSession session = new LeaseSession(this.storage, this.hints, LEASE, LeaseElectionTests.this.clock,
				new DatabaseClock(LeaseElectionTests.this.clock), this.registry);

		final LeaseElection election = new LeaseElection(this.storage, this.session, this.hints);

		final LocalLockState lock = this.registry.lock(LOCK);

		final List<LocalLockState> locks = new ArrayList<>(List.of(this.lock));

		Set<String> wants = Set.of();

		Instance(String uri) {
			given(this.node.myself()).willReturn(member(uri, MemberStatus.ALIVE, Evidence.Cause.STARTED, 1, Map.of()));
			given(this.node.member(anyString())).willAnswer(
					(call) -> Optional.ofNullable(LeaseElectionTests.this.members.get(call.<String>getArgument(0))));
			given(this.node.ownership(anyString()).owners(anyString(), anyInt()))
				.willReturn(List.of(MemberUri.parse("first:1"), MemberUri.parse("second:1")));
		}

		/**
		 * Runs a heartbeat, and returns whether this instance then holds the lock. The
		 * renewal is dated in the future, so that it cannot expire on a slow machine.
		 */
		boolean heartbeat() throws SQLException {
			renew();
			this.election.elect(this.locks);
			missRenewals(-60_000);
			return this.lock.isHeld();
		}

		ActiveRun beginRun() {
			return this.lock.beginRun(() -> true, (held) -> new ActiveRun(this.lock, held, null, null));
		}

		void renew() throws SQLException {
			this.session.expectRenewal();
			this.session.renew(this.hints
				.profile(this.locks.stream().map(LocalLockState::name).collect(Collectors.toSet()), this.wants, null),
					false);
		}

		void missRenewals(long millis) {
			LeaseElectionTests.this.jdbc.update("update membership_session set renewed = ? where id = ?",
					System.currentTimeMillis() - millis, this.session.id());
		}

		WorkStatus status() {
			return new LockStatusReporter(this.session, this.hints, this.election, Set.of(), false)
				.describe(Set.of(LOCK), (_) -> List.of())
				.get(0);
		}

	}

}
