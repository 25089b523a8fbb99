package io.membership.wire;

import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * A value that stays encoded as MessagePack, so that it is echoed or forwarded byte for
 * byte. Used for values that no Java type represents exactly, such as a string that is
 * not UTF-8, and for values that were encoded in advance.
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
		return other instanceof RawMessagePackValue verbatim && Arrays.equals(this.encoded, verbatim.encoded);
	}

	@Override
	public int hashCode() {
		return Arrays.hashCode(this.encoded);
	}

}
