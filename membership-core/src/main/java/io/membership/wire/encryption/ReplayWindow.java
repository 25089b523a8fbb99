package io.membership.wire.encryption;

import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * A sliding anti-replay window over the sequence numbers of one sender (RFC 4303 §3.4.3).
 * A bitmap tracks recent numbers, and all older numbers count as received.
 * <p>
 * After this node restarts, its windows are empty. An empty window would accept packets
 * that an attacker recorded earlier. To detect such packets, this node sends a challenge
 * to the sender. A challenge is a PING. The window stores the sequence number of the
 * sender's response. Any packet with a higher number must have been sent after the
 * challenge.
 */
public final class ReplayWindow {

	/**
	 * How far a packet's sequence number may lag behind the highest number received. The
	 * window must be large, because a sender uses one counter for all recipients. In a
	 * large, busy cluster, that counter advances by a few thousand per second. Even a
	 * slightly delayed packet can therefore lag by hundreds.
	 */
	static final int SIZE = 1024;

	private final long[] received = new long[SIZE / Long.SIZE];

	private long highestSequence = -1;

	/** The most recently accepted sequence number. */
	private long lastAccepted;

	private @Nullable ChallengeResponse response;

	/**
	 * The response to the previous challenge, kept to check delayed packets. A response
	 * proves that a packet is recent only if the packet has the same or a higher sequence
	 * number. For example, the last two responses have the numbers 100 and 200, and
	 * packet 150 arrives late. Only response 100 proves that packet 150 is recent.
	 */
	private @Nullable ChallengeResponse previousResponse;

	/**
	 * Returns whether a sequence number has not been received and is not older than the
	 * window.
	 */
	boolean isNew(long sequence) {
		if (sequence > this.highestSequence) {
			return true;
		}
		return this.highestSequence - sequence < SIZE && (this.received[word(sequence)] & bit(sequence)) == 0;
	}

	/** Marks a {@linkplain #isNew new} sequence number as received. */
	void accept(long sequence) {
		if (sequence - this.highestSequence >= SIZE) {
			Arrays.fill(this.received, 0);
			this.highestSequence = sequence;
		}
		while (this.highestSequence < sequence) {
			this.highestSequence++;
			this.received[word(this.highestSequence)] &= ~bit(this.highestSequence);
		}
		this.received[word(sequence)] |= bit(sequence);
		this.lastAccepted = sequence;
	}

	/**
	 * Records that the last accepted packet answers a challenge that was sent at the
	 * given time.
	 */
	public void onChallengeResponse(long challengedNanos) {
		this.previousResponse = this.response;
		this.response = new ChallengeResponse(this.lastAccepted, challengedNanos);
	}

	/**
	 * Returns whether the last accepted packet is proven to have been sent at or after
	 * the given time.
	 */
	public boolean wasSentSince(long nanos) {
		return provesSentSince(this.response, nanos) || provesSentSince(this.previousResponse, nanos);
	}

	private boolean provesSentSince(@Nullable ChallengeResponse response, long nanos) {
		return response != null && this.lastAccepted >= response.sequence && response.challengedNanos - nanos >= 0;
	}

	private static int word(long sequence) {
		return (int) (sequence / Long.SIZE % (SIZE / Long.SIZE));
	}

	private static long bit(long sequence) {
		return 1L << (sequence % Long.SIZE);
	}

	/**
	 * The sequence number of a challenge response, and the time at which the challenge
	 * was sent.
	 */
	private record ChallengeResponse(long sequence, long challengedNanos) {

	}

}
