package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.time.Duration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.ClusterFailoverHints;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.SessionEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests when {@link LocalLockState} gives up a lease, in virtual time. */
class LocalLockStateTests {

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
		assertThat(this.lock.whileWanted(this.lock::endPerRunLease)).isNull();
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
		acquireAndRun().end();
		assertThat(this.lock.endPerRunLease()).isNull();
	}

	@Test
	void idleLeaseEndsOnlyOnceNoCallWaitsForIt() {
		HeldLease lease = acquire();
		assertThat(this.lock.whileWanted(() -> {
			this.lock.endLeaseIfUnwanted();
			return lease.hasEnded();
		})).isFalse();
		this.lock.endLeaseIfUnwanted();
		assertThat(lease.hasEnded()).isTrue();
	}

	@Test
	void claimByACallLastsUntilItsTimeout() {
		claim(1000);
		this.millis += 999;
		assertThat(this.lock.isClaimedByCall()).isTrue();
		this.millis++;
		assertThat(this.lock.isClaimedByCall()).isFalse();
	}

	@Test
	void claimByACallLastsAfterTheAcquisitionSoThatItsRunCanBegin() {
		claim(1000);
		acquire();
		this.millis += SessionEndReason.STALE_MILLIS - 1;
		assertThat(this.lock.isClaimedByCall()).isTrue();
		this.millis++;
		assertThat(this.lock.isClaimedByCall()).isFalse();
	}

	@Test
	void lockOfAnUnscheduledCallMovesOnlyToAnInstanceThatKeepsCalling() {
		ExclusiveJob calls = this.registry.job(JobDefinition.ofCalls("payouts"), InterruptedRunPolicy.DEFAULT);
		acquire();
		this.lock.setRequestedByPreferred(true);
		assertThat(this.lock.handOverAfterRunOf(calls)).isFalse();
		this.millis += LocalLockState.CONTINUOUS_CALLS_MILLIS;
		this.lock.setRequestedByPreferred(true);
		assertThat(this.lock.handOverAfterRunOf(calls)).isTrue();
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
			.isThrownBy(() -> this.lock.claim(timeoutMillis, Thread.currentThread()::interrupt));
	}

	private HeldLease acquireAndRun() {
		acquire();
		return this.lock.beginRun(() -> true, (lease) -> lease);
	}

	private HeldLease acquire() {
		HeldLease lease = new HeldLease("payouts", new LockRow(1, this.session.id(), 0, "new"), this.session,
				Level.DEBUG);
		this.lock.hold(lease);
		return lease;
	}

}
