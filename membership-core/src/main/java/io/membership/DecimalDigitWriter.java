package io.membership;

/**
 * Writes small numbers as ASCII decimal digits directly into a byte array. Every gossiped
 * member state contains an address and a port, so encoding them must not allocate
 * strings.
 */
final class DecimalDigitWriter {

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
		int rest = number;
		for (int position = end - 1; position >= begin; position--) {
			target[position] = (byte) ('0' + rest % 10);
			rest /= 10;
		}
		return end;
	}

}
