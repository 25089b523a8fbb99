package io.membership.spring.boot.autoconfigure.internal.property;

/**
 * Detects unresolved placeholders, which Spring Boot binds as literal text. Such text is
 * easy to guess, so it must not become an encryption key or a cluster name.
 */
public final class UnresolvedPlaceholderDetector {

	public static final String REMEDY = "Set the environment variable or the property that the placeholder refers to.";

	private static final String PLACEHOLDER_PREFIX = "${";

	private UnresolvedPlaceholderDetector() {
	}

	/** Returns whether a value contains a placeholder. */
	public static boolean containsPlaceholder(String value) {
		return value.contains(PLACEHOLDER_PREFIX);
	}

	/**
	 * Rejects a value that contains a placeholder.
	 * @throws InvalidMembershipPropertyException if the value contains a placeholder; the
	 * exception omits the value, which may be an encryption key
	 */
	public static void check(String property, String value) {
		if (containsPlaceholder(value)) {
			throw new InvalidMembershipPropertyException(property, null,
					"The placeholder could not be resolved, and the literal placeholder text is too easy to "
							+ "guess to be used as a secret",
					REMEDY);
		}
	}

}
