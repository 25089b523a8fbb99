package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.time.Duration;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.ClusterFailoverHints;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.SessionEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.event.Level;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests when {@link LocalLockState} gives up a lease, in virtual time. */
class LocalLockStateTests {

	private static final Set<LeaseEndReason> HANDOVERS = Set.of(LeaseEndReason.NO_CALL, LeaseEndReason.WITHDRAWN,
			LeaseEndReason.CLAIMED, LeaseEndReason.PREFERRED);

	private long millis = 1_000_000;

	private final DatabaseClock databaseClock = new DatabaseClock(() -> this.millis);

	private final LockRegistry registry = new LockRegistry(() -> this.millis, this.databaseClock);

	private final LeaseSession session = new LeaseSession(null, new ClusterFailoverHints(null), Duration.ofSeconds(15),
			() -> 0, this.databaseClock, this.registry);

	private final LocalLockState lock = this.registry.lock("payouts");

	@Test
	void perRunLeaseEndsWithItsRun() {
		this.lock.markPerRun();
		HeldLease lease = acquireAndRun();
		assertThat(this.lock.endPerRunLease()).isSameAs(lease);
		assertThat(this.lock.currentLease()).isNull();
	}

	@Test
	void keptLeaseOutlivesItsRun() {
		HeldLease lease = acquireAndRun();
		assertThat(this.lock.endPerRunLease()).isNull();
		assertThat(this.lock.currentLease()).isSameAs(lease);
	}

	@Test
	void perRunLeaseIsLeftToAWaitingCall() {
		this.lock.markPerRun();
		HeldLease lease = acquireAndRun();
		assertThat(this.lock.handover().whileWanted(this.lock::endPerRunLease)).isNull();
		assertThat(lease.hasEnded()).isFalse();
	}

	@Test
	void runDoesNotEndALaterLease() {
		this.lock.markPerRun();
		acquireAndRun();
		HeldLease later = acquire();
		assertThat(this.lock.endPerRunLease()).isNull();
		assertThat(later.hasEnded()).isFalse();
	}

	@Test
	void leaseThatHasEndedIsNotEndedAgain() {
		this.lock.markPerRun();
		acquireAndRun().end(LeaseEndReason.REVOKED);
		assertThat(this.lock.endPerRunLease()).isNull();
	}

	@Test
	void idleLeaseEndsOnlyOnceNoCallWaitsForIt() {
		HeldLease lease = acquire();
		assertThat(this.lock.handover().whileWanted(() -> {
			this.lock.endLease(LeaseEndReason.NO_CALL);
			return lease.hasEnded();
		})).isFalse();
		this.lock.endLease(LeaseEndReason.NO_CALL);
		assertThat(lease.hasEnded()).isTrue();
	}

	@ParameterizedTest
	@EnumSource
	void onlyAHandoverWaitsForTheEndOfARun(LeaseEndReason reason) {
		HeldLease lease = acquireAndRun();
		this.lock.endLease(reason);
		assertThat(lease.endReason()).isEqualTo(HANDOVERS.contains(reason) ? null : reason);
	}

	@ParameterizedTest
	@CsvSource({ "NO_CALL, false", "CLAIMED, false", "PREFERRED, false", "WITHDRAWN, true" })
	void expectedCallKeepsTheLeaseUnlessTheProcessWithdraws(LeaseEndReason reason, boolean endsAtOnce) {
		HeldLease lease = acquire();
		this.lock.handover().keepFor(1000);
		this.lock.endLease(reason);
		assertThat(lease.hasEnded()).isEqualTo(endsAtOnce);
		this.millis += 1000;
		this.lock.endLease(reason);
		assertThat(lease.endReason()).isEqualTo(reason);
	}

	@Test
	void leaseKeepsItsFirstReason() {
		HeldLease lease = acquire();
		lease.end(LeaseEndReason.WRITE_REFUSED);
		this.lock.endLease(LeaseEndReason.TAKEN_OVER);
		assertThat(lease.endReason()).isEqualTo(LeaseEndReason.WRITE_REFUSED);
	}

	@Test
	void abandonedRunEndsItsLease() {
		HeldLease lease = acquire();
		ActiveRun run = beginRun();
		run.execute(null);
		assertThat(run.abandon()).isTrue();
		assertThat(lease.endReason()).isEqualTo(LeaseEndReason.ERROR);
		assertThat(this.lock.isRunning()).isFalse();
		assertThat(this.lock.isExecuting()).isFalse();
	}

	@Test
	void runThatHasEndedLeavesTheNextOneAlone() {
		HeldLease lease = acquire();
		ActiveRun ended = beginRun();
		ended.store(RunOutcome.COMPLETED, null, () -> false);
		beginRun();
		assertThat(ended.abandon()).isFalse();
		assertThat(lease.hasEnded()).isFalse();
		assertThat(this.lock.isRunning()).isTrue();
	}

	@Test
	void claimByACallLastsUntilItsTimeout() {
		claim(1000);
		this.millis += 999;
		assertThat(this.lock.handover().isClaimedByCall()).isTrue();
		this.millis++;
		assertThat(this.lock.handover().isClaimedByCall()).isFalse();
	}

	@Test
	void claimByACallLastsAfterTheAcquisitionSoThatItsRunCanBegin() {
		claim(1000);
		acquire();
		this.millis += SessionEndReason.STALE_MILLIS - 1;
		assertThat(this.lock.handover().isClaimedByCall()).isTrue();
		this.millis++;
		assertThat(this.lock.handover().isClaimedByCall()).isFalse();
	}

	@Test
	void lockOfAnUnscheduledCallMovesOnlyToAnInstanceThatKeepsCalling() {
		ExclusiveJob calls = this.registry.job(JobDefinition.ofCalls("payouts"), InterruptedRunPolicy.DEFAULT);
		acquire();
		this.lock.handover().setRequestedByPreferred(true);
		assertThat(this.lock.handover().handOverAfterRunOf(calls)).isFalse();
		this.millis += HandoverPolicy.CONTINUOUS_CALLS_MILLIS;
		this.lock.handover().setRequestedByPreferred(true);
		assertThat(this.lock.handover().handOverAfterRunOf(calls)).isTrue();
	}

	@Test
	void lostEpochNeverDecreases() {
		this.lock.setLostEpoch(5);
		this.lock.setLostEpoch(3);
		assertThat(this.lock.lostEpoch()).isEqualTo(5);
	}

	/** Claims the lock, and gives up the wait for it. */
	private void claim(long timeoutMillis) {
		assertThatExceptionOfType(InterruptedException.class)
			.isThrownBy(() -> this.lock.handover().claim(timeoutMillis, Thread.currentThread()::interrupt));
	}

	private HeldLease acquireAndRun() {
		acquire();
		return beginRun().lease();
	}

	private ActiveRun beginRun() {
		return this.lock.beginRun(() -> true, (lease) -> new ActiveRun(this.lock, lease, null, null));
	}

	private HeldLease acquire() {
		HeldLease lease = new HeldLease("payouts", new LockRow(1, this.session.id(), 0, "new"), this.session,
				Level.DEBUG);
		this.lock.hold(lease);
		return lease;
	}

}
