package io.membership.wire;

import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * Holds a value in its MessagePack encoding, so that the value can be echoed or forwarded
 * byte for byte.
 * <p>
 * This class has two uses. It holds values that no Java type represents exactly, such as
 * a string that is not UTF-8. It also holds values that were encoded in advance.
 */
final class RawMessagePackValue {

	private final byte[] encoded;

	RawMessagePackValue(byte[] encoded) {
		this.encoded = encoded;
	}

	void writeTo(MessagePackOutput out) {
		out.encoded(this.encoded);
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof RawMessagePackValue raw && Arrays.equals(this.encoded, raw.encoded);
	}

	@Override
	public int hashCode() {
		return Arrays.hashCode(this.encoded);
	}

}
