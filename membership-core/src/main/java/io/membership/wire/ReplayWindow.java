package io.membership.wire;

import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * A sliding anti-replay window over the sequence numbers of one sender (RFC 4303 §3.4.3).
 * A bitmap tracks recent numbers, and all older numbers count as received.
 * <p>
 * A new window cannot recognize packets that were recorded before it existed. It
 * therefore also tracks which packets answered a challenge from this process: a packet
 * with a higher sequence number was sent after that challenge.
 */
final class ReplayWindow {

	/**
	 * How far a packet may lag behind the newest packet. A sender uses one sequence for
	 * all recipients, which advances by a few thousand per second in a large, busy
	 * cluster.
	 */
	static final int SIZE = 1024;

	private final long[] received = new long[SIZE / Long.SIZE];

	private long newest = -1;

	/** The most recently accepted sequence number. */
	private long last;

	private @Nullable Answer answer;

	/** The previous response, for packets that the latest response overtook. */
	private @Nullable Answer answerBefore;

	/**
	 * Returns whether a sequence number has not been received and is not older than the
	 * window.
	 */
	boolean isNew(long number) {
		if (number > this.newest) {
			return true;
		}
		return this.newest - number < SIZE && (this.received[word(number)] & bit(number)) == 0;
	}

	/** Marks a {@linkplain #isNew new} sequence number as received. */
	void accept(long number) {
		if (number - this.newest >= SIZE) {
			Arrays.fill(this.received, 0);
			this.newest = number;
		}
		while (this.newest < number) {
			this.newest++;
			this.received[word(this.newest)] &= ~bit(this.newest);
		}
		this.received[word(number)] |= bit(number);
		this.last = number;
	}

	/**
	 * Records that the last accepted packet answers a challenge that was sent at the
	 * given time.
	 */
	void answers(long askedNanos) {
		this.answerBefore = this.answer;
		this.answer = new Answer(this.last, askedNanos);
	}

	/**
	 * Returns whether the last accepted packet is proven to have been sent at or after
	 * the given time.
	 */
	boolean isSaidSince(long nanos) {
		return follows(this.answer, nanos) || follows(this.answerBefore, nanos);
	}

	private boolean follows(@Nullable Answer answer, long nanos) {
		return answer != null && this.last >= answer.number && answer.askedNanos - nanos >= 0;
	}

	private static int word(long number) {
		return (int) (number / Long.SIZE % (SIZE / Long.SIZE));
	}

	private static long bit(long number) {
		return 1L << (number % Long.SIZE);
	}

	/**
	 * The sequence number of a challenge response, and the time at which the challenge
	 * was sent.
	 */
	private record Answer(long number, long askedNanos) {

	}

}
