package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ObjectUtils;

/**
 * Keeps a node from running unencrypted because its key is under a wrong name. Values are
 * never shown.
 */
public final class IgnoredKeyCheck {

	private static final String KEY = "membership.encryption.key";

	/** Matches a name up to the value that a syntax error may have appended to it. */
	private static final Pattern NAME = Pattern
		.compile("(?i)\ufeff?((?:spring[._](?:cloud[._])?)?(membership[\\w.\\[\\]-]*))");

	private static final Pattern KEY_LIKE = Pattern
		.compile("(?i)membership[._-]*encrypt(?:ion)?[._-]*(?:key|secret|pass|cookie).*");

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
				Stream.of(enumerable.getPropertyNames()).forEach((name) -> check(name, source, names));
			}
		}
	}

	private static void check(String name, PropertySource<?> source, PropertyNameChecker names) {
		Matcher match = NAME.matcher(name);
		if (!match.lookingAt()) {
			return;
		}
		String lowerCase = match.group(2).toLowerCase(Locale.ROOT);
		boolean isVariable = source instanceof SystemEnvironmentPropertySource;
		boolean isIgnored = !match.group(2).equals(name) || !names.isKnown(lowerCase, isVariable);
		boolean meansKey = KEY_LIKE.matcher(lowerCase).matches()
				|| String.valueOf(names.findSimilarProperty(lowerCase, isVariable)).startsWith(KEY);
		if (isIgnored && meansKey && !ObjectUtils.isEmpty(source.getProperty(name))) {
			throw new InvalidMembershipPropertyException(match.group(1), null,
					"It seems to be the encryption key, but it is unknown, so the node would run without encryption",
					"Set '" + KEY + "' instead, or remove it to run without encryption.");
		}
	}

}
