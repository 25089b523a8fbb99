package io.membership.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigInteger;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.membership.MemberUri;
import io.membership.packet.Hash64;
import org.jspecify.annotations.Nullable;

/**
 * Reads MessagePack primitives from a byte array. It reads in place and allocates only
 * the objects that it returns, so that untrusted input cannot cause large allocations.
 * Each read method throws {@link MessagePackException} if the input is truncated or has
 * another type. Input that {@link MessagePackValidator} has validated is never truncated.
 */
final class MessagePackInput {

	private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

	private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

	private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

	private static final int FIX_COUNT_MASK = 0x0f;

	private static final int FIX_LENGTH_MASK = 0x1f;

	private final byte[] encoded;

	private int position;

	MessagePackInput(byte[] encoded) {
		this.encoded = encoded;
	}

	/** Returns the format of the next value, without consuming it. */
	MessageFormat nextFormat() {
		return MessageFormat.of(nextByte());
	}

	private byte nextByte() {
		if (this.position >= this.encoded.length) {
			throw truncated();
		}
		return this.encoded[this.position];
	}

	/** Returns the type of the next value, without consuming it. */
	ValueType nextType() {
		return nextFormat().type();
	}

	/** Returns the number of bytes consumed so far. */
	int position() {
		return this.position;
	}

	/** Moves back to the start of an earlier value. */
	void rewind(int position) {
		this.position = position;
	}

	/** Returns a copy of the bytes consumed since a position. */
	byte[] bytesSince(int position) {
		return Arrays.copyOfRange(this.encoded, position, this.position);
	}

	/** Returns the byte at an absolute position. */
	byte byteAt(int position) {
		return this.encoded[position];
	}

	void skip() {
		skip(1);
	}

	/**
	 * Skips the next value if it is a one-byte empty array, and returns whether it did.
	 */
	boolean skipIfEmptyArray() {
		boolean isEmpty = nextByte() == MessageFormat.FIXARRAY.code();
		this.position += isEmpty ? 1 : 0;
		return isEmpty;
	}

	/** Skips a number of values. A negative number skips nothing. */
	void skip(int values) {
		long remaining = skipShortScalars(values);
		while (remaining > 0) {
			remaining = skipShortScalars(remaining - 1 + skipToElements());
		}
	}

	/**
	 * Skips values as long as they are a fixint, a fixstr or nil. Most values in a packet
	 * have one of these formats, whose first byte gives their length.
	 * @param values the maximum number of values to skip
	 * @return how many of these values remain
	 */
	long skipShortScalars(long values) {
		byte[] bytes = this.encoded;
		int next = this.position;
		long remaining = values;
		while (remaining > 0 && next < bytes.length) {
			byte first = bytes[next];
			if (first >= MessagePackOutput.MIN_FIXINT || first == MessageFormat.NIL.code()) {
				next++;
			}
			else if (MessageFormat.of(first) == MessageFormat.FIXSTR) {
				next += 1 + (first & FIX_LENGTH_MASK);
			}
			else {
				break;
			}
			remaining--;
		}
		consume(next - this.position);
		return remaining;
	}

	/** Skips the next value if it is nil, and returns whether it did. */
	boolean skipIfNil() {
		boolean isNil = nextByte() == MessageFormat.NIL.code();
		this.position += isNil ? 1 : 0;
		return isNil;
	}

	boolean nextIsArray() {
		return nextType() == ValueType.ARRAY;
	}

	/**
	 * Skips a scalar value, or the header of an array or a map.
	 * @return the number of values that the header announces, or 0 for a scalar
	 */
	private long skipToElements() {
		long elements = 0;
		switch (nextType()) {
			case ARRAY -> elements = arrayHeader();
			case MAP -> elements = 2L * mapHeader();
			case STRING, BINARY -> consume(stringHeader());
			case EXTENSION -> {
				int length = extensionLength();
				consume(1);
				consume(length);
			}
			case FLOAT -> consume((nextFormat() == MessageFormat.FLOAT32) ? 1 + Float.BYTES : 1 + Double.BYTES);
			case INTEGER -> integerBits();
			case NIL, BOOLEAN -> consume(1);
		}
		return elements;
	}

