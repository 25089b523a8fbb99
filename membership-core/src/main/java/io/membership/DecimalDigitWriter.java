package io.membership;

/**
 * Writes small numbers as ASCII decimal digits directly into a byte array. Every gossiped
 * member state contains an address and a port, so encoding them must not allocate
 * strings.
 */
final class DecimalDigitWriter {

	/** The two digits of each number from 00 to 99. */
	private static final byte[] DIGIT_PAIRS = buildDigitPairs();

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
			int hundreds = number / 100;
			// With four digits, the first pair overwrites this leading zero
			target[begin] = (byte) ('0' + hundreds / 100);
			writePair(hundreds % 100, target, end - 4);
			writePair(number % 100, target, end - 2);
			return end;
		}
		int rest = number;
		for (int position = end - 1; position >= begin; position--) {
			target[position] = (byte) ('0' + rest % 10);
			rest /= 10;
		}
		return end;
	}

	private static void writePair(int number, byte[] target, int begin) {
		target[begin] = DIGIT_PAIRS[2 * number];
		target[begin + 1] = DIGIT_PAIRS[2 * number + 1];
	}

	private static byte[] buildDigitPairs() {
		byte[] pairs = new byte[200];
		for (int number = 0; number < 100; number++) {
			pairs[2 * number] = (byte) ('0' + number / 10);
			pairs[2 * number + 1] = (byte) ('0' + number % 10);
		}
		return pairs;
	}

}
