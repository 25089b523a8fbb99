package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.springframework.util.ClassUtils;

/**
 * Detects unresolved placeholders, which Spring Boot binds as literal text. Such text is
 * easy to guess, so it must not become an encryption key or a cluster name.
 */
public final class UnresolvedPlaceholderDetector {

	public static final String REMEDY = "Set the environment variable or the property that the placeholder refers to.";

	private static final String PLACEHOLDER_PREFIX = "${";

	private static final String TEST_REMEDY = "In a test, add the dependency "
			+ "io.membership:membership-spring-boot-starter-test instead, which supplies the missing value.";

	/**
	 * Matches a value whose placeholder may be shown. Any other value may be a passphrase
	 * that merely contains the characters of a placeholder.
	 */
	private static final Pattern SINGLE_PLACEHOLDER = Pattern.compile("(?:base64:)?\\$\\{([\\w.-]+)}");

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
			Matcher placeholder = SINGLE_PLACEHOLDER.matcher(value);
			String remedy = placeholder.matches()
					? "Set the environment variable or the property '" + placeholder.group(1) + "'." : REMEDY;
			throw new InvalidMembershipPropertyException(property, null,
					placeholder.matches() ? "The placeholder '${" + placeholder.group(1) + "}' could not be resolved"
							: "The placeholder could not be resolved",
					withTestRemedy(remedy));
		}
	}

	/** Adds the remedy for tests on a new line, if this JVM runs tests. */
	static String withTestRemedy(String remedy) {
		return ClassUtils.isPresent("org.springframework.test.context.TestContext", null)
				? remedy + System.lineSeparator() + TEST_REMEDY : remedy;
	}

}
