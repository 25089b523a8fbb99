package io.membership.wire;

import java.util.regex.Pattern;

/**
 * Reads the numbers in rumors as Tarantool does with Lua's {@code tonumber}: integers,
 * floats and decimal strings all become doubles.
 */
final class LuaNumbers {

	private static final Pattern DECIMAL = Pattern
		.compile("[+-]?(?:[0-9]++\\.?[0-9]*+|\\.[0-9]++)(?:[eE][+-]?[0-9]++)?");

	private LuaNumbers() {
	}

	/**
	 * Reads the next value as a number, or returns the fallback if it is not numeric.
	 */
	static double read(MessagePackInput in, double fallback) {
		return switch (in.nextType()) {
			case INTEGER -> in.integerAsDouble();
			case FLOAT -> in.float64();
			default -> {
				String text = in.text();
				yield (text != null) ? parse(text.strip(), fallback) : fallback;
			}
		};
	}

	/** Returns whether a value is a whole number that fits in a {@code long}. */
	static boolean isLong(double value) {
		return value == Math.rint(value) && value >= Long.MIN_VALUE && value < 0x1p63;
	}

	private static double parse(String text, double fallback) {
		return DECIMAL.matcher(text).matches() ? Double.parseDouble(text) : fallback;
	}

}
