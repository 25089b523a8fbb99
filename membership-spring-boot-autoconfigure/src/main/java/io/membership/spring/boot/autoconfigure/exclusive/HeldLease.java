package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.WorkRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One epoch of a lock, in the process that holds it. A lease that is over stays over.
 * Thread-safe.
 */
final class HeldLease {

	private static final Logger logger = LoggerFactory.getLogger(HeldLease.class);

	private final String work;

	private final WorkRow row;

	private final Session session;

	private final AtomicBoolean over = new AtomicBoolean();

	HeldLease(String work, WorkRow row, Session session) {
		this.work = work;
		this.row = row;
		this.session = session;
	}

	String work() {
		return this.work;
	}

	WorkRow row() {
		return this.row;
	}

	long epoch() {
		return this.row.epoch();
	}

	/** Returns the values that identify the lock's row while this lease lasts. */
	List<Object> key() {
		return List.of(this.work, this.row.epoch(), this.row.session());
	}

	void end() {
		if (!this.over.getAndSet(true)) {
			logger.info("Holds exclusive work no longer: name={} epoch={}", this.work, this.row.epoch());
		}
	}

	boolean isOver() {
		return this.over.get() || this.row.session() != this.session.id();
	}

	boolean mayBegin() {
		return this.session.isFresh() && !isOver();
	}

	boolean mayGoOn() {
		return this.session.isValid() && !isOver();
	}

}
