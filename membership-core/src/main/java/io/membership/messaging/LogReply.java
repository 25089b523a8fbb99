package io.membership.messaging;

import java.nio.ByteBuffer;

import org.jspecify.annotations.Nullable;

/**
 * What a receiver answers to each request of a {@link LogSender}. Internal API.
 *
 * @param position the sequence up to which it needs nothing more
 * @param memberMillis for how long it has been a member
 */
public record LogReply(long position, long memberMillis) {

	private static final long MAX_VALUE = 1L << 53;

	/**
	 * The position comes first, so that the lowest of several replies has the lowest one.
	 */
	public byte[] encode() {
		return ByteBuffer.allocate(16).putLong(this.position).putLong(this.memberMillis).array();
	}

	/** Returns {@code null} if the bytes are no reply. */
	public static @Nullable LogReply decode(byte[] reply) {
		if (reply.length < 16) {
			return null;
		}
		ByteBuffer in = ByteBuffer.wrap(reply);
		LogReply decoded = new LogReply(in.getLong(), in.getLong());
		return (isInRange(decoded.position) && isInRange(decoded.memberMillis)) ? decoded : null;
	}

	private static boolean isInRange(long value) {
		return value >= 0 && value < MAX_VALUE;
	}

}
