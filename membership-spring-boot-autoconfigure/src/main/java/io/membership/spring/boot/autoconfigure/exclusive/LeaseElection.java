package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.SessionRow;
import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.WorkRow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves locks between processes. Any process ends the session of one that is gone. The
 * first in line takes a lock that no open session holds. A holder releases a lock that it
 * no longer offers, or that another process asks for. For the heartbeat's thread.
 */
final class LeaseElection {

	static final String NEW = "new";

	static final String RELEASED = "released";

	private static final Logger logger = LoggerFactory.getLogger(LeaseElection.class);

	/** The time between heartbeats while a lock has no holder. */
	private static final long HURRY_MILLIS = 250;

	private final LeaseStorage storage;

	private final Session session;

	private final ClusterHints hints;

	private final Duration lease;

	private final Set<String> locked = ConcurrentHashMap.newKeySet();

	private long untilNext;

	LeaseElection(LeaseStorage storage, Session session, ClusterHints hints, Duration lease) {
		this.storage = storage;
		this.session = session;
		this.hints = hints;
		this.lease = lease;
	}

	/**
	 * Acts on what the session has just read.
	 * @return in how many milliseconds to look again
	 */
	long settle(Collection<WorkState> works) throws SQLException {
		this.untilNext = Heartbeat.PERIOD_MILLIS;
		boolean changed = false;
		for (SessionRow other : this.session.snapshot().sessions().values()) {
			changed |= other.id() != this.session.id() && endIfGone(other, this.session.snapshot());
		}
		LeaseSnapshot snapshot = changed ? this.session.read() : this.session.snapshot();
		changed = false;
		for (WorkState state : works) {
			changed |= takeIfFree(state, snapshot);
		}
		snapshot = changed ? this.session.read() : snapshot;
		changed = false;
		for (WorkState state : works) {
			changed |= keepOrRelease(state, snapshot);
			state.considered();
		}
		if (changed) {
			this.session.read();
		}
		return this.untilNext;
	}

	private boolean endIfGone(SessionRow other, LeaseSnapshot snapshot) throws SQLException {
		long age = snapshot.age(other);
		if (other.ended() != null) {
			// Until then, the row tells the next holder why the lock was free
			if (other.profile().heir() == null && age > 2 * this.lease.toMillis()) {
				this.storage.forget(other.id());
			}
			return false;
		}
		SessionEndReason absence = this.hints.absence(other, snapshot);
		long left = absence.timeout(this.lease) - age;
		if (left > 0) {
			this.untilNext = Math.min(this.untilNext, left);
			if (age > SessionEndReason.LATE_MILLIS && age < SessionEndReason.STALE_MILLIS) {
				this.hints.doubt(other);
			}
			return false;
		}
		if (!this.session.isSteady() && this.hints.isAlive(other)) {
			// The database may have been away for all
			return false;
		}
		if (this.storage.end(other.id(), other.renewed(), absence)) {
			logger.info("A process is gone: uri={} reason={} silent={}ms", other.uri(), absence, age);
		}
		return true;
	}

	private boolean takeIfFree(WorkState state, LeaseSnapshot snapshot) throws SQLException {
		String work = state.name();
		SessionRow first = (snapshot.holder(work) == null) ? taker(work, snapshot) : null;
		if (first == null) {
			this.locked.remove(work);
			return false;
		}
		WorkRow row = snapshot.works().get(work);
		if (first.id() != this.session.id() || (row != null && checkLock(work))) {
			this.untilNext = Math.min(this.untilNext, HURRY_MILLIS);
			return false;
		}
		if (row == null) {
			this.storage.addWork(work);
			row = new WorkRow(0, 0, 0, NEW);
		}
		this.storage.take(work, row, this.session.id(), reason(row, snapshot));
		return true;
	}

	private boolean checkLock(String work) throws SQLException {
		boolean isLocked = this.storage.isLocked(work);
		if (!isLocked) {
			this.locked.remove(work);
		}
		else if (this.locked.add(work)) {
			logger.info("Exclusive work waits for a former holder that is in a commit: name={}", work);
		}
		return isLocked;
	}

	private static String reason(WorkRow row, LeaseSnapshot snapshot) {
		if (row.session() == 0) {
			return (row.epoch() == 0) ? NEW : RELEASED;
		}
		SessionRow former = snapshot.sessions().get(row.session());
		return (former != null && former.ended() != null) ? former.ended() : SessionEndReason.SILENT.toString();
	}

	/** Only the row says what is held: the answer to a statement may have been lost. */
	private boolean keepOrRelease(WorkState state, LeaseSnapshot snapshot) throws SQLException {
		String work = state.name();
		WorkRow row = snapshot.works().get(work);
		SessionRow holder = snapshot.holder(work);
		if (row == null || holder == null || holder.id() != this.session.id()) {
			state.lose();
			return false;
		}
		HeldLease heldLease = state.heldLease();
		if (heldLease == null || !heldLease.row().equals(row)) {
			heldLease = new HeldLease(work, row, this.session);
			state.hold(heldLease);
			state.count(row.reason()).increment();
			logger.info("Holds exclusive work: name={} epoch={} reason={}", work, row.epoch(), row.reason());
		}
		if (!holder.profile().offers().contains(work)) {
			state.giveUp();
		}
		else if (isAskedFor(work, holder, row, snapshot)) {
			state.handOver();
		}
		// The next holder decides from the last run's record, so that is stored first
		if (!heldLease.isOver() || !state.unsaved().isEmpty() || checkLock(work)) {
			return false;
		}
		this.storage.release(work, row);
		return true;
	}

	/**
	 * The first in line asks with any call. Any other process can claim the lock for a
	 * neglected job, but a new holder first gets the time to run that job.
	 */
	private boolean isAskedFor(String work, SessionRow holder, WorkRow row, LeaseSnapshot snapshot) {
		SessionRow first = first(work, snapshot);
		if (first != null && first.id() != holder.id() && first.profile().wants().contains(work)) {
			return true;
		}
		return snapshot.now() - row.since() >= NeglectDetector.TIMEOUT_MILLIS
				&& claimants(work, snapshot).anyMatch((other) -> other.id() != holder.id());
	}

	/** Returns the first process that claims a free lock, or else the first in line. */
	private @Nullable SessionRow taker(String work, LeaseSnapshot snapshot) {
		return claimants(work, snapshot).findFirst().orElse(first(work, snapshot));
	}

	private Stream<SessionRow> claimants(String work, LeaseSnapshot snapshot) {
		return this.hints.line(work, snapshot, this.session.id())
			.stream()
			.filter((other) -> other.profile().wants().contains(LeaseSnapshot.claim(work)));
	}

	/** Returns the first in line. Thread-safe. */
	@Nullable SessionRow first(String work, LeaseSnapshot snapshot) {
		return this.hints.line(work, snapshot, this.session.id()).stream().findFirst().orElse(null);
	}

	/** Tells whether a commit kept this process from taking some work. Thread-safe. */
	boolean isLocked(String work) {
		return this.locked.contains(work);
	}

}
