package io.membership.publication;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

import io.membership.message.Publication;

/**
 * Decides whether a received application event is new. Each event is delivered no more
 * than once, even if this node restarts or a sender forges the event's age. An event is
 * not new if it has expired or was published before this node started.
 * <p>
 * A publisher numbers its events consecutively, and one such run of numbers is called a
 * series. This class remembers the id of each event for twice the maximum event age.
 * After that, it remembers only the highest sequence number of each series.
 * <p>
 * Remote nodes choose the ids, so they could choose ids whose hash codes collide. Lookups
 * stay fast anyway, because {@code HashMap} stores colliding {@code Long} keys in a tree.
 */
final class EventDeduplicator {

	/**
	 * The size limit of each map. It is more than twice the number of event ids that can
	 * accumulate within the rate limit.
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
	 * The events that may have been published just before this node started. Maps an
	 * event id to the uptime from which the event may be accepted.
	 */
	private final Map<Long, Long> borderline = new HashMap<>(0);

	EventDeduplicator(LongSupplier uptime) {
		this.uptime = uptime;
	}

	boolean isSeen(long id) {
		return this.seen.containsKey(id);
	}

	/**
	 * Records the age that a member reported for an event.
	 * @return {@code true} if the event has not been seen, has not expired, and is not
	 * older than this node's uptime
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
	 * The reported age can be too low if a forwarding member was briefly paused without
	 * noticing. So if the age is close to this node's uptime, the event is accepted only
	 * after a short wait, in which another member can report a higher age.
	 * @param originKnown whether the publisher is a known member. The wait does not start
	 * until it is.
	 */
	boolean isPublishedAfterStartup(long id, long ageNanos, long undetectedPauseNanos, boolean originKnown) {
		long now = this.uptime.getAsLong();
		long pause = Math.min(undetectedPauseNanos, MAX_AGE_NANOS);
		// If another member reported a higher age, some member was paused. This node may
		// have been paused too, so use a wider safety margin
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
	 * Removes expired ids, and also the oldest ids if there are too many. Removing an id
	 * early never causes a duplicate delivery. It can only cause a delayed event of the
	 * same series to be dropped.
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
