package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Lists the properties below {@code membership} that the starter does not know, in one
 * line without their values. It is not a warning, because the application may read them.
 */
final class UnknownPropertyLogger {

	private static final Logger logger = LoggerFactory.getLogger(UnknownPropertyLogger.class);

	/** The test support reads the names below {@code membership.test}. */
	private static final Pattern PROPERTY = Pattern.compile("(?is)membership[.\\[](?!test\\.).*");

	private static final Pattern VARIABLE = Pattern.compile("(?is)membership[._](?!test[._]).*");

	private static final Pattern INDEX = Pattern.compile("\\[\\d+]");

	private final BiPredicate<String, PropertySource<?>> isUnknown;

	UnknownPropertyLogger(BiPredicate<String, PropertySource<?>> isUnknown) {
		this.isUnknown = isUnknown;
	}

	void log(PropertySources sources) {
		List<EnumerablePropertySource<?>> enumerable = sources.stream()
			.filter(EnumerablePropertySource.class::isInstance)
			.<EnumerablePropertySource<?>>map((source) -> (EnumerablePropertySource<?>) source)
			.toList();
		Set<String> names = new TreeSet<>();
		PlaceholderReferences placeholders = new PlaceholderReferences(sources);
		for (EnumerablePropertySource<?> source : enumerable) {
			Pattern pattern = (source instanceof SystemEnvironmentPropertySource) ? VARIABLE : PROPERTY;
			Stream.of(source.getPropertyNames())
				.filter((name) -> pattern.matcher(name).matches() && this.isUnknown.test(name, source))
				.filter((name) -> !placeholders.isRead(name, source))
				.forEach(names::add);
		}
		if (!names.isEmpty()) {
			logger.info(
					"The membership starter does not know these properties, and ignores them: {}. Unless the "
							+ "application reads them, correct their names or remove them",
					names.stream()
						.map((name) -> INDEX.matcher(PropertyNameChecker.withoutValue(name)).replaceAll(""))
						.distinct()
						.collect(Collectors.joining(", ")));
		}
	}

}
