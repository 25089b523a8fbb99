package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.WorkRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock that this process has acquired, for the duration of one epoch. A lease that has
 * ended never becomes valid again. Thread-safe.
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

	/** Returns the lock name, epoch and session id that identify the lock's row. */
	List<Object> key() {
		return List.of(this.work, this.row.epoch(), this.row.session());
	}

	void end() {
		if (!this.over.getAndSet(true)) {
			logger.info("No longer holding an exclusive lock: name={} epoch={}", this.work, this.row.epoch());
		}
	}

	boolean isOver() {
		return this.over.get() || this.row.session() != this.session.id();
	}

	/** Whether a new run may begin, which requires a recently renewed session. */
	boolean mayBegin() {
		return this.session.isFresh() && !isOver();
	}

	/** Whether a run in progress may continue, which it may until the lease expires. */
	boolean mayGoOn() {
		return this.session.isValid() && !isOver();
	}

}
