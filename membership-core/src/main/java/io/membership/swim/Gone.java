package io.membership.swim;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.message.Rumor;
import io.membership.support.Latest;

/**
 * Those who are dead, non-decryptable or left, and since when: first as members, then as
 * tombstones.
 * <p>
 * Whoever was gone already when this node first heard of it counts for a shorter time.
 * Otherwise each newcomer would remember it anew for the full time and tell the next, and
 * in a mesh where somebody joins every day nobody would ever be forgotten.
 * <p>
 * A tombstone refuses rumors that are not newer than it, so that nobody comes back who is
 * gone. It lasts as long as there are such rumors: members without this extension never
 * forget, and never cease to tell.
 */
final class Gone {

	static final int MOST_TOMBSTONES = 10_000;

	/** What a member counts for that was never seen otherwise. */
	private static final int HEARSAY_SHARE = 8;

	private static final int MOST_ABSENCES = 32;

	private final LongSupplier nanoTime;

	/** The oldest first, as in the other maps. */
	private final Map<MemberUri, Trace> seen = new LinkedHashMap<>();

	private final Map<MemberUri, Trace> hearsay = new LinkedHashMap<>();

	private final Map<MemberUri, Trace> tombstones = new Latest<>(MOST_TOMBSTONES);

	/** Of those who came last. */
	private final Map<MemberUri, Absence> absences = new Latest<>(MOST_ABSENCES);

	Gone(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/**
	 * Takes in news of a member, gone or not.
	 * @param wasKnown whether it was a member before
	 */
	void believed(Rumor known, boolean wasKnown) {
		MemberUri uri = known.uri();
		Map<MemberUri, Trace> traces = wasKnown ? tracesWith(uri) : this.hearsay;
		Absence absence = wasKnown ? absence(uri) : new Absence(Long.MAX_VALUE, this.nanoTime.getAsLong());
		forget(uri);
		if (known.isGone()) {
			traces.put(uri, trace(known, false));
		}
		else if (absence != null) {
			this.absences.put(uri, absence);
		}
	}

	/** Begins the time of a member anew, if it is gone. */
	void prolong(MemberUri uri) {
		Map<MemberUri, Trace> traces = tracesWith(uri);
		Trace before = traces.remove(uri);
		if (before != null) {
			traces.put(uri, trace(before.last(), true));
		}
	}

	/** Leaves no trace of somebody. */
	void forget(MemberUri uri) {
		tracesWith(uri).remove(uri);
		this.tombstones.remove(uri);
	}

	/** Returns since when a member is gone, {@code null} if it is not. */
	@Nullable Long since(MemberUri uri) {
		Trace trace = tracesWith(uri).get(uri);
		return (trace != null) ? trace.nanos() : null;
	}

	/**
	 * Returns whether a member has been gone for at least the given time, or may have
	 * been, because it was already gone when this node learned of it.
	 */
	boolean mayBeGoneFor(MemberUri uri, Duration time) {
		Absence absence = absence(uri);
		return absence != null && (this.hearsay.containsKey(uri) || absence.nanos() >= time.toNanos());
	}

	/** Returns when a member was gone or unknown, {@code null} if many came since. */
	@Nullable Absence lastAbsence(MemberUri uri) {
		Absence lasting = absence(uri);
		return (lasting != null) ? lasting : this.absences.get(uri);
	}

	private @Nullable Absence absence(MemberUri uri) {
		Trace trace = tracesWith(uri).get(uri);
		long now = this.nanoTime.getAsLong();
		return (trace != null) ? new Absence(trace.prolonged() ? Long.MAX_VALUE : now - trace.nanos(), now) : null;
	}

	/** Returns the members: first those never seen otherwise, and the oldest first. */
	Stream<Trace> members() {
		return Stream.concat(this.hearsay.values().stream(), this.seen.values().stream());
	}

	/** Returns the members that are gone for so long. */
	List<Rumor> over(Duration time) {
		return Stream.concat(over(this.seen, time), over(this.hearsay, time.dividedBy(HEARSAY_SHARE))).toList();
	}

	int size() {
		return this.seen.size() + this.hearsay.size();
	}

	// Tombstones

	/** Leaves a tombstone of somebody who is no member. */
	void bury(Rumor last) {
		bury(last, false);
	}

	/** Leaves a tombstone that records whether the member had extensions. */
	void bury(Rumor last, boolean hadExtensions) {
		this.tombstones.put(last.uri(),
				new Trace(last.as(last.status()), this.nanoTime.getAsLong(), false, hadExtensions));
	}

	/** Whether a tombstone belongs to a Java member with extensions. */
	boolean hadExtensions(MemberUri uri) {
		Trace tombstone = this.tombstones.get(uri);
		return tombstone != null && tombstone.hadExtensions();
	}

	/** Returns what was last known of somebody who is no member any more. */
	@Nullable Rumor tombstoneOf(MemberUri uri) {
		Trace tombstone = this.tombstones.get(uri);
		return (tombstone != null) ? tombstone.last() : null;
	}

	/** Refuses a rumor that is not newer; the tombstone lasts the longer for it. */
	boolean refuses(Rumor rumor) {
		Rumor last = tombstoneOf(rumor.uri());
		if (last == null || rumor.isNewsTo(last)) {
			return false;
		}
		bury(last, hadExtensions(last.uri()));
		return true;
	}

	/** Removes the tombstones that were of no use for a time. */
	void expire(Duration lifetime) {
		over(this.tombstones, lifetime).toList().forEach((last) -> forget(last.uri()));
	}

	int tombstones() {
		return this.tombstones.size();
	}

	private Map<MemberUri, Trace> tracesWith(MemberUri member) {
		return this.hearsay.containsKey(member) ? this.hearsay : this.seen;
	}

	private Trace trace(Rumor last, boolean prolonged) {
		return new Trace(last.withoutPayload(), this.nanoTime.getAsLong(), prolonged, false);
	}

	private Stream<Rumor> over(Map<MemberUri, Trace> traces, Duration time) {
		long latest = this.nanoTime.getAsLong() - time.toNanos();
		return traces.values().stream().takeWhile((trace) -> trace.nanos() - latest <= 0).map(Trace::last);
	}

	/**
	 * Somebody who is gone.
	 *
	 * @param last its status and incarnation, and no payload that the table does not
	 * count
	 * @param nanos since when
	 * @param prolonged whether it is gone for longer than that
	 * @param hadExtensions whether this is the tombstone of a Java member with extensions
	 */
	record Trace(Rumor last, long nanos, boolean prolonged, boolean hadExtensions) {
	}

	/**
	 * A time without a member.
	 *
	 * @param nanos how long it was, {@link Long#MAX_VALUE} if that is not known
	 * @param untilNanos when it ended; now if it has not
	 */
	record Absence(long nanos, long untilNanos) {

	}

}
