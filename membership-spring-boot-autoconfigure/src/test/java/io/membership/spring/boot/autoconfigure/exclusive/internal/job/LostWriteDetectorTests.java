package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.ClusterFailoverHints;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunOutcome;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunRecord;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.RunTrigger;
import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.StoredJobState;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.JobRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.Level;

import static org.assertj.core.api.Assertions.assertThat;

class LostWriteDetectorTests {

	private static final String LOCK = "payouts";

	private static final long NOW = 1000;

	private final DatabaseClock databaseClock = new DatabaseClock(() -> NOW);

	private final LockRegistry registry = new LockRegistry(() -> NOW, this.databaseClock);

	private final LocalLockState lock = this.registry.lock(LOCK);

	private final LostWriteDetector detector = new LostWriteDetector(this.registry, () -> NOW, this.databaseClock);

	LostWriteDetectorTests() {
		this.databaseClock.adjust(NOW, NOW);
		LeaseSession session = new LeaseSession(null, new ClusterFailoverHints(null), Duration.ofSeconds(15), () -> NOW,
				this.databaseClock, this.registry);
		this.lock.hold(new HeldLease(LOCK, new LockRow(5, session.id(), 0, "new"), session, Level.DEBUG));
	}

	@ParameterizedTest
	@CsvSource({ "7, 4, 7, true", "7, 5, 8, true", "7, , , true", "7, 5, 7, false", "7, 5, 0, false", "0, 5, 7, false",
			"7, 6, 8, false" })
	void acquisitionIsLostIfItsEpochWentBackOrNamesAnotherSession(long seenSession, Long epoch, Long session,
			boolean isLost) {
		read(Set.of(LOCK), withLock(new LockRow(5, seenSession, 0, "new")),
				withLock((epoch != null) ? new LockRow(epoch, session, 0, "new") : null));
		assertLoss(isLost);
		assertThat(this.lock.lostEpoch()).isEqualTo(isLost ? 5 : 0);
	}

	@Test
	void lockThatWasNotReadIsNotExamined() {
		read(Set.of("no longer registered"), withLock(new LockRow(5, 7, 0, "new")), withLock(null));
		assertLoss(false);
	}

	@ParameterizedTest
	@CsvSource({ "2, 5, true, true, false", "3, 6, false, false, false", "1, 5, true, true, true",
			"2, 6, true, true, true", "2, 5, false, true, true", "2, 5, true, false, true" })
	void runIsLostIfItsRecordWentBack(long sequence, long epoch, boolean committed, boolean ended, boolean isLost) {
		read(Set.of(LOCK), withRun(run(2, 5, true, true)), withRun(run(sequence, epoch, committed, ended)));
		assertLoss(isLost);
	}

	@Test
	void outcomeOfALostRunIsNotStored() {
		this.lock.unsavedRuns().add(run(2, 5, true, true));
		read(Set.of(LOCK), withRun(run(2, 5, true, false)), withRun(null));
		assertThat(this.lock.unsavedRuns()).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "payouts, 1001, true", "payouts, 1000, false", "other, 1001, false" })
	void commitIsLostIfALaterReadOfItsLockLacksIt(String lockName, long sentMillis, boolean isLost) {
		this.detector.onCommit(lockName, run(2, 5, false, false));
		LeaseSession.Read read = new LeaseSession.Read(Set.of(LOCK), withRun(null), withRun(run(2, 5, false, false)),
				sentMillis, Long.MAX_VALUE);
		this.detector.onRead(read);
		this.detector.onRead(read);
		assertLoss(isLost);
	}

	@ParameterizedTest
	@CsvSource({ "999, false, true", "1000, false, false", "999, true, false" })
	void commitAfterALostRenewalIsLostUnlessItsRunHasEnded(long lastSurvivingRenewal, boolean ended, boolean isLost) {
		this.detector.onCommit(LOCK, run(2, 5, false, false));
		this.detector.onRead(new LeaseSession.Read(Set.of(LOCK), withRun(null), withRun(run(2, 5, true, ended)),
				NOW + 1, lastSurvivingRenewal));
		assertLoss(isLost);
	}

	private void read(Set<String> lockNames, ExclusiveTablesSnapshot previous, ExclusiveTablesSnapshot current) {
		this.detector.onRead(new LeaseSession.Read(lockNames, previous, current, NOW, Long.MAX_VALUE));
	}

	private void assertLoss(boolean isLost) {
		assertThat(this.lock.heldLease().hasEnded()).as("the lease has ended").isEqualTo(isLost);
		assertThat(this.lock.counter(LostWriteDetector.LOST_WRITES).sum()).isEqualTo(isLost ? 1 : 0);
	}

	private static ExclusiveTablesSnapshot withLock(LockRow row) {
		return ExclusiveTablesSnapshot.EMPTY.with(LOCK, row);
	}

	private static ExclusiveTablesSnapshot withRun(RunRecord run) {
		JobRow row = new JobRow("job", LOCK, "job", null, null, new StoredJobState(0, 0, 0, run));
		return new ExclusiveTablesSnapshot(NOW, Map.of(), Map.of(), Map.of(), Map.of("job", row), List.of(), Set.of());
	}

	private static RunRecord run(long sequence, long epoch, boolean committed, boolean ended) {
		return new RunRecord("job", sequence, RunTrigger.first(1, RunTrigger.SCHEDULE, 0, InterruptedRunPolicy.DEFAULT),
				"a:1", epoch, 1, committed, 0, ended ? RunOutcome.COMPLETED : null);
	}

}
