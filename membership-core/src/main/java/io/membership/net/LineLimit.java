package io.membership.net;

import java.util.concurrent.TimeUnit;

/**
 * Counts similar log lines in a fixed time window, so that the caller can limit them.
 * Without a limit, a DNS outage would log one warning per member.
 */
final class LineLimit {

	static final int MOST = 10;

	private static final long WINDOW = TimeUnit.SECONDS.toNanos(10);

	private int count;

	private long begunNanos;

	LineLimit(long nowNanos) {
		this.begunNanos = nowNanos;
	}

	/** Counts a line and returns its position in the current window, starting at 1. */
	synchronized int next(long nowNanos) {
		if (nowNanos - this.begunNanos >= WINDOW) {
			this.begunNanos = nowNanos;
			this.count = 0;
		}
		return ++this.count;
	}

}
