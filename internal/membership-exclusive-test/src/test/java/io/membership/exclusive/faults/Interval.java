package io.membership.exclusive.faults;

/**
 * A span of time in epoch milliseconds. All processes share the clock of one machine.
 *
 * @param began the first moment
 * @param ended the last moment
 */
record Interval(long began, long ended) {

	boolean overlaps(Interval other) {
		return this.began < other.ended && other.began < this.ended;
	}

	Interval span(Interval other) {
		return new Interval(Math.min(this.began, other.began), Math.max(this.ended, other.ended));
	}

}
