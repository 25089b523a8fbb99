package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * Since when members are dead, non-decryptable or left. Only {@link MemberTable} begins
 * and ends this.
 * <p>
 * Whoever was gone already when this node first heard of it counts for a shorter time.
 * Otherwise each newcomer would remember it anew for the full time and tell the next, and
 * in a mesh where somebody joins every day nobody would ever be forgotten.
 */
final class Gone {

	/** What a member counts for that was never seen otherwise. */
	private static final int HEARSAY_SHARE = 8;

	private static final int MOST_ABSENCES = 32;

	/** In the order in which they were last heard of, as are the others. */
	private final Map<MemberUri, Long> seen = new LinkedHashMap<>();

	private final Map<MemberUri, Long> hearsay = new LinkedHashMap<>();

	/** Who is gone for longer than is noted. */
	private final Set<MemberUri> prolonged = new HashSet<>(0);

	/** Of those who came last. */
	private final Map<MemberUri, Absence> absences = new LinkedHashMap<>(0);

	/**
	 * Notes that a member is gone, or that there is news of it and it still is.
	 * @param wasKnown whether it was a member before
	 */
	void begin(MemberUri uri, boolean wasKnown, long nowNanos) {
		boolean isHearsay = this.hearsay.containsKey(uri) || !wasKnown;
		end(uri);
		(isHearsay ? this.hearsay : this.seen).put(uri, nowNanos);
	}

	void end(MemberUri uri) {
		this.seen.remove(uri);
		this.hearsay.remove(uri);
		this.prolonged.remove(uri);
	}

	/**
	 * Notes that a member lives.
	 * @param wasKnown whether it was a member before
	 */
	void lives(MemberUri uri, boolean wasKnown, long nowNanos) {
		Absence absence = wasKnown ? absence(uri, nowNanos) : new Absence(Long.MAX_VALUE, nowNanos);
		if (absence != null) {
			end(uri);
			this.absences.remove(uri);
			this.absences.put(uri, absence);
			if (this.absences.size() > MOST_ABSENCES) {
				this.absences.remove(this.absences.keySet().iterator().next());
			}
		}
	}

	/** Returns when a member was gone or unknown, {@code null} if many came since. */
	@Nullable Absence lastAbsence(MemberUri uri, long nowNanos) {
		Absence lasting = absence(uri, nowNanos);
		return (lasting != null) ? lasting : this.absences.get(uri);
	}

	private @Nullable Absence absence(MemberUri uri, long nowNanos) {
		Long since = since(uri);
		return (since != null) ? new Absence(this.prolonged.contains(uri) ? Long.MAX_VALUE : nowNanos - since, nowNanos)
				: null;
	}

	/** Notes that a member, gone or not, gave a sign of life. */
	void heardFrom(MemberUri uri, long nowNanos) {
		if (this.seen.containsKey(uri) || this.hearsay.containsKey(uri)) {
			begin(uri, true, nowNanos);
			this.prolonged.add(uri);
		}
	}

	/** Returns since when a member is gone, {@code null} if it is not. */
	@Nullable Long since(MemberUri uri) {
		Long seenGone = this.seen.get(uri);
		return (seenGone != null) ? seenGone : this.hearsay.get(uri);
	}

	/** Returns who is gone since some time, or a later one. */
	Stream<MemberUri> since(long nanos) {
		return Stream.of(this.seen, this.hearsay)
			.flatMap((all) -> all.entrySet().stream())
			.filter((entry) -> entry.getValue() - nanos >= 0)
			.map(Map.Entry::getKey);
	}

	/** Returns who is gone for so long. */
	List<MemberUri> over(long nowNanos, Duration time) {
		List<MemberUri> over = new ArrayList<>();
		addOver(this.seen, nowNanos, time.toNanos(), over);
		addOver(this.hearsay, nowNanos, time.toNanos() / HEARSAY_SHARE, over);
		return over;
	}

	/**
	 * Returns who is gone for the longest time, first of those that were never seen
	 * otherwise.
	 * @param condition who counts
	 */
	@Nullable MemberUri longest(Predicate<MemberUri> condition) {
		return Stream.concat(this.hearsay.keySet().stream(), this.seen.keySet().stream())
			.filter(condition)
			.findFirst()
			.orElse(null);
	}

	private static void addOver(Map<MemberUri, Long> oldestFirst, long nowNanos, long nanos, List<MemberUri> over) {
		for (Map.Entry<MemberUri, Long> entry : oldestFirst.entrySet()) {
			if (nowNanos - entry.getValue() < nanos) {
				return;
			}
			over.add(entry.getKey());
		}
	}

	int size() {
		return this.seen.size() + this.hearsay.size();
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
