package io.membership.net;

import java.util.concurrent.TimeUnit;

/**
 * Counts similar log lines in a fixed time window, so that the caller can limit them.
 * Without a limit, a DNS outage would log one warning per member.
 */
final class LogRateLimiter {

	static final int MAX_LINES = 10;

	private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

	private int count;

	private long windowStartNanos;

	LogRateLimiter(long nowNanos) {
		this.windowStartNanos = nowNanos;
	}

	/** Counts a line and returns its position in the current window, starting at 1. */
	synchronized int countLine(long nowNanos) {
		if (nowNanos - this.windowStartNanos >= WINDOW_NANOS) {
			this.windowStartNanos = nowNanos;
			this.count = 0;
		}
		return ++this.count;
	}

}
