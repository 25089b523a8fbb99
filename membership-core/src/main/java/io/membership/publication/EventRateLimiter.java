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
final class EventRateLimiter {

	static final int PER_SECOND = 50;

	/** The maximum number of events in a burst. */
	static final int MAX_BURST = 100;

	/**
	 * The additional burst that receivers allow, because network jitter can compress the
	 * intervals between events.
	 */
	private static final int JITTER_ALLOWANCE = 10;

	/**
	 * Members that publish simultaneously can exceed the limit before they receive each
	 * other's events. They must then wait longer, up to this maximum.
	 */
	private static final long MAX_DEBT_NANOS = EventRetransmissionBuffer.MAX_AGE.toNanos();

	private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

	private static final long BURST_NANOS = MAX_BURST * INTERVAL_NANOS;

	private static final RateLimit CLUSTER_LIMIT = new RateLimit(INTERVAL_NANOS, BURST_NANOS);

	private static final RateLimit LOW_PRIORITY_LIMIT = new RateLimit(INTERVAL_NANOS, BURST_NANOS / 2);

	private static final int MAX_ORIGINS = 256;

	private final LongSupplier uptime;

	private long clusterState;

	private long localState;

	/** The rate limit state of the most recently active origins. */
	private final Map<Long, Long> stateByOrigin = new LinkedHashMap<>(0, 0.75f, true);

	EventRateLimiter(LongSupplier uptime) {
		this.uptime = uptime;
	}

	/**
	 * Acquires a permit to publish a local event, and returns whether it succeeded. Half
	 * of the rate is reserved in equal shares for the members, and no member can use
	 * another member's share.
	 * @param lowPriority whether the caller retries after a rejection. Such low-priority
	 * events may use only half of the burst, and do not get this node's reserved share.
	 */
	boolean tryAcquireLocal(int members, boolean lowPriority) {
		long now = this.uptime.getAsLong();
		long interval = 2 * INTERVAL_NANOS * Math.max(1, members);
		RateLimit fairShare = new RateLimit(interval, Math.max(BURST_NANOS, interval));
		if (lowPriority ? LOW_PRIORITY_LIMIT.isExhausted(this.clusterState, now)
				: (CLUSTER_LIMIT.isExhausted(this.clusterState, now) && fairShare.isExhausted(this.localState, now))) {
			return false;
		}
		this.clusterState = CLUSTER_LIMIT.consume(this.clusterState, now, 1, MAX_DEBT_NANOS);
		this.localState = fairShare.consume(this.localState, now, 1, fairShare.burstNanos());
		return true;
	}

	/**
	 * Acquires a permit for a received event, and returns whether its origin is within
	 * the limit. Delayed events, such as retransmissions, are counted separately, because
	 * they used the rate at the time of their publication.
	 * @param origin the publishing member, or {@code null} for a non-member. All
	 * non-members share one limit.
	 */
	boolean tryAcquireRemote(@Nullable MemberUri origin, long ageNanos) {
		long now = this.uptime.getAsLong();
		boolean late = ageNanos > BURST_NANOS;
		long key = Hash64.fold((origin != null) ? Hash64.of(origin.toString()) : 0, late ? 1 : 0);
		long state = this.stateByOrigin.getOrDefault(key, now);
		RateLimit limit = new RateLimit(INTERVAL_NANOS,
				BURST_NANOS + (late ? MAX_DEBT_NANOS : ageNanos + JITTER_ALLOWANCE * INTERVAL_NANOS));
		if (limit.isExhausted(state, now)) {
			return false;
		}
		this.stateByOrigin.put(key, limit.consume(state, now));
		if (this.stateByOrigin.size() > MAX_ORIGINS) {
			this.stateByOrigin.remove(this.stateByOrigin.keySet().iterator().next());
		}
		if (!late) {
			this.clusterState = CLUSTER_LIMIT.consume(this.clusterState, now, 1, MAX_DEBT_NANOS);
		}
		return true;
	}

}
