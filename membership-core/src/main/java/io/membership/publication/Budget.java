package io.membership.publication;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.membership.MemberUri;
import io.membership.message.Hash64;
import io.membership.support.RateLimit;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the cluster-wide rate limit for published events, which exists because every
 * member receives every event. Each node counts both the events that it publishes and the
 * events that it receives.
 * <p>
 * A receiver drops events from any origin that exceeds the whole limit by itself. While
 * the cluster as a whole exceeds the limit, a node rejects its own events once it has
 * used its fair share.
 */
final class Budget {

	static final int PER_SECOND = 50;

	/** The maximum number of events in a burst. */
	static final int AT_ONCE = 100;

	/**
	 * The additional burst that receivers allow, because network jitter can compress the
	 * intervals between events.
	 */
	private static final int JITTER = 10;

	/**
	 * Members that publish simultaneously can exceed the limit before they receive each
	 * other's events. They must then wait longer, up to this maximum.
	 */
	private static final long LONGEST_DEBT = Archive.KEPT.toNanos();

	private static final long PAUSE = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

	private static final long BURST = AT_ONCE * PAUSE;

	private static final RateLimit ALL = new RateLimit(PAUSE, BURST);

	private static final RateLimit HALF = new RateLimit(PAUSE, BURST / 2);

	private static final int MOST_ACCOUNTS = 256;

	private final LongSupplier uptime;

	private long usedByAll;

	private long usedByMe;

	/** The rate limit state of the most recently active origins. */
	private final Map<Long, Long> usedByOrigin = new LinkedHashMap<>(0, 0.75f, true);

	Budget(LongSupplier uptime) {
		this.uptime = uptime;
	}

	/**
	 * Acquires a permit to publish a local event, and returns whether it succeeded. Half
	 * of the rate is reserved in equal shares for the members, and no member can use
	 * another member's share.
	 * @param canWait whether the caller retries after a rejection. Such low-priority
	 * events may use only half of the burst, and do not get this node's reserved share.
	 */
	boolean admitsOwn(int members, boolean canWait) {
		long now = this.uptime.getAsLong();
		long pause = 2 * PAUSE * Math.max(1, members);
		RateLimit part = new RateLimit(pause, Math.max(BURST, pause));
		if (canWait ? HALF.isUsedUp(this.usedByAll, now)
				: (ALL.isUsedUp(this.usedByAll, now) && part.isUsedUp(this.usedByMe, now))) {
			return false;
		}
		this.usedByAll = ALL.use(this.usedByAll, now, 1, LONGEST_DEBT);
		this.usedByMe = part.use(this.usedByMe, now, 1, part.burstNanos());
		return true;
	}

	/**
	 * Acquires a permit for a received event, and returns whether its origin is within
	 * the limit. Delayed events, such as retransmissions, are counted separately, because
	 * they used the rate at the time of their publication.
	 * @param origin the publishing member, or {@code null} for a non-member. All
	 * non-members share one limit.
	 */
	boolean admits(@Nullable MemberUri origin, long ageNanos) {
		long now = this.uptime.getAsLong();
		boolean late = ageNanos > BURST;
		long account = Hash64.fold((origin != null) ? Hash64.of(origin.toString()) : 0, late ? 1 : 0);
		long used = this.usedByOrigin.getOrDefault(account, now);
		RateLimit limit = new RateLimit(PAUSE, BURST + (late ? LONGEST_DEBT : ageNanos + JITTER * PAUSE));
		if (limit.isUsedUp(used, now)) {
			return false;
		}
		this.usedByOrigin.put(account, limit.use(used, now));
		if (this.usedByOrigin.size() > MOST_ACCOUNTS) {
			this.usedByOrigin.remove(this.usedByOrigin.keySet().iterator().next());
		}
		if (!late) {
			this.usedByAll = ALL.use(this.usedByAll, now, 1, LONGEST_DEBT);
		}
		return true;
	}

}
