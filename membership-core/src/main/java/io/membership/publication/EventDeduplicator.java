package io.membership.publication;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

import io.membership.message.Publication;

/**
 * Decides whether a received event is new, so that each event is delivered at most once,
 * even across a restart or with a forged age. An event is not new if it has expired or
 * was published before this node started. Event ids are remembered for twice the maximum
 * event age. After that, only the highest sequence number of each series is remembered.
 * <p>
 * Remote nodes control the keys of these maps. The keys are {@code Long} values, which a
 * {@code HashMap} stores in a tree when they collide, so crafted keys cannot degrade
 * lookups.
 */
final class EventDeduplicator {

	/**
	 * More than twice the number of events that the rate limit allows while their ids are
	 * remembered.
	 */
	static final int MAX_ENTRIES = 8192;

	private static final long MAX_AGE_NANOS = EventRetransmissionBuffer.MAX_AGE.toNanos();

	private static final long NEVER = Long.MAX_VALUE;

	private final LongSupplier uptime;

	/** The events that were already seen, by id and in order of arrival. */
	private final Map<Long, SeenEvent> seen = new LinkedHashMap<>(0);

	/** For each series, the highest sequence number whose id is no longer remembered. */
	private final Map<Long, Long> highestExpired = new LinkedHashMap<>(0, 0.75f, true);

	/**
	 * The events that were published around the time this node started, each with the
	 * uptime from which it may be accepted.
	 */
	private final Map<Long, Long> borderline = new HashMap<>(0);

	EventDeduplicator(LongSupplier uptime) {
		this.uptime = uptime;
	}

	boolean isSeen(long id) {
		return this.seen.containsKey(id);
	}

	/**
	 * Records an age that a member reported for an event, and returns whether the event
	 * is new according to its id and that age.
	 */
	boolean recordOffer(long id, long ageNanos) {
		if (isSeen(id) || ageNanos > MAX_AGE_NANOS) {
			return false;
		}
		boolean predatesStartup = ageNanos > this.uptime.getAsLong();
		if (predatesStartup && (this.borderline.size() < MAX_ENTRIES || this.borderline.containsKey(id))) {
			this.borderline.put(id, NEVER);
		}
		return !predatesStartup;
	}

	/**
	 * Returns whether this event, or a later event of its series, was seen so long ago
	 * that its id has expired.
	 */
	boolean isExpired(Publication publication) {
		return publication.number() <= this.highestExpired.getOrDefault(publication.series(), 0L);
	}

	/**
	 * Returns whether a forwarded event was certainly published after this node started.
	 * A short undetected pause of a forwarding member can make the reported age too low.
	 * In borderline cases, this method therefore waits to see whether the origin or
	 * another member reports a higher age.
	 * @param originKnown whether the origin is a known member, which is required for the
	 * wait to start
	 */
	boolean isPublishedAfterStartup(long id, long ageNanos, long undetectedPauseNanos, boolean originKnown) {
		long now = this.uptime.getAsLong();
		long pause = Math.min(undetectedPauseNanos, MAX_AGE_NANOS);
		// Conflicting ages prove that a member was paused, and this node may have been
		// paused too
		int pauses = (this.borderline.getOrDefault(id, 0L) == NEVER) ? 3 : 1;
		if (ageNanos + pauses * pause <= now) {
			return true;
		}
		if (originKnown && this.borderline.size() < MAX_ENTRIES) {
			this.borderline.putIfAbsent(id, now + pause / 2);
		}
		return now >= this.borderline.getOrDefault(id, NEVER);
	}

	/** Marks an event as seen. */
	void markSeen(Publication publication) {
		this.seen.put(publication.id(),
				new SeenEvent(publication.series(), publication.number(), this.uptime.getAsLong() + 2 * MAX_AGE_NANOS));
		expire();
	}

	/**
	 * Removes expired ids, and the oldest ids if there are too many. An overflow can drop
	 * a delayed event, but does not cause a duplicate.
	 */
	void expire() {
		long now = this.uptime.getAsLong();
		if (now > 2 * MAX_AGE_NANOS) {
			this.borderline.clear();
		}
		for (Iterator<SeenEvent> oldest = this.seen.values().iterator(); oldest.hasNext();) {
			SeenEvent each = oldest.next();
			if (each.expiresAt > now && this.seen.size() <= MAX_ENTRIES) {
				return;
			}
			oldest.remove();
			this.highestExpired.merge(each.series, each.number, Math::max);
			if (this.highestExpired.size() > MAX_ENTRIES) {
				this.highestExpired.remove(this.highestExpired.keySet().iterator().next());
			}
		}
	}

	/** Returns whether no event id is remembered. */
	boolean isEmpty() {
		return this.seen.isEmpty();
	}

	private record SeenEvent(long series, long number, long expiresAt) {
	}

}
