package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.SessionRow;
import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.WorkRow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How work changes hands. Anybody ends the session of a process that is gone. The first
 * in line takes work that no open session holds. A holder releases work that it no longer
 * offers, or that the first in line asks for. For the thread of the beats.
 */
final class LeaseElection {

	static final String NEW = "new";

	static final String RELEASED = "released";

	private static final Logger logger = LoggerFactory.getLogger(LeaseElection.class);

	/** Between beats while work has no holder. */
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
		for (WorkState duty : works) {
			changed |= takeIfFree(duty, snapshot);
		}
		snapshot = changed ? this.session.read() : snapshot;
		changed = false;
		for (WorkState duty : works) {
			changed |= keepOrRelease(duty, snapshot);
			duty.considered();
		}
		if (changed) {
			this.session.read();
		}
		return this.untilNext;
	}

	private boolean endIfGone(SessionRow other, LeaseSnapshot snapshot) throws SQLException {
		long age = snapshot.age(other);
		if (other.ended() != null) {
			// Until then it tells the next holder why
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

	private boolean takeIfFree(WorkState duty, LeaseSnapshot snapshot) throws SQLException {
		String work = duty.name();
		SessionRow first = (snapshot.holder(work) == null) ? first(work, snapshot) : null;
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
	private boolean keepOrRelease(WorkState duty, LeaseSnapshot snapshot) throws SQLException {
		String work = duty.name();
		WorkRow row = snapshot.works().get(work);
		SessionRow holder = snapshot.holder(work);
		if (row == null || holder == null || holder.id() != this.session.id()) {
			duty.lose();
			return false;
		}
		HeldLease heldLease = duty.heldLease();
		if (heldLease == null || !heldLease.row().equals(row)) {
			heldLease = new HeldLease(work, row, this.session);
			duty.hold(heldLease);
			duty.count(row.reason()).increment();
			logger.info("Holds exclusive work: name={} epoch={} reason={}", work, row.epoch(), row.reason());
		}
		SessionRow first = first(work, snapshot);
		if (!holder.profile().offers().contains(work)
				|| (first != null && first.id() != holder.id() && first.profile().wants().contains(work))) {
			duty.giveUp();
		}
		boolean isOver = heldLease.isOver();
		for (CronJob job : duty.jobs()) {
			job.synchronize(heldLease, duty.jobs(), this.storage);
		}
		if (!isOver || checkLock(work)) {
			return false;
		}
		this.storage.release(work, row);
		return true;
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
