package io.membership.support;

import java.time.Duration;

/** The longest of the last eight durations. Not thread-safe. */
public final class RecentMaximum {

	private static final int SAMPLES = 8;

	private final long[] nanos = new long[SAMPLES];

	private int next;

	public void add(Duration sample) {
		this.nanos[this.next] = sample.toNanos();
		this.next = (this.next + 1) % SAMPLES;
	}

	/** Returns the maximum, or zero if there is no sample yet. */
	public Duration get() {
		long max = 0;
		for (long sample : this.nanos) {
			max = Math.max(max, sample);
		}
		return Duration.ofNanos(max);
	}

}
