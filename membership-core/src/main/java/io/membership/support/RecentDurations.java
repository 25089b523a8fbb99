package io.membership.support;

import java.time.Duration;
import java.util.Arrays;

/**
 * Stores the last eight samples of a duration. Missing samples count as zero. Not
 * thread-safe.
 */
public final class RecentDurations {

	private static final int SAMPLES = 8;

	private final long[] nanos = new long[SAMPLES];

	private int next;

	public void add(Duration sample) {
		this.nanos[this.next] = sample.toNanos();
		this.next = (this.next + 1) % SAMPLES;
	}

	public Duration longest() {
		return ranked(1);
	}

	public Duration secondLongest() {
		return ranked(2);
	}

	private Duration ranked(int rank) {
		long[] sorted = this.nanos.clone();
		Arrays.sort(sorted);
		return Duration.ofNanos(sorted[SAMPLES - rank]);
	}

}