	/** Returns whether the next value is an integer that takes a single byte. */
	boolean nextIsFixInt() {
		return nextByte() >= MessagePackOutput.MIN_FIXINT;
	}

	/** Reads an integer for which {@link #nextIsFixInt} has returned {@code true}. */
	int fixInt() {
		return int8();
	}

	boolean bool() {
		return switch (readFormat()) {
			case TRUE -> true;
			case FALSE -> false;
			default -> throw unexpected();
		};
	}

	/**
	 * Reads an integer as a {@link Long}, or as a {@link BigInteger} if it does not fit.
	 */
	Number integer() {
		boolean unsigned = nextFormat() == MessageFormat.UINT64;
		long bits = integerBits();
		return (unsigned && bits < 0) ? new BigInteger(Long.toUnsignedString(bits)) : (Number) bits;
	}

	/** Reads an integer as the nearest {@code double}. */
	double integerAsDouble() {
		boolean unsigned = nextFormat() == MessageFormat.UINT64;
		long bits = integerBits();
		// A uint64 above Long.MAX_VALUE appears negative. Halve the value so that it
		// becomes positive, convert it to a double, and multiply the result by two.
		// Halving drops the lowest bit, which can affect rounding. That bit is therefore
		// ORed into the halved value.
		return (unsigned && bits < 0) ? ((bits >>> 1) | (bits & 1)) * 2.0 : bits;
	}

	/** Reads an integer. A value above {@link Long#MAX_VALUE} becomes negative. */
	long integerBits() {
		MessageFormat format = readFormat();
		byte first = this.encoded[this.position - 1];
		return switch (format) {
			case POSFIXINT, NEGFIXINT, INT8 -> (format == MessageFormat.INT8) ? int8() : first;
			case UINT8 -> Byte.toUnsignedInt(int8());
			case INT16 -> int16();
			case UINT16 -> Short.toUnsignedInt(int16());
			case INT32 -> int32();
			case UINT32 -> Integer.toUnsignedLong(int32());
			case INT64, UINT64 -> int64();
			default -> throw unexpected();
		};
	}

	float float32() {
		return switch (readFormat()) {
			case FLOAT32 -> Float.intBitsToFloat(int32());
			default -> throw unexpected();
		};
	}

	/** Reads a 32-bit or 64-bit float. */
	double float64() {
		return switch (readFormat()) {
			case FLOAT32 -> Float.intBitsToFloat(int32());
			case FLOAT64 -> Double.longBitsToDouble(int64());
			default -> throw unexpected();
		};
	}

	int arrayHeader() {
		if (nextFormat() == MessageFormat.FIXARRAY) {
			return int8() & FIX_COUNT_MASK;
		}
		return switch (readFormat()) {
			case ARRAY16 -> Short.toUnsignedInt(int16());
			case ARRAY32 -> readSize32();
			default -> throw unexpected();
		};
	}

	int mapHeader() {
		return switch (readFormat()) {
			case FIXMAP -> this.encoded[this.position - 1] & FIX_COUNT_MASK;
			case MAP16 -> Short.toUnsignedInt(int16());
			case MAP32 -> readSize32();
			default -> throw unexpected();
		};
	}

	/** Returns whether the next value is a str or a bin. */
	boolean nextIsString() {
		return nextType() == ValueType.STRING || nextType() == ValueType.BINARY;
	}

	/** Reads the header of a str or a bin, and returns its length in bytes. */
	int stringHeader() {
		if (nextFormat() == MessageFormat.FIXSTR) {
			return int8() & FIX_LENGTH_MASK;
		}
		return switch (readFormat()) {
			case STR8, BIN8 -> Byte.toUnsignedInt(int8());
			case STR16, BIN16 -> Short.toUnsignedInt(int16());
			case STR32, BIN32 -> readSize32();
			default -> throw unexpected();
		};
	}

