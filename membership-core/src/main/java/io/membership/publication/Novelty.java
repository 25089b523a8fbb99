package io.membership.publication;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

import io.membership.message.Publication;

/**
 * Which publications are news. None is that is older than members keep them, or than this
 * node. Ids are known for twice the time of keeping, and after that how far their series
 * had got. So nobody hears one twice, whatever age it claims, not even after a restart.
 * <p>
 * Others choose the keys of these maps. They are numbers, which a map holds in a tree if
 * many fall into one slot.
 */
final class Novelty {

	/** More than twice as many as the budget allows while they are known. */
	static final int MOST = 8192;

	private static final long KEPT = Archive.KEPT.toNanos();

	private static final long NEVER = Long.MAX_VALUE;

	private final LongSupplier uptime;

	/** By their ids, in the order in which this node heard them. */
	private final Map<Long, Known> known = new LinkedHashMap<>(0);

	/** For each series the highest number whose id is forgotten. */
	private final Map<Long, Long> past = new LinkedHashMap<>(0, 0.75f, true);

	/** Those of about when this node began, and from which uptime on they count. */
	private final Map<Long, Long> borderline = new HashMap<>(0);

	Novelty(LongSupplier uptime) {
		this.uptime = uptime;
	}

	boolean isKnown(long id) {
		return this.known.containsKey(id);
	}

	/** Takes in that somebody has one; returns whether it is news by id and age. */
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

	/** Whether this one, or a later one of its series, was heard long ago. */
	boolean isPast(Publication publication) {
		return publication.number() <= this.past.getOrDefault(publication.series(), 0L);
	}

	/**
	 * Whether one that was passed on is younger than this node, although a short pause on
	 * its way may have gone unnoticed. Where that matters, the origin and all others get
	 * some time to say that it is older.
	 * @param originKnown whether that time can begin
	 */
	boolean isSurelyYounger(long id, long ageNanos, long unnoticedNanos, boolean originKnown) {
		long now = this.uptime.getAsLong();
		long pause = Math.min(unnoticedNanos, KEPT);
		// Where members disagree somebody did pause, and this node may have as well
		int pauses = (this.borderline.getOrDefault(id, 0L) == NEVER) ? 3 : 1;
		if (ageNanos + pauses * pause <= now) {
			return true;
		}
		if (originKnown && this.borderline.size() < MOST) {
			this.borderline.putIfAbsent(id, now + pause / 2);
		}
		return now >= this.borderline.getOrDefault(id, NEVER);
	}

	/** Remembers that one is no news. */
	void know(Publication publication) {
		this.known.put(publication.id(),
				new Known(publication.series(), publication.number(), this.uptime.getAsLong() + 2 * KEPT));
		expire();
	}

	/** Where there are too many, a late one is lost, and none is heard twice. */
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

	/** Whether there is nothing left to expire. */
	boolean isEmpty() {
		return this.known.isEmpty();
	}

	private record Known(long series, long number, long until) {
	}

}
