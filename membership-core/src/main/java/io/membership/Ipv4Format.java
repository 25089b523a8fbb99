package io.membership;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Parses and formats IPv4 addresses in dotted-decimal notation without leading zeros. An
 * address is represented as an {@code int} to save memory.
 */
final class Ipv4Format {

	/** The result of parsing text that is not an IPv4 address. */
	static final long NONE = -1;

	/**
	 * The number of bytes after an address that {@link #write} may overwrite. It writes
	 * three digits for every octet, because a loop over the actual digits is slower.
	 */
	static final int PADDING = 2;

	private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);

	private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

	private static final int OCTETS = 4;

	private static final int MAX_OCTET = 255;

	/**
	 * The position of the digit count in an entry of {@link #OCTET_DIGITS}. The low three
	 * bytes of an entry hold the digits, and the high byte holds their count.
	 */
	private static final int DIGIT_COUNT_SHIFT = 3 * Byte.SIZE;

	private static final int[] OCTET_DIGITS = buildOctetDigits();

	private Ipv4Format() {
	}

	/**
	 * Parses an address.
	 * @return the address in the low 32 bits, or {@link #NONE}
	 */
	static long parse(byte[] ascii, int begin, int end) {
		long address = 0;
		int position = begin;
		for (int octet = 0; octet < OCTETS; octet++) {
			int octetBegin = position;
			int value = 0;
			while (position < end && isDigit(ascii[position]) && value <= MAX_OCTET) {
				value = 10 * value + ascii[position] - '0';
				position++;
			}
			boolean leadingZero = position > octetBegin + 1 && ascii[octetBegin] == '0';
			if (position == octetBegin || leadingZero || value > MAX_OCTET) {
				return NONE;
			}
			address = (address << Byte.SIZE) | value;
			if (octet < OCTETS - 1 && (position == end || ascii[position++] != '.')) {
				return NONE;
			}
		}
		return (position == end) ? address : NONE;
	}

	private static boolean isDigit(byte ascii) {
		return ascii >= '0' && ascii <= '9';
	}

	/** Returns the length of the formatted address. */
	static int length(int address) {
		int length = OCTETS - 1;
		for (int octet = 0; octet < OCTETS; octet++) {
			length += OCTET_DIGITS[octet(address, octet)] >>> DIGIT_COUNT_SHIFT;
		}
		return length;
	}

	/**
	 * Writes the formatted address. The array must have room for {@link #PADDING} more
	 * bytes after the address, which this method may overwrite.
	 * @return the index after the last character
	 */
	static int write(int address, byte[] target, int begin) {
		int position = begin;
		for (int octet = 0; octet < OCTETS - 1; octet++) {
			int text = OCTET_DIGITS[octet(address, octet)];
			INT.set(target, position, text);
			position += text >>> DIGIT_COUNT_SHIFT;
			target[position++] = '.';
		}
		int text = OCTET_DIGITS[octet(address, OCTETS - 1)];
		SHORT.set(target, position, (short) text);
		target[position + 2] = (byte) (text >>> Short.SIZE);
		return position + (text >>> DIGIT_COUNT_SHIFT);
	}

	/**
	 * Returns whether an array contains the formatted address at an index. The array must
	 * have {@link #PADDING} more bytes after the address.
	 */
	static boolean isWritten(int address, byte[] ascii, int begin) {
		int position = begin;
		int mismatch = 0;
		for (int octet = 0; octet < OCTETS - 1; octet++) {
			int text = OCTET_DIGITS[octet(address, octet)];
			mismatch |= differingBits(text, (int) INT.get(ascii, position));
			position += text >>> DIGIT_COUNT_SHIFT;
			mismatch |= ascii[position++] ^ '.';
		}
		// Read from the preceding dot, so that the four bytes end within the padding
		int lastDigits = (int) INT.get(ascii, position - 1) >>> Byte.SIZE;
		return (mismatch | differingBits(OCTET_DIGITS[octet(address, OCTETS - 1)], lastDigits)) == 0;
	}

	/**
	 * Compares the digits of an entry of {@link #OCTET_DIGITS} with the low bytes of a
	 * number.
	 */
	private static int differingBits(int text, int bytes) {
		return (text ^ bytes) << (Integer.SIZE - Byte.SIZE * (text >>> DIGIT_COUNT_SHIFT));
	}

	/** Returns one octet of an address, where index 0 is the most significant octet. */
	static int octet(int address, int octet) {
		return (address >>> ((OCTETS - 1 - octet) * Byte.SIZE)) & MAX_OCTET;
	}

	/**
	 * Builds a lookup table with the text of each number from 0 to 255. The low three
	 * bytes of an entry hold the ASCII digits, with the first digit in the lowest byte.
	 * The high byte holds the number of digits.
	 */
	private static int[] buildOctetDigits() {
		int[] table = new int[MAX_OCTET + 1];
		byte[] digits = new byte[DecimalDigitWriter.count(MAX_OCTET)];
		for (int octet = 0; octet <= MAX_OCTET; octet++) {
			int length = DecimalDigitWriter.write(octet, digits, 0);
			table[octet] = length << DIGIT_COUNT_SHIFT;
			for (int i = 0; i < length; i++) {
				table[octet] |= digits[i] << (i * Byte.SIZE);
			}
		}
		return table;
	}

}
