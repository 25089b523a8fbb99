package io.membership.delivery;

/**
 * The number with which an ordered event is gossiped. It also says how long before the
 * event its predecessor was published, from which a receiver knows whether to wait for
 * that one. Both are in one number, which members forward unchanged. See "Order of
 * events" in docs/maintainers/wire-protocol.md.
 *
 * @param sequence the position in the series, from 1
 * @param intervalMillis the time since the previous event, which the encoding rounds up
 */
record EventNumber(long sequence, long intervalMillis) {

	private static final long ORDERED = 1L << 62;

	private static final int INTERVAL_BITS = 20;

	/** The interval is a {@code float} without its sign and its lowest bits. */
	private static final int OMITTED_BITS = Float.SIZE - 1 - INTERVAL_BITS;

	/** About 35 years, which keeps the nanoseconds of an interval within a long. */
	static final long MAX_MILLIS = 1L << 40;

	static boolean isOrdered(long number) {
		return number >= ORDERED + (1 << INTERVAL_BITS);
	}

	static EventNumber decode(long number) {
		float interval = Float.intBitsToFloat((int) (number & ((1 << INTERVAL_BITS) - 1)) << OMITTED_BITS);
		return new EventNumber((number - ORDERED) >>> INTERVAL_BITS, Math.min((long) interval, MAX_MILLIS));
	}

	long encode() {
		int interval = Math.ceilDiv(Float.floatToIntBits((float) this.intervalMillis), 1 << OMITTED_BITS);
		return ORDERED | (this.sequence << INTERVAL_BITS) | interval;
	}

}
