package io.membership;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.OptionalInt;

import org.jspecify.annotations.Nullable;

/**
 * An immutable byte sequence in a member's metadata (payload). It represents MessagePack
 * binary values, strings that are not valid UTF-8, and MessagePack extension values
 * without a Java equivalent, such as a Tarantool {@code datetime}. Thread-safe.
 */
public final class Binary {

	/** Marks plain binary data. Valid extension types range from -128 to 127. */
	private static final int NO_EXTENSION = Integer.MIN_VALUE;

	private final byte[] bytes;

	private final int extensionType;

	private Binary(byte[] bytes, int extensionType) {
		this.bytes = bytes;
		this.extensionType = extensionType;
	}

	/**
	 * Creates a plain binary value.
	 * @param bytes the content, which is copied
	 * @return the value
	 */
	public static Binary of(byte[] bytes) {
		return new Binary(bytes.clone(), NO_EXTENSION);
	}

	/**
	 * Creates a MessagePack extension value. A node uses this form for extension values
	 * that it receives from other members. A node cannot put an extension value into its
	 * own payload, because not every member could decode the value.
	 * @param type the extension type
	 * @param bytes the content, which is copied
	 * @return the value
	 */
	public static Binary ofExtension(byte type, byte[] bytes) {
		return new Binary(bytes.clone(), type);
	}

	/**
	 * Returns the MessagePack extension type of this value.
	 * @return the type, from −128 to 127, or empty for plain binary data
	 */
	public OptionalInt extensionType() {
		return (this.extensionType != NO_EXTENSION) ? OptionalInt.of(this.extensionType) : OptionalInt.empty();
	}

	/**
	 * Returns a copy of the content.
	 * @return a new array
	 */
	public byte[] toByteArray() {
		return this.bytes.clone();
	}

	/**
	 * Returns the length of the content.
	 * @return the number of bytes
	 */
	public int length() {
		return this.bytes.length;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof Binary binary && this.extensionType == binary.extensionType
				&& Arrays.equals(this.bytes, binary.bytes);
	}

	@Override
	public int hashCode() {
		return Arrays.hashCode(this.bytes);
	}

	/**
	 * Returns the content as a hexadecimal string.
	 * @return two lowercase digits per byte
	 */
	@Override
	public String toString() {
		return HexFormat.of().formatHex(this.bytes);
	}

}
