package io.membership.wire;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;

import io.membership.packet.Hash64;
import io.membership.packet.Payload;

/**
 * Hashes a MessagePack value so that all encodings of the value have the same hash. This
 * is needed because Tarantool re-encodes the payloads that it forwards. The hash ignores
 * these differences:
 * <ul>
 * <li>the number of bytes of an integer or a float</li>
 * <li>the order of map entries, and entries that a duplicate key overwrites</li>
 * <li>a whole float versus the same integer, such as 2.0 and 2</li>
 * <li>the str type versus the bin type</li>
 * <li>an empty array versus an empty map, which are the same in Lua</li>
 * </ul>
 */
final class CanonicalMessagePackHash {

	private static final long NIL = 1;

	private static final long BOOLEAN = 2;

	private static final long INTEGER = 3;

	private static final long LARGE_INTEGER = 4;

	private static final long FLOAT = 5;

	private static final long STRING = 6;

	private static final long EXTENSION = 7;

	private static final long ARRAY = 8;

	private static final double UINT64_LIMIT = 0x1p64;

	private final MessagePackInput in;

	private CanonicalMessagePackHash(MessagePackInput in) {
		this.in = in;
	}

	/** Returns the hash of a {@linkplain MessagePackValidator well-formed} value. */
	static long of(byte[] encoded) {
		return new CanonicalMessagePackHash(new MessagePackInput(encoded)).value();
	}

	private long value() {
		ValueType type = this.in.nextType();
		return switch (type) {
			case NIL -> {
				this.in.skip();
				yield Hash64.fold(NIL, 0);
			}
			case BOOLEAN -> Hash64.fold(BOOLEAN, this.in.bool() ? 1 : 0);
			case INTEGER -> integer(this.in.integer());
			case FLOAT -> number(this.in.float64());
			case STRING, BINARY -> Hash64.fold(STRING, Hash64.of(this.in.string()));
			case ARRAY -> array();
			case MAP -> map();
			case EXTENSION -> extension();
		};
	}

	private static long integer(Number value) {
		return Hash64.fold((value instanceof BigInteger) ? LARGE_INTEGER : INTEGER, value.longValue());
	}

	/** Hashes a whole float as an integer, which is how Tarantool re-encodes it. */
	private static long number(double value) {
		if (LuaNumbers.isLong(value)) {
			return integer((long) value);
		}
		if (value == Math.rint(value) && value > 0 && value < UINT64_LIMIT) {
			return integer(new BigDecimal(value).toBigInteger());
		}
		return Hash64.fold(FLOAT, Double.doubleToLongBits(value));
	}

	private long array() {
		int elements = this.in.arrayHeader();
		if (elements == 0) {
			return Payload.EMPTY_HASH;
		}
		long hash = Hash64.fold(ARRAY, elements);
		for (int i = 0; i < elements; i++) {
			hash = Hash64.fold(hash, value());
		}
		return hash;
	}

	/**
	 * Sums the hashes of the entries, so that their order is irrelevant. For duplicate
	 * keys, the last value wins.
	 */
	private long map() {
		int entries = this.in.mapHeader();
		Map<Long, Long> values = new HashMap<>();
		for (int i = 0; i < entries; i++) {
			values.put(value(), value());
		}
		long sum = 0;
		for (Map.Entry<Long, Long> entry : values.entrySet()) {
			sum += Hash64.fold(entry.getKey(), entry.getValue());
		}
		return Hash64.fold(Payload.MAP_TAG, sum);
	}

	private long extension() {
		MessagePackInput.ExtensionHeader header = this.in.extensionHeader();
		int content = this.in.consume(header.length());
		byte[] body = this.in.bytesSince(content);
		BigDecimal decimal = (header.type() == MessagePackExtensionTypes.DECIMAL) ? TarantoolDecimalCodec.decode(body)
				: null;
		if (decimal != null) {
			body = TarantoolDecimalCodec.encode(decimal);
		}
		return Hash64.fold(Hash64.fold(EXTENSION, header.type()), Hash64.of(body));
	}

}
