package io.membership.wire;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Defines the MessagePack extension types that map to Java types, and encodes and decodes
 * UUIDs. Every Tarantool version can read these types (Tarantool manual, "MessagePack
 * extensions"). A node forwards values of other extension types, but never creates such
 * values.
 */
final class MessagePackExtensionTypes {

	static final byte DECIMAL = 1;

	static final byte UUID = 2;

	static final int UUID_LENGTH = 16;

	/** The reserved UUID variant: the three highest bits of the low half are set. */
	private static final long RESERVED_VARIANT = 0b111;

	private static final int VARIANT_BITS = 3;

	private MessagePackExtensionTypes() {
	}

	/**
	 * Returns whether Tarantool accepts a UUID. Tarantool drops a packet that holds a
	 * UUID of the reserved variant (RFC 4122 §4.1.1).
	 */
	static boolean isEncodable(UUID value) {
		return (value.getLeastSignificantBits() >>> (Long.SIZE - VARIANT_BITS)) != RESERVED_VARIANT;
	}

	static byte[] encode(UUID value) {
		return ByteBuffer.allocate(UUID_LENGTH)
			.putLong(value.getMostSignificantBits())
			.putLong(value.getLeastSignificantBits())
			.array();
	}

	/** Decodes a UUID from {@value #UUID_LENGTH} bytes. */
	static UUID decodeUuid(byte[] body) {
		ByteBuffer bits = ByteBuffer.wrap(body);
		return new UUID(bits.getLong(), bits.getLong());
	}

}
