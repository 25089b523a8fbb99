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
final class Novelty {

	/**
	 * More than twice the number of events that the rate limit allows while their ids are
	 * remembered.
	 */
	static final int MOST = 8192;

	private static final long KEPT = Archive.KEPT.toNanos();

	private static final long NEVER = Long.MAX_VALUE;

	private final LongSupplier uptime;

	/** The events that were already seen, by id and in order of arrival. */
	private final Map<Long, Known> known = new LinkedHashMap<>(0);

	/** For each series, the highest sequence number whose id is no longer remembered. */
	private final Map<Long, Long> past = new LinkedHashMap<>(0, 0.75f, true);

	/**
	 * The events that were published around the time this node started, each with the
	 * uptime from which it may be accepted.
	 */
	private final Map<Long, Long> borderline = new HashMap<>(0);

	Novelty(LongSupplier uptime) {
		this.uptime = uptime;
	}

	boolean isKnown(long id) {
		return this.known.containsKey(id);
	}

	/**
	 * Records an age that a member reported for an event, and returns whether the event
	 * is new according to its id and that age.
	 */
	boolean offered(long id, long ageNanos) {
		if (isKnown(id) || ageNanos > KEPT) {
			return false;
		}
		boolean isOlder = ageNanos > this.uptime.getAsLong();
		if (isOlder && (this.borderline.size() < MOST || this.borderline.containsKey(id))) {
			this.borderline.put(id, NEVER);
		}
		return !isOlder;
	}

	/**
	 * Returns whether this event, or a later event of its series, was seen so long ago
	 * that its id has expired.
	 */
	boolean isPast(Publication publication) {
		return publication.number() <= this.past.getOrDefault(publication.series(), 0L);
	}

	/**
	 * Returns whether a forwarded event was certainly published after this node started.
	 * A short undetected pause of a forwarding member can make the reported age too low.
	 * In borderline cases, this method therefore waits to see whether the origin or
	 * another member reports a higher age.
	 * @param originKnown whether the origin is a known member, which is required for the
	 * wait to start
	 */
	boolean isSurelyYounger(long id, long ageNanos, long unnoticedNanos, boolean originKnown) {
		long now = this.uptime.getAsLong();
		long pause = Math.min(unnoticedNanos, KEPT);
		// Conflicting ages prove that a member was paused, and this node may have been
		// paused too
		int pauses = (this.borderline.getOrDefault(id, 0L) == NEVER) ? 3 : 1;
		if (ageNanos + pauses * pause <= now) {
			return true;
		}
		if (originKnown && this.borderline.size() < MOST) {
			this.borderline.putIfAbsent(id, now + pause / 2);
		}
		return now >= this.borderline.getOrDefault(id, NEVER);
	}

	/** Marks an event as seen. */
	void know(Publication publication) {
		this.known.put(publication.id(),
				new Known(publication.series(), publication.number(), this.uptime.getAsLong() + 2 * KEPT));
		expire();
	}

	/**
	 * Removes expired ids, and the oldest ids if there are too many. An overflow can drop
	 * a delayed event, but does not cause a duplicate.
	 */
	void expire() {
		long now = this.uptime.getAsLong();
		if (now > 2 * KEPT) {
			this.borderline.clear();
		}
		for (Iterator<Known> oldest = this.known.values().iterator(); oldest.hasNext();) {
			Known each = oldest.next();
			if (each.until > now && this.known.size() <= MOST) {
				return;
			}
			oldest.remove();
			this.past.merge(each.series, each.number, Math::max);
			if (this.past.size() > MOST) {
				this.past.remove(this.past.keySet().iterator().next());
			}
		}
	}

	/** Returns whether no event id is remembered. */
	boolean isEmpty() {
		return this.known.isEmpty();
	}

	private record Known(long series, long number, long until) {
	}

}
