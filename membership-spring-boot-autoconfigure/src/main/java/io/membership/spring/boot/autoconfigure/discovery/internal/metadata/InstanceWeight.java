package io.membership.spring.boot.autoconfigure.discovery.internal.metadata;

import java.util.OptionalDouble;
import java.util.regex.Pattern;

/**
 * Reads the weight of a service instance, which determines its share of the calls.
 */
public final class InstanceWeight {

	/** The metadata key, which Spring Cloud LoadBalancer also uses. */
	public static final String METADATA_KEY = "weight";

	private static final Pattern DECIMAL_NUMBER = Pattern.compile("\\+?(\\d+(\\.\\d*)?|\\.\\d+)([eE][+-]?\\d+)?");

	private InstanceWeight() {
	}

	/**
	 * Parses a weight.
	 * @param text an untrusted value
	 * @return the weight, or nothing if the text is not a number from 0 to
	 * {@link Integer#MAX_VALUE}
	 */
	public static OptionalDouble parse(String text) {
		String number = text.strip();
		double weight = DECIMAL_NUMBER.matcher(number).matches() ? Double.parseDouble(number) : Double.NaN;
		return (weight <= Integer.MAX_VALUE) ? OptionalDouble.of(weight) : OptionalDouble.empty();
	}

}
