package io.membership.publication;

import java.time.Duration;

/**
 * Tracks the attempts to transfer one event between two members, and computes their
 * backoff. The first attempts follow each other quickly, which overcomes random packet
 * loss. After that the delay doubles, because an event that exceeds the path MTU never
 * arrives.
 */
final class EventTransferBackoff {

	/** The number of attempts before the backoff begins. */
	static final int QUICK_ATTEMPTS = 12;

	static final Duration MAX_DELAY = Duration.ofSeconds(3);

	private int count;

	private long delayNanos;

	private long lastNanos;

	int count() {
		return this.count;
	}

	boolean isBackingOff() {
		return this.count >= QUICK_ATTEMPTS;
	}

	/** Records an attempt and computes the delay before the next attempt. */
	void recordAttempt(long nowNanos, Duration minDelay) {
		this.count++;
		this.lastNanos = nowNanos;
		long doubled = Math.min(2 * this.delayNanos, MAX_DELAY.toNanos());
		this.delayNanos = Math.max(isBackingOff() ? doubled : 0, minDelay.toNanos());
	}

	/**
	 * Returns whether the next request may be sent. During the quick attempts, the
	 * caller's timer sets the pace.
	 */
	boolean isRequestDue(long nowNanos) {
		return !isBackingOff() || nowNanos - this.lastNanos >= this.delayNanos;
	}

	/**
	 * Returns whether a request may be answered. The delay is a quarter shorter than for
	 * requests, so that jitter does not discard requests from a member that applies the
	 * same backoff.
	 */
	boolean isAnswerDue(long nowNanos) {
		return isRequestDue(nowNanos + this.delayNanos / 4);
	}

	/** Returns whether the other member appears to have stopped retrying. */
	boolean isAbandoned(long nowNanos) {
		return nowNanos - this.lastNanos > 3 * MAX_DELAY.toNanos();
	}

}
