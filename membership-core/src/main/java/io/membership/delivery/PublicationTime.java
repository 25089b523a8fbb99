package io.membership.delivery;

import java.util.concurrent.TimeUnit;

/**
 * When a received event was published, in nanoseconds since this node's start.
 *
 * @param stated the time that follows from the event's age
 * @param latest the latest time that is possible. A member that forwards an event after a
 * pause or a step of its clock overstates the age.
 */
record PublicationTime(long stated, long latest) {

	static PublicationTime exactly(long nanos) {
		return new PublicationTime(nanos, nanos);
	}

	PublicationTime minus(long intervalMillis) {
		long interval = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
		return new PublicationTime(this.stated - interval, this.latest - interval);
	}

	/** Combines two statements about one event. Each lacks the time in a queue. */
	PublicationTime earliest(PublicationTime other) {
		return new PublicationTime(Math.min(this.stated, other.stated), Math.min(this.latest, other.latest));
	}

	/**
	 * Returns a time that precedes the start only if that is certain, because such an
	 * event is skipped without a report.
	 */
	long cautious() {
		return Math.max(this.stated, Math.min(this.latest, EventCursor.START_MARGIN));
	}

}
