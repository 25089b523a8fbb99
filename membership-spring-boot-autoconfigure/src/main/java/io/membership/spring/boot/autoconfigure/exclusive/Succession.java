package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.spring.boot.autoconfigure.exclusive.Register.SessionRow;
import io.membership.spring.boot.autoconfigure.exclusive.Register.WorkRow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How work changes hands. Anybody ends the session of a process that is gone. The first
 * in line takes work that no open session holds. A holder releases work that it no longer
 * offers, or that the first in line asks for. For the thread of the beats.
 */
final class Succession {

	static final String NEW = "new";

	static final String RELEASED = "released";

	private static final Logger logger = LoggerFactory.getLogger(Succession.class);

	/** Between beats while work has no holder. */
	private static final long HURRY_MILLIS = 250;

	private final ExclusiveTables tables;

	private final Session session;

	private final Witness witness;

	private final Duration lease;

	private final Set<String> locked = ConcurrentHashMap.newKeySet();

	private long untilNext;

	Succession(ExclusiveTables tables, Session session, Witness witness, Duration lease) {
		this.tables = tables;
		this.session = session;
		this.witness = witness;
		this.lease = lease;
	}

	/**
	 * Acts on what the session has just read.
	 * @return in how many milliseconds to look again
	 */
	long settle(Collection<Duty> duties) throws SQLException {
		this.untilNext = Beats.PERIOD_MILLIS;
		boolean changed = false;
		for (SessionRow other : this.session.register().sessions().values()) {
			changed |= other.id() != this.session.id() && endIfGone(other, this.session.register());
		}
		Register register = changed ? this.session.read() : this.session.register();
		changed = false;
		for (Duty duty : duties) {
			changed |= takeIfFree(duty, register);
		}
		register = changed ? this.session.read() : register;
		changed = false;
		for (Duty duty : duties) {
			changed |= keepOrRelease(duty, register);
			duty.considered();
		}
		if (changed) {
			this.session.read();
		}
		return this.untilNext;
	}

	private boolean endIfGone(SessionRow other, Register register) throws SQLException {
		long age = register.age(other);
		if (other.ended() != null) {
			// Until then it tells the next holder why
			if (other.profile().heir() == null && age > 2 * this.lease.toMillis()) {
				this.tables.forget(other.id());
			}
			return false;
		}
		Absence absence = this.witness.absence(other, register);
		long left = absence.patience(this.lease) - age;
		if (left > 0) {
			this.untilNext = Math.min(this.untilNext, left);
			if (age > Absence.LATE_MILLIS && age < Absence.STALE_MILLIS) {
				this.witness.doubt(other);
			}
			return false;
		}
		if (!this.session.isSteady() && this.witness.isAlive(other)) {
			// The database may have been away for all
			return false;
		}
		if (this.tables.end(other.id(), other.renewed(), absence)) {
			logger.info("A process is gone: uri={} reason={} silent={}ms", other.uri(), absence, age);
		}
		return true;
	}

	private boolean takeIfFree(Duty duty, Register register) throws SQLException {
		String work = duty.name();
		SessionRow first = (register.holder(work) == null) ? first(work, register) : null;
		if (first == null) {
			this.locked.remove(work);
			return false;
		}
		WorkRow row = register.works().get(work);
		if (first.id() != this.session.id() || (row != null && checkLock(work))) {
			this.untilNext = Math.min(this.untilNext, HURRY_MILLIS);
			return false;
		}
		if (row == null) {
			this.tables.addWork(work);
			row = new WorkRow(0, 0, 0, NEW);
		}
		this.tables.take(work, row, this.session.id(), reason(row, register));
		return true;
	}

	private boolean checkLock(String work) throws SQLException {
		boolean isLocked = this.tables.isLocked(work);
		if (!isLocked) {
			this.locked.remove(work);
		}
		else if (this.locked.add(work)) {
			logger.info("Exclusive work waits for a former holder that is in a commit: name={}", work);
		}
		return isLocked;
	}

	private static String reason(WorkRow row, Register register) {
		if (row.session() == 0) {
			return (row.epoch() == 0) ? NEW : RELEASED;
		}
		SessionRow former = register.sessions().get(row.session());
		return (former != null && former.ended() != null) ? former.ended() : Absence.SILENT.toString();
	}

	/** Only the row says what is held: the answer to a statement may have been lost. */
	private boolean keepOrRelease(Duty duty, Register register) throws SQLException {
		String work = duty.name();
		WorkRow row = register.works().get(work);
		SessionRow holder = register.holder(work);
		if (row == null || holder == null || holder.id() != this.session.id()) {
			duty.lose();
			return false;
		}
		Tenure tenure = duty.tenure();
		if (tenure == null || !tenure.row().equals(row)) {
			tenure = new Tenure(work, row, this.session);
			duty.hold(tenure);
			duty.count(row.reason()).increment();
			logger.info("Holds exclusive work: name={} epoch={} reason={}", work, row.epoch(), row.reason());
		}
		SessionRow first = first(work, register);
		if (!holder.profile().offers().contains(work)
				|| (first != null && first.id() != holder.id() && first.profile().wants().contains(work))) {
			duty.giveUp();
		}
		boolean isOver = tenure.isOver();
		for (CronJob job : duty.jobs()) {
			job.synchronize(tenure, duty.jobs(), this.tables);
		}
		if (!isOver || checkLock(work)) {
			return false;
		}
		this.tables.release(work, row);
		return true;
	}

	/** Returns the first in line. Thread-safe. */
	@Nullable SessionRow first(String work, Register register) {
		return this.witness.line(work, register, this.session.id()).stream().findFirst().orElse(null);
	}

	/** Tells whether a commit kept this process from taking some work. Thread-safe. */
	boolean isLocked(String work) {
		return this.locked.contains(work);
	}

}
