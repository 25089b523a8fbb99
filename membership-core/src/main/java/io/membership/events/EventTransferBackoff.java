package io.membership.events;

import java.time.Duration;

/**
 * Counts the attempts to transfer one published event between two members, and computes
 * the delay between attempts. The first attempts follow each other quickly, which
 * overcomes random packet loss. If they all fail, the event is probably too large for the
 * network and will never arrive, so the delay then doubles with each attempt.
 */
final class EventTransferBackoff {

	/** The number of attempts before the backoff begins. */
	static final int QUICK_ATTEMPTS = 12;

	static final Duration MAX_DELAY = Duration.ofSeconds(3);

	private int count;

	private long delayNanos;

	private long lastAttemptNanos;

	int count() {
		return this.count;
	}

	boolean isBackingOff() {
		return this.count >= QUICK_ATTEMPTS;
	}

	/** Records an attempt and computes the delay before the next attempt. */
	void recordAttempt(long nowNanos, Duration minDelay) {
		this.count++;
		this.lastAttemptNanos = nowNanos;
		long doubled = Math.min(2 * this.delayNanos, MAX_DELAY.toNanos());
		this.delayNanos = Math.max(isBackingOff() ? doubled : 0, minDelay.toNanos());
	}

	/**
	 * Returns whether the event may be requested again. The result is always {@code true}
	 * for the first {@link #QUICK_ATTEMPTS} attempts. Only the caller's retry timer
	 * limits the rate of those attempts. Each later attempt must wait for the backoff
	 * delay.
	 */
	boolean isRequestDue(long nowNanos) {
		return !isBackingOff() || nowNanos - this.lastAttemptNanos >= this.delayNanos;
	}

	/**
	 * Returns whether this node may respond to another request for the event. The
	 * requester and the responder use the same backoff. If the responder waited for the
	 * full delay, it would ignore a request that arrives slightly early. The responder
	 * therefore waits only three quarters of the delay.
	 */
	boolean isResponseDue(long nowNanos) {
		return isRequestDue(nowNanos + this.delayNanos / 4);
	}

	/** Returns whether the other member appears to have stopped retrying. */
	boolean isAbandoned(long nowNanos) {
		return nowNanos - this.lastAttemptNanos > 3 * MAX_DELAY.toNanos();
	}

}
