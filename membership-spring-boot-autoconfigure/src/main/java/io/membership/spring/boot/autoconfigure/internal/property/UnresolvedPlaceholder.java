package io.membership.spring.boot.autoconfigure.internal.property;

/**
 * Detects unresolved placeholders, which Spring Boot binds as literal text. Such text is
 * easy to guess, so it must not become an encryption key or a cluster name.
 */
public final class UnresolvedPlaceholder {

	public static final String REMEDY = "Set the environment variable or the property that the placeholder refers to.";

	private static final String BEGIN = "${";

	private UnresolvedPlaceholder() {
	}

	/** Returns whether a value contains a placeholder. */
	public static boolean isIn(String value) {
		return value.contains(BEGIN);
	}

	/**
	 * Rejects a value that contains a placeholder.
	 * @throws InvalidMembershipPropertyException if the value contains a placeholder; the
	 * exception omits the value, which may be an encryption key
	 */
	public static void check(String property, String value) {
		if (isIn(value)) {
			throw new InvalidMembershipPropertyException(property, null,
					"The placeholder could not be resolved, and its literal text would be easy to guess", REMEDY);
		}
	}

}
