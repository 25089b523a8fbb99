package io.membership.wire;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes Tarantool's decimal type: the scale as a MessagePack integer, then
 * the digits in packed BCD, with the sign in the last nibble (Tarantool manual,
 * "MessagePack extensions", "The DECIMAL type").
 * <p>
 * The encoder accepts only values that every Tarantool version supports, because older
 * versions drop or misread other values. The decoder accepts the wider range of the
 * newest Tarantool version. It rejects anything larger, because arithmetic on a {@code
 * BigDecimal} with a huge scale can stall the application.
 */
final class TarantoolDecimalCodec {

	static final int MAX_DIGITS = 38;

	static final int MIN_SCALE = -37;

	static final int MAX_SCALE = 38;

	/**
	 * The number of bits that the largest number with {@link #MAX_DIGITS} digits needs.
	 * The bit length of a value is checked first, because counting its decimal digits is
	 * more expensive.
	 */
	private static final int MAX_BITS = 127;

	/** The limit on the number of digits and on the absolute scale when decoding. */
	private static final int MAX_DECODED_DIGITS = 76;

	/** The smallest integer that MessagePack encodes in one byte. */
	private static final int MIN_FIXINT = -32;

	/** A nibble with this value or higher is a sign, not a digit. */
	private static final int FIRST_SIGN_NIBBLE = 10;

	private static final String MINUS_NIBBLES = "bd";

	private static final int NIBBLE_BITS = Byte.SIZE / 2;

	private TarantoolDecimalCodec() {
	}

	static boolean isEncodable(BigDecimal value) {
		return value.scale() >= MIN_SCALE && value.scale() <= MAX_SCALE && value.unscaledValue().bitLength() <= MAX_BITS
				&& value.precision() <= MAX_DIGITS;
	}

	static byte[] encode(BigDecimal value) {
		String digits = value.unscaledValue().abs().toString() + ((value.signum() < 0) ? 'd' : 'c');
		byte[] packed = HexFormat.of().parseHex((digits.length() % 2 == 0) ? digits : '0' + digits);
		boolean fixed = value.scale() >= MIN_FIXINT;
		ByteBuffer body = ByteBuffer.allocate((fixed ? 1 : 2) + packed.length);
		if (!fixed) {
			body.put(MessageFormat.INT8.code());
		}
		return body.put((byte) value.scale()).put(packed).array();
	}

	/**
	 * Decodes a decimal.
	 * @param body the body of the extension value, which may be malformed
	 * @return the decimal, or {@code null} if it is malformed or out of range
	 */
	static @Nullable BigDecimal decode(byte[] body) {
		// Pad the input, so that reading a truncated scale does not throw
		MessagePackInput in = new MessagePackInput(Arrays.copyOf(body, body.length + Long.BYTES));
		if (in.nextFormat() == MessageFormat.NEVER_USED || in.nextType() != ValueType.INTEGER) {
			return null;
		}
		double scale = in.integerAsDouble();
		int start = in.position();
		if (Math.abs(scale) > MAX_DECODED_DIGITS || start >= body.length || !isValidBcd(body, start)) {
			return null;
		}
		String packed = HexFormat.of().formatHex(body, start, body.length);
		BigInteger digits = new BigInteger('0' + packed.substring(0, packed.length() - 1));
		boolean negative = MINUS_NIBBLES.indexOf(packed.charAt(packed.length() - 1)) >= 0;
		return new BigDecimal(negative ? digits.negate() : digits, (int) scale);
	}

	/**
	 * Returns whether the remaining bytes are an allowed number of BCD digits followed by
	 * a sign.
	 */
	private static boolean isValidBcd(byte[] body, int start) {
		int digits = 0;
		int last = 2 * body.length - 1;
		for (int nibble = 2 * start; nibble < last; nibble++) {
			int digit = nibble(body, nibble);
			if (digit >= FIRST_SIGN_NIBBLE) {
				return false;
			}
			digits += (digits > 0 || digit > 0) ? 1 : 0;
		}
		return digits <= MAX_DECODED_DIGITS && nibble(body, last) >= FIRST_SIGN_NIBBLE;
	}

	private static int nibble(byte[] body, int index) {
		int both = body[index / 2];
		return ((index % 2 == 0) ? both >> NIBBLE_BITS : both) & 0xf;
	}

}
