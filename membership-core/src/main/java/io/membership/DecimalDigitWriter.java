package io.membership;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Writes small numbers as ASCII decimal digits directly into a byte array. Every gossiped
 * member state contains an address and a port, so encoding them must not allocate
 * strings.
 */
final class DecimalDigitWriter {

	private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

	/** The two digits of each number from 00 to 99, with the first in the high byte. */
	private static final char[] DIGIT_PAIRS = buildDigitPairs();

	private DecimalDigitWriter() {
	}

	/**
	 * Returns the number of decimal digits of a number from 0 to 65535.
	 */
	static int count(int number) {
		if (number < 100) {
			return (number < 10) ? 1 : 2;
		}
		if (number < 10_000) {
			return (number < 1000) ? 3 : 4;
		}
		return 5;
	}

	/**
	 * Writes a number from 0 to 65535.
	 * @return the index after the last digit
	 */
	static int write(int number, byte[] target, int begin) {
		int end = begin + count(number);
		if (number >= 1000) {
			// Nearly all ports have four or five digits, and a loop is slow for so few
			// With four digits, the next write replaces this leading zero
			target[begin] = (byte) ('0' + number / 10_000);
			INT.set(target, end - Integer.BYTES, lastFourDigits(number));
			return end;
		}
		int rest = number;
		for (int position = end - 1; position >= begin; position--) {
			target[position] = (byte) ('0' + rest % 10);
			rest /= 10;
		}
		return end;
	}

	/** Returns whether the bytes before an index are a number from 1000 to 65535. */
	static boolean isWrittenBefore(int number, byte[] ascii, int end) {
		return (int) INT.get(ascii, end - Integer.BYTES) == lastFourDigits(number)
				&& (number < 10_000 || ascii[end - Integer.BYTES - 1] == '0' + number / 10_000);
	}

	private static int lastFourDigits(int number) {
		int hundreds = number / 100;
		return (DIGIT_PAIRS[hundreds - 100 * (number / 10_000)] << Character.SIZE)
				| DIGIT_PAIRS[number - 100 * hundreds];
	}

	private static char[] buildDigitPairs() {
		char[] pairs = new char[100];
		for (int number = 0; number < pairs.length; number++) {
			pairs[number] = (char) ((('0' + number / 10) << Byte.SIZE) | ('0' + number % 10));
		}
		return pairs;
	}

}
