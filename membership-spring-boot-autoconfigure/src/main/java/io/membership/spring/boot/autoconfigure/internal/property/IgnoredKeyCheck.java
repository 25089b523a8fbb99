package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Keeps a node from running unencrypted because its key is under a wrong name. Values are
 * never shown.
 */
public final class IgnoredKeyCheck {

	private static final String KEY = "membership.encryption.key";

	/** Matches a name up to the value that a syntax error may have appended to it. */
	private static final Pattern NAME = Pattern
		.compile("(?i)\ufeff?((?:spring[._](?:cloud[._])?)?(membership[\\w.\\[\\]-]*))");

	/** Matches names without their separators, like the next pattern. */
	private static final Pattern MEANS_KEY = Pattern
		.compile("membership(?:encrypt(?:ion)?[a-z]*?(?:key|secret|password|passphrase|cookie)"
				+ "|(?:cluster|shared|gossip|security|secret|aes)key)(?:s?\\d*|file|path)");

	/** Matches names that may be the application's own, unless the value is a key. */
	private static final Pattern MAY_MEAN_KEY = Pattern
		.compile("membership(?:key|secret|password|cookie|encrypt(?:ion)?)");

	private IgnoredKeyCheck() {
	}

	/**
	 * Checks the environment of a node that has no key.
	 * @throws InvalidMembershipPropertyException if a property evidently means the key
	 */
	public static void check(ConfigurableEnvironment environment) {
		PropertyNameChecker names = PropertyNameChecker.ofMetadata();
		for (PropertySource<?> source : environment.getPropertySources()) {
			if (source instanceof EnumerablePropertySource<?> enumerable) {
				Stream.of(enumerable.getPropertyNames()).forEach((name) -> check(name, source, environment, names));
			}
		}
	}

	private static void check(String name, PropertySource<?> source, ConfigurableEnvironment environment,
			PropertyNameChecker names) {
		Matcher match = NAME.matcher(name);
		if (!match.lookingAt()) {
			return;
		}
		String lowerCase = match.group(2).toLowerCase(Locale.ROOT);
		boolean isVariable = source instanceof SystemEnvironmentPropertySource;
		if (match.group(2).equals(name) && names.isKnown(lowerCase, isVariable)) {
			return;
		}
		String letters = lowerCase.replaceAll("[^a-z0-9]", "");
		boolean isAmbiguous = MAY_MEAN_KEY.matcher(letters).matches();
		if (isAmbiguous || MEANS_KEY.matcher(letters).matches()
				|| String.valueOf(names.findSimilarProperty(lowerCase, isVariable)).startsWith(KEY)) {
			String value = environment.resolvePlaceholders(Objects.toString(source.getProperty(name), ""));
			if (isAmbiguous ? value.startsWith("base64:") : !value.isBlank()) {
				throw new InvalidMembershipPropertyException(match.group(1), null,
						"It seems to be the encryption key, but it is unknown, so the node would run without encryption",
						"Set '" + KEY + "' instead, or remove it to run without encryption.");
			}
		}
	}

}
