package io.membership.spring.boot.autoconfigure.internal.property;

/**
 * A placeholder that nothing resolves, of which Boot makes a text like any other. A key
 * or a name of a mesh that everybody could guess is worse than none.
 */
public final class UnresolvedPlaceholder {

	public static final String REMEDY = "Set the environment variable or the property that the placeholder refers to.";

	private static final String BEGIN = "${";

	private UnresolvedPlaceholder() {
	}

	/** Tells whether there is one in a value. */
	public static boolean isIn(String value) {
		return value.contains(BEGIN);
	}

	/**
	 * Checks a value.
	 * @throws InvalidMembershipPropertyException if there is a placeholder in it; without
	 * the value, which may be a key nevertheless
	 */
	public static void check(String property, String value) {
		if (isIn(value)) {
			throw new InvalidMembershipPropertyException(property, null,
					"It is a placeholder that nothing resolves, and everybody could guess what it is instead", REMEDY);
		}
	}

}
