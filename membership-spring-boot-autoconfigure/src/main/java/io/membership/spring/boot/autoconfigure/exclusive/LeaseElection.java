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
 * Elects the holder of each lock. Runs on the heartbeat thread, and applies three rules:
 * <ul>
 * <li>Any process ends the session of a process that has stopped renewing it.</li>
 * <li>The preferred candidate acquires a lock that no open session holds.</li>
 * <li>A holder releases a lock that it no longer offers, or that another process
 * requests.</li>
 * </ul>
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
	 * Applies the rules to the session's latest snapshot.
	 * @return the milliseconds until the next heartbeat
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
			// Keep the row for two leases, so that the next holder can report why the
			// lock was free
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
			// This process has only just reconnected. The database may have been down for
			// all processes, so give the other one time to renew.
			return false;
		}
		if (this.storage.end(other.id(), other.renewed(), absence)) {
			logger.info("Ended the session of a process that stopped renewing its lease: uri={} reason={} silent={}ms",
					other.uri(), absence, age);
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
			logger.info("Waiting to acquire a lock until its former holder finishes a commit: name={}", work);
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

	/**
	 * Derives the local lease from the lock's row, and releases the lock if required.
	 * Only the row is reliable, because the response to a statement may have been lost.
	 */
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
			logger.info("Acquired an exclusive lock: name={} epoch={} reason={}", work, row.epoch(), row.reason());
		}
		if (!holder.profile().offers().contains(work)) {
			state.giveUp();
		}
		else if (isAskedFor(work, holder, row, snapshot)) {
			state.handOver();
		}
		// Store the end of the last run before releasing, because the next holder decides
		// from that record whether to retry
		if (!heldLease.isOver() || !state.unsaved().isEmpty() || checkLock(work)) {
			return false;
		}
		this.storage.release(work, row);
		return true;
	}

	/**
	 * Whether the holder should hand a lock over. The preferred candidate requests the
	 * lock with any call. Any other process can claim it for a job that the holder is not
	 * running, but a new holder first gets time to run that job.
	 */
	private boolean isAskedFor(String work, SessionRow holder, WorkRow row, LeaseSnapshot snapshot) {
		SessionRow first = first(work, snapshot);
		if (first != null && first.id() != holder.id() && first.profile().wants().contains(work)) {
			return true;
		}
		return snapshot.now() - row.since() >= NeglectDetector.TIMEOUT_MILLIS
				&& claimants(work, snapshot).anyMatch((other) -> other.id() != holder.id());
	}

	/**
	 * Returns the first process that claims a free lock, or else the preferred candidate.
	 */
	private @Nullable SessionRow taker(String work, LeaseSnapshot snapshot) {
		return claimants(work, snapshot).findFirst().orElse(first(work, snapshot));
	}

	private Stream<SessionRow> claimants(String work, LeaseSnapshot snapshot) {
		return this.hints.line(work, snapshot, this.session.id())
			.stream()
			.filter((other) -> other.profile().wants().contains(LeaseSnapshot.claim(work)));
	}

	/** Returns the preferred candidate for a lock. Thread-safe. */
	@Nullable SessionRow first(String work, LeaseSnapshot snapshot) {
		return this.hints.line(work, snapshot, this.session.id()).stream().findFirst().orElse(null);
	}

	/**
	 * Whether a former holder's commit is keeping this process from acquiring a lock.
	 * Thread-safe.
	 */
	boolean isLocked(String work) {
		return this.locked.contains(work);
	}

}
