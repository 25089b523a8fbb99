package io.membership.spring.boot.autoconfigure.exclusive.internal.lease;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.SessionEndReason;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when this process could not renew its session. The cause may have kept other
 * processes from renewing too, so that time does not count toward their leases. Times are
 * on the monotonic clock. Thread-safe.
 */
final class DatabaseOutageLog {

	/** How long an outage is assumed to have lasted if it began before this process. */
	private static final long UNOBSERVED_MILLIS = Duration.ofMinutes(10).toMillis();

	private final long leaseMillis;

	private final Deque<Outage> outages = new ArrayDeque<>();

	private @Nullable Outage beforeStart;

	private long renewedAt;

	DatabaseOutageLog(Duration lease) {
		this.leaseMillis = lease.toMillis();
	}

	/**
	 * Records a successful renewal.
	 * @param periodMillis the time between heartbeats, which a slow database lengthens
	 * @param hadFailed whether an attempt has failed since the previous one
	 */
	synchronized void onRenewal(long now, long periodMillis, boolean hadFailed) {
		if (this.beforeStart == null) {
			this.beforeStart = new Outage(now - UNOBSERVED_MILLIS, now);
			if (hadFailed) {
				this.outages.add(new Outage(Long.MIN_VALUE, now));
			}
		}
		else if (now - this.renewedAt > Math.max(SessionEndReason.STALE_MILLIS, periodMillis)) {
			// One period counts, so that leases also expire while every heartbeat is slow
			this.outages.add(new Outage(this.renewedAt + periodMillis, now));
		}
		this.renewedAt = now;
		while (!this.outages.isEmpty()
				&& reachableMillis(this.outages.getFirst().end(), now, false) > this.leaseMillis) {
			this.outages.removeFirst();
		}
	}

	/**
	 * Returns how much of an interval lies outside the outages. The result is exact up to
	 * one lease.
	 * @param distrustsStart whether to assume an outage that ended when this process
	 * started
	 */
	synchronized long reachableMillis(long from, long now, boolean distrustsStart) {
		long observed = now - from - this.outages.stream().mapToLong((outage) -> outage.millisAfter(from)).sum();
		Outage assumed = this.beforeStart;
		return (distrustsStart && assumed != null && from > assumed.begin())
				? Math.min(observed, reachableMillis(assumed.end(), now, false)) : observed;
	}

	private record Outage(long begin, long end) {

		long millisAfter(long time) {
			return Math.max(0, this.end - Math.max(this.begin, time));
		}

	}

}