	/** Reads the bytes of a str or a bin. */
	byte[] string() {
		int start = consume(stringHeader());
		return bytesSince(start);
	}

	/**
	 * Reads a MessagePack string (str) or byte array (bin) as text, because Tarantool's
	 * Lua code does not distinguish them. Malformed UTF-8 becomes replacement characters,
	 * so use the result only to compare it with known values.
	 * @return the text, or {@code null} if the value has another type, in which case it
	 * is skipped
	 */
	@Nullable String text() {
		if (nextIsString()) {
			int start = consume(stringHeader());
			return text(start);
		}
		skip();
		return null;
	}

	/** Decodes the bytes consumed since a position as UTF-8. */
	String text(int start) {
		return new String(this.encoded, start, this.position - start, StandardCharsets.UTF_8);
	}

	/**
	 * Parses the bytes consumed since a position as a URI. Returns {@code null} if they
	 * are invalid.
	 */
	@Nullable MemberUri uri(int start) {
		return MemberUri.tryParse(this.encoded, start, this.position);
	}

	/** Returns a hash of the bytes consumed since a position, which reads 8 at a time. */
	long hashSince(int start) {
		long hash = 0;
		int lastBlock = this.position - Long.BYTES;
		if (lastBlock < start) {
			for (int next = start; next < this.position; next++) {
				hash = (hash << Byte.SIZE) + this.encoded[next];
			}
			return Hash64.mix(hash);
		}
		hash = Hash64.mix((long) LONG.get(this.encoded, start));
		for (int next = start + Long.BYTES; next < lastBlock; next += Long.BYTES) {
			hash = Hash64.fold(hash, (long) LONG.get(this.encoded, next));
		}
		// The last block may overlap the one before it
		return Hash64.fold(hash, (long) LONG.get(this.encoded, lastBlock));
	}

	/** Returns whether the bytes consumed since a position equal a URI. */
	boolean matchesSince(int start, MemberUri uri) {
		return uri.isWritten(this.encoded, start, this.position);
	}

	ExtensionHeader extensionHeader() {
		int length = extensionLength();
		return new ExtensionHeader(int8(), length);
	}

	private int extensionLength() {
		return switch (readFormat()) {
			case FIXEXT1 -> 1;
			case FIXEXT2 -> 2;
			case FIXEXT4 -> 4;
			case FIXEXT8 -> 8;
			case FIXEXT16 -> 16;
			case EXT8 -> Byte.toUnsignedInt(int8());
			case EXT16 -> Short.toUnsignedInt(int16());
			case EXT32 -> readSize32();
			default -> throw unexpected();
		};
	}

	/**
	 * Consumes a number of bytes.
	 * @return the position of the first byte
	 */
	int consume(int length) {
		require(length);
		int start = this.position;
		this.position += length;
		return start;
	}

	private MessageFormat readFormat() {
		MessageFormat format = nextFormat();
		this.position++;
		return format;
	}

	private byte int8() {
		return this.encoded[consume(1)];
	}

	private short int16() {
		return (short) SHORT.get(this.encoded, consume(Short.BYTES));
	}

	private int int32() {
		return (int) INT.get(this.encoded, consume(Integer.BYTES));
	}

	private long int64() {
		return (long) LONG.get(this.encoded, consume(Long.BYTES));
	}

	private int readSize32() {
		int size = int32();
		if (size < 0) {
			throw truncated();
		}
		return size;
	}

	private void require(int length) {
		if (length > this.encoded.length - this.position) {
			throw truncated();
		}
	}

	private static MessagePackException unexpected() {
		return new MessagePackException("Cannot decode the MessagePack data, because a value has an unexpected type");
	}

	private static MessagePackException truncated() {
		return new MessagePackException("The MessagePack data ends in the middle of a value");
	}

	/** The header of an extension value, whose body has {@code length} bytes. */
	record ExtensionHeader(byte type, int length) {
	}

}
