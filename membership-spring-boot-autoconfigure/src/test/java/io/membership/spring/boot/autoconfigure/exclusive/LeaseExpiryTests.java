package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.membership.spring.boot.exclusive.Lease;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for what a lock holder may do when it has not renewed its session, in virtual
 * time.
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

	private final ClusterHints hints = new ClusterHints(null);

	private final Session session = new Session(this.storage, this.hints, LEASE, this.clock,
			new DatabaseClock(this.clock), () -> false);

	private final WorkState work = new WorkState("payouts", this.clock);

	@BeforeEach
	void acquireTheLock() throws SQLException {
		renew();
		new LeaseElection(this.storage, this.session, this.hints, LEASE).settle(List.of(this.work));
		assertThat(this.work.isHeld()).isTrue();
	}

	@AfterEach
	void close() {
		this.session.close();
		this.database.shutdown();
	}

	@Test
	void staleSessionBeginsNoRunUntilItIsRenewed() throws SQLException {
		this.millis += SessionEndReason.STALE_MILLIS - 1;
		assertThat(beginRun()).isNotNull();
		this.work.end();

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
		this.work.end();

		this.work.lose();

		assertThat(lease.isValid()).isFalse();
		assertThat(beginRun()).isNull();
	}

	@Test
	void leaseOfAnEndedSessionBeginsNoRunAndIsInvalid() throws SQLException {
		Lease lease = lease();
		this.work.end();

		this.storage.end(this.session.id(), Long.MAX_VALUE, SessionEndReason.SILENT);
		renew();

		assertThat(lease.isValid()).isFalse();
		assertThat(beginRun()).isNull();
	}

	@Test
	void noRunBeginsDuringAnotherRunOrAfterTheApplicationHasClosed() {
		assertThat(this.work.<HeldLease>begin(() -> false, (held) -> held)).isNull();
		assertThat(beginRun()).isNotNull();
		assertThat(beginRun()).isNull();
	}

	@Test
	void noRunBeginsBeforeTheEndOfThePreviousOneIsStored() {
		this.work.unsaved()
			.add(new RunRecord("job", 1, Trigger.first(1, Trigger.CALL, 0, RetryPolicy.NEVER), "a:1", 1, 1, false, 2,
					RunEnd.COMPLETED));

		assertThat(beginRun()).isNull();
	}

	private void renew() throws SQLException {
		this.session.renew(this.hints.profile(Set.of(this.work.name()), Set.of(), null));
	}

	private HeldLease beginRun() {
		return this.work.begin(() -> true, (held) -> held);
	}

	private Lease lease() {
		return new ExclusiveRun(beginRun(), new Fence(this.storage, Duration.ofSeconds(1), () -> {
		}), null, false, () -> false);
	}

}
