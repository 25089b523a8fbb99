package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.membership.spring.boot.autoconfigure.internal.advice.SharedAdvice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Warns about properties below {@code spring.membership} or
 * {@code spring.cloud.membership}, where they have no effect. Values are never logged.
 */
final class MisplacedPropertyChecker {

	private static final Logger logger = LoggerFactory.getLogger(MisplacedPropertyChecker.class);

	private static final Pattern CLUSTER_NAME = Pattern.compile("(?i)membership[._]cluster[-_]?name");

	/**
	 * Matches the name of a misplaced property or environment variable. The matched text
	 * is logged, so it must never include the property's value. After a syntax error in a
	 * configuration file, the value can become part of the name. The match therefore ends
	 * at the first character that does not belong in a name.
	 */
	private static final Pattern MISPLACED = Pattern
		.compile("(?i)\ufeff?(spring[._](?:cloud[._])?(membership(?:[._][\\w.\\[\\]/-]+|(?![\\w-]))))");

	/**
	 * Matches the environment variables that Kubernetes injects for each service. A
	 * service named {@code spring-membership} produces variables that look like misplaced
	 * properties.
	 */
	private static final Pattern KUBERNETES_VARIABLE = Pattern.compile(
			"[A-Z0-9_]+_(?:SERVICE_HOST|SERVICE_PORT\\w*|PORT_\\d+_\\w+)=.*|[A-Z0-9_]+_PORT=(?:tcp|udp|sctp)://.*");

	private MisplacedPropertyChecker() {
	}

	static void check(ConfigurableEnvironment environment) {
		PlaceholderReferences placeholders = new PlaceholderReferences(environment.getPropertySources());
		for (PropertySource<?> source : environment.getPropertySources()) {
			if (source instanceof EnumerablePropertySource<?> enumerable) {
				for (String name : enumerable.getPropertyNames()) {
					check(name, source, placeholders);
				}
			}
		}
	}

	private static void check(String name, PropertySource<?> source, PlaceholderReferences placeholders) {
		Matcher misplaced = MISPLACED.matcher(name);
		if (misplaced.lookingAt() && !KUBERNETES_VARIABLE.matcher(name + "=" + source.getProperty(name)).matches()
				&& !placeholders.isRead(name, source)) {
			logger.warn(
					"Property '{}' ({}) is ignored. Membership properties must start with 'membership', "
							+ "without 'spring' in front. Rename it to '{}'.{}",
					misplaced.group(1), location(name, source), misplaced.group(2),
					CLUSTER_NAME.matcher(misplaced.group(2)).matches() ? SharedAdvice.RENAMES_CLUSTER : "");
		}
	}

	private static String location(String name, PropertySource<?> source) {
		return (OriginLookup.getOrigin(source, name) instanceof TextResourceOrigin origin
				&& origin.getResource() != null && origin.getLocation() != null)
						? origin.getResource().getDescription() + ", line " + (origin.getLocation().getLine() + 1)
						: source.getName();
	}

}
