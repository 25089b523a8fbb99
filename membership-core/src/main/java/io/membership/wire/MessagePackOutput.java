package io.membership.wire;

import io.membership.MemberUri;

/**
 * A sink for MessagePack primitives. The same writer code can encode a value with
 * {@link ByteArrayMessagePackOutput}, or only measure it with {@link SizeCountingOutput}.
 */
interface MessagePackOutput {

	/** The maximum size of an array or map with a one-byte header. */
	int MAX_FIX_CONTAINER_SIZE = 15;

	/** The maximum length in bytes of a string with a one-byte header. */
	int MAX_FIXSTR_BYTES = 31;

	/** Each signed byte from this value on is a fixint, which encodes itself. */
	int MIN_FIXINT = -32;

	void nil();

	void bool(boolean value);

	/** Writes an integer in its shortest form. */
	void integer(long value);

	/**
	 * Writes an integer in the uint64 format, regardless of its value.
	 * @param bits the unsigned value; values above {@link Long#MAX_VALUE} are negative
	 */
	void uint64(long bits);

	void float32(float value);

	void float64(double value);

	void text(String value);

	/** Writes a URI as a string. */
	void uri(MemberUri value);

	/**
	 * Starts an array with a URI and a fixint. Each member state starts this way, and one
	 * call is faster than three.
	 * @param elements the length of the array, at most {@link #MAX_FIX_CONTAINER_SIZE}
	 */
	void startMemberState(int elements, MemberUri uri, byte status);

	void binary(byte[] value);

	void extension(byte type, byte[] body);

	void arrayHeader(int elements);

	void mapHeader(int entries);

	/** Writes bytes that are already encoded as MessagePack. */
	void encoded(byte[] value);

}
