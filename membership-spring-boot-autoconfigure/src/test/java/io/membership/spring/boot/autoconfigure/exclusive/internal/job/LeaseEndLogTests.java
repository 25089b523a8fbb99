package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.ClusterFailoverHints;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.HeldLease;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseEndReason;
import io.membership.spring.boot.autoconfigure.exclusive.internal.lease.LeaseSession;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.LockRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.event.Level;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the reason in the log line for a lease that has ended. */
@ExtendWith(OutputCaptureExtension.class)
class LeaseEndLogTests {

	private static final String LOCK = "statements";

	private static final String LINE = "No longer holding an exclusive lock: lock=statements fencingToken=5 reason=";

	private static final long NOW = 1000;

	private final DatabaseClock databaseClock = new DatabaseClock(() -> NOW);

	private final LockRegistry registry = new LockRegistry(() -> NOW, this.databaseClock);

	private final LeaseSession session = new LeaseSession(null, new ClusterFailoverHints(null), Duration.ofSeconds(15),
			() -> NOW, this.databaseClock, this.registry);

	private final LocalLockState lock = this.registry.lock(LOCK);

	@Test
	void handoverIsLoggedAsPreferred(CapturedOutput output) {
		acquireAs(this.session.id());
		this.lock.handover().setRequestedByPreferred(true);
		assertThat(reasonsIn(output)).containsExactly("preferred");
	}

	@Test
	void lostAcquisitionIsLoggedAsLostWrites(CapturedOutput output) {
		ExclusiveTablesSnapshot before = ExclusiveTablesSnapshot.EMPTY.with(LOCK, acquireAs(this.session.id()));
		new LostWriteDetector(this.registry, () -> NOW, this.databaseClock)
			.onRead(new LeaseSession.Read(Set.of(LOCK), before, ExclusiveTablesSnapshot.EMPTY, NOW, Long.MAX_VALUE));
		this.lock.endLease(LeaseEndReason.TAKEN_OVER);
		assertThat(reasonsIn(output)).containsExactly("writes-lost");
	}

	@Test
	void expiryOfTheSessionIsLoggedInsteadOfTheTakeoverThatFollowsIt(CapturedOutput output) {
		acquireAs(this.session.id() - 1);
		this.lock.endLease(LeaseEndReason.TAKEN_OVER);
		assertThat(reasonsIn(output)).containsExactly("session-expired");
	}

	/** The words are those of the table in {@code docs/reference/jobs.md}. */
	@Test
	void eachReasonHasItsDocumentedWord(CapturedOutput output) {
		Arrays.stream(LeaseEndReason.values()).forEach((reason) -> {
			acquireAs(this.session.id());
			this.lock.endLease(reason);
		});
		assertThat(reasonsIn(output)).containsExactlyInAnyOrder("no-call", "withdrawn", "claimed", "preferred",
				"session-expired", "taken-over", "write-refused", "writes-lost", "start-uncertain", "commit-uncertain",
				"time-limit", "error", "closed", "revoked");
	}

	private LockRow acquireAs(long sessionId) {
		LockRow row = new LockRow(5, sessionId, 0, "new");
		this.lock.hold(new HeldLease(LOCK, row, this.session, Level.WARN));
		return row;
	}

	private static List<String> reasonsIn(CapturedOutput output) {
		return output.getAll()
			.lines()
			.filter((line) -> line.contains(LINE))
			.map((line) -> line.substring(line.indexOf(LINE) + LINE.length()))
			.toList();
	}

}
