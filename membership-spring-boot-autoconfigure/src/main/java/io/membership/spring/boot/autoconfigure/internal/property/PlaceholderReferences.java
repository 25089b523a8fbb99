package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.regex.Pattern;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Decides whether a placeholder reads a property or an environment variable. Such a name
 * has an effect, so no message may report it as ignored.
 */
final class PlaceholderReferences {

	private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]+)[:}]");

	private PlaceholderReferences() {
	}

	/**
	 * Searches all values, so call it only for a name that would otherwise be reported.
	 * @param origin the source that defines the name
	 */
	static boolean isRead(String name, PropertySource<?> origin, Iterable<PropertySource<?>> sources) {
		for (PropertySource<?> source : sources) {
			if (source instanceof EnumerablePropertySource<?> enumerable) {
				for (String other : enumerable.getPropertyNames()) {
					if (!other.equals(name) && source.getProperty(other) instanceof CharSequence value
							&& reads(value, name, origin)) {
						return true;
					}
				}
			}
		}
		return false;
	}

	private static boolean reads(CharSequence value, String name, PropertySource<?> origin) {
		return PLACEHOLDER.matcher(value).results().anyMatch((match) -> refersTo(match.group(1), name, origin));
	}

	/** Accepts the relaxed forms of a name, as Spring Boot does. */
	private static boolean refersTo(String reference, String name, PropertySource<?> origin) {
		if (reference.equals(name)) {
			return true;
		}
		if (origin instanceof SystemEnvironmentPropertySource) {
			String variable = reference.replace('.', '_').replace('[', '_').replace("]", "");
			if (name.equalsIgnoreCase(variable.replace('-', '_')) || name.equalsIgnoreCase(variable.replace("-", ""))) {
				return true;
			}
		}
		ConfigurationPropertyName canonical = ConfigurationPropertyName.ofIfValid(reference);
		return canonical != null && ConfigurationPropertyName.adapt(name, '.').equals(canonical);
	}

}
