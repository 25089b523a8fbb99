package io.membership.wire;

import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * The formats of the MessagePack specification, in the order of their first bytes. A
 * format covers all first bytes up to that of the next format.
 */
enum MessageFormat {

	POSFIXINT(0x00, ValueType.INTEGER), FIXMAP(0x80, ValueType.MAP), FIXARRAY(0x90, ValueType.ARRAY),
	FIXSTR(0xa0, ValueType.STRING), NIL(0xc0, ValueType.NIL), NEVER_USED(0xc1, null), FALSE(0xc2, ValueType.BOOLEAN),
	TRUE(0xc3, ValueType.BOOLEAN), BIN8(0xc4, ValueType.BINARY), BIN16(0xc5, ValueType.BINARY),
	BIN32(0xc6, ValueType.BINARY), EXT8(0xc7, ValueType.EXTENSION), EXT16(0xc8, ValueType.EXTENSION),
	EXT32(0xc9, ValueType.EXTENSION), FLOAT32(0xca, ValueType.FLOAT), FLOAT64(0xcb, ValueType.FLOAT),
	UINT8(0xcc, ValueType.INTEGER), UINT16(0xcd, ValueType.INTEGER), UINT32(0xce, ValueType.INTEGER),
	UINT64(0xcf, ValueType.INTEGER), INT8(0xd0, ValueType.INTEGER), INT16(0xd1, ValueType.INTEGER),
	INT32(0xd2, ValueType.INTEGER), INT64(0xd3, ValueType.INTEGER), FIXEXT1(0xd4, ValueType.EXTENSION),
	FIXEXT2(0xd5, ValueType.EXTENSION), FIXEXT4(0xd6, ValueType.EXTENSION), FIXEXT8(0xd7, ValueType.EXTENSION),
	FIXEXT16(0xd8, ValueType.EXTENSION), STR8(0xd9, ValueType.STRING), STR16(0xda, ValueType.STRING),
	STR32(0xdb, ValueType.STRING), ARRAY16(0xdc, ValueType.ARRAY), ARRAY32(0xdd, ValueType.ARRAY),
	MAP16(0xde, ValueType.MAP), MAP32(0xdf, ValueType.MAP), NEGFIXINT(0xe0, ValueType.INTEGER);

	private static final MessageFormat[] BY_FIRST_BYTE = new MessageFormat[256];

	static {
		for (MessageFormat format : values()) {
			Arrays.fill(BY_FIRST_BYTE, Byte.toUnsignedInt(format.code), BY_FIRST_BYTE.length, format);
		}
	}

	private final byte code;

	private final @Nullable ValueType type;

	MessageFormat(int code, @Nullable ValueType type) {
		this.code = (byte) code;
		this.type = type;
	}

	static MessageFormat of(byte first) {
		return BY_FIRST_BYTE[Byte.toUnsignedInt(first)];
	}

	/** Returns the lowest first byte of this format. */
	byte code() {
		return this.code;
	}

	ValueType type() {
		if (this.type == null) {
			throw new MessagePackException("The byte 0xc1 is not a valid MessagePack format");
		}
		return this.type;
	}

}
