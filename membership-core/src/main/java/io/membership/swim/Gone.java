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
 * Tracks departed members (dead, non-decryptable or left) and the time of their
 * departure. After a member is reaped, this class keeps its tombstone.
 * <p>
 * A member that had already departed when this node learned of it is reaped sooner.
 * Otherwise each new node would keep the member for the full time and pass it on to the
 * next new node. A cluster with daily joins would then never reap any member.
 * <p>
 * A tombstone rejects rumors that are not newer than the tombstone, so that outdated
 * gossip cannot revive the member. Each rejected rumor renews the tombstone, because
 * nodes without the forgetting extension gossip about departed members indefinitely.
 */
final class Gone {

	static final int MOST_TOMBSTONES = 10_000;

	/**
	 * Divides the retention time of a member that had already departed when this node
	 * learned of it.
	 */
	private static final int HEARSAY_SHARE = 8;

	private static final int MOST_ABSENCES = 32;

	private final LongSupplier nanoTime;

	/**
	 * The members that departed while this node knew them. All maps are ordered oldest
	 * first.
	 */
	private final Map<MemberUri, Trace> seen = new LinkedHashMap<>();

	/** The members that had already departed when this node learned of them. */
	private final Map<MemberUri, Trace> hearsay = new LinkedHashMap<>();

	private final Map<MemberUri, Trace> tombstones = new Latest<>(MOST_TOMBSTONES);

	/** The last absence of each of the members that joined or returned most recently. */
	private final Map<MemberUri, Absence> absences = new Latest<>(MOST_ABSENCES);

	Gone(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/**
	 * Records a member's new state, whether or not the member has departed.
	 * @param wasKnown whether the member was already in the member list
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

	/** Restarts the retention time of a departed member. */
	void prolong(MemberUri uri) {
		Map<MemberUri, Trace> traces = tracesWith(uri);
		Trace before = traces.remove(uri);
		if (before != null) {
			traces.put(uri, trace(before.last(), true));
		}
	}

	/** Removes a member's departure record and tombstone. */
	void forget(MemberUri uri) {
		tracesWith(uri).remove(uri);
		this.tombstones.remove(uri);
	}

	/**
	 * Returns the time at which a member departed, or {@code null} if it has not
	 * departed.
	 */
	@Nullable Long since(MemberUri uri) {
		Trace trace = tracesWith(uri).get(uri);
		return (trace != null) ? trace.nanos() : null;
	}

	/**
	 * Returns whether a member may have departed at least the given time ago. This is
	 * always true of a member that had already departed when this node learned of it.
	 */
	boolean mayBeGoneFor(MemberUri uri, Duration time) {
		Absence absence = absence(uri);
		return absence != null && (this.hearsay.containsKey(uri) || absence.nanos() >= time.toNanos());
	}

	/**
	 * Returns the latest period in which a member was departed or unknown, or {@code
	 * null} if that record has been evicted.
	 */
	@Nullable Absence lastAbsence(MemberUri uri) {
		Absence lasting = absence(uri);
		return (lasting != null) ? lasting : this.absences.get(uri);
	}

	private @Nullable Absence absence(MemberUri uri) {
		Trace trace = tracesWith(uri).get(uri);
		long now = this.nanoTime.getAsLong();
		return (trace != null) ? new Absence(trace.prolonged() ? Long.MAX_VALUE : now - trace.nanos(), now) : null;
	}

	/**
	 * Returns the departed members in eviction order. Members that this node has only
	 * ever known as departed come first, and each group is ordered oldest first.
	 */
	Stream<Trace> members() {
		return Stream.concat(this.hearsay.values().stream(), this.seen.values().stream());
	}

	/** Returns the departed members whose retention time has expired. */
	List<Rumor> over(Duration time) {
		return Stream.concat(over(this.seen, time), over(this.hearsay, time.dividedBy(HEARSAY_SHARE))).toList();
	}

	int size() {
		return this.seen.size() + this.hearsay.size();
	}

	// Tombstones

	/** Creates a tombstone for a member that is not in the member list. */
	void bury(Rumor last) {
		bury(last, false);
	}

	/** Creates a tombstone that records whether the member had extensions. */
	void bury(Rumor last, boolean hadExtensions) {
		this.tombstones.put(last.uri(),
				new Trace(last.as(last.status()), this.nanoTime.getAsLong(), false, hadExtensions));
	}

	/** Returns whether a tombstone belongs to a Java member with extensions. */
	boolean hadExtensions(MemberUri uri) {
		Trace tombstone = this.tombstones.get(uri);
		return tombstone != null && tombstone.hadExtensions();
	}

	/**
	 * Returns the last known state of a removed member, or {@code null} if it has no
	 * tombstone.
	 */
	@Nullable Rumor tombstoneOf(MemberUri uri) {
		Trace tombstone = this.tombstones.get(uri);
		return (tombstone != null) ? tombstone.last() : null;
	}

	/**
	 * Returns whether a tombstone rejects a rumor as outdated, and if so renews the
	 * tombstone.
	 */
	boolean refuses(Rumor rumor) {
		Rumor last = tombstoneOf(rumor.uri());
		if (last == null || rumor.isNewsTo(last)) {
			return false;
		}
		bury(last, hadExtensions(last.uri()));
		return true;
	}

	/** Removes the tombstones that have not rejected a rumor within the given time. */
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
	 * The record of a departed member.
	 *
	 * @param last the last status and incarnation, without the payload, which would
	 * escape the table's memory limit
	 * @param nanos the time from which the retention counts
	 * @param prolonged whether the retention was restarted, so that the actual departure
	 * was earlier
	 * @param hadExtensions whether this is the tombstone of a Java member with extensions
	 */
	record Trace(Rumor last, long nanos, boolean prolonged, boolean hadExtensions) {
	}

	/**
	 * A period in which a member was departed or unknown.
	 *
	 * @param nanos the length of the period, or {@link Long#MAX_VALUE} if unknown
	 * @param untilNanos the end of the period, or the current time if it has not ended
	 */
	record Absence(long nanos, long untilNanos) {

	}

}
