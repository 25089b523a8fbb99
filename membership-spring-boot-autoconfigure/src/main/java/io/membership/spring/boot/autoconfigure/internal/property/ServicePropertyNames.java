package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.property.PropertyNameChecker.KnownProperty;
import org.jspecify.annotations.Nullable;

/**
 * Checks the property names below {@code membership.discovery.services.<id>}. The
 * configuration metadata describes that property only as a map, so a typo in such a name
 * would otherwise go unnoticed.
 */
final class ServicePropertyNames {

	private static final String DISCOVERY = PropertyNameChecker.PREFIX + ".discovery.";

	/** Matches a name below the map, and captures what follows the service ID. */
	private static final Pattern PROPERTY = Pattern
		.compile("membership\\.discovery\\.services(?:\\.?\\[[^]]*]|\\.[^.\\[]*)\\.?(.*?)(?:\\[\\d+]|\\.\\d+)?");

	private static final Pattern VARIABLE = Pattern.compile("membership_discovery_services_[^_]*_?(.*?)(?:_\\d+_?)?");

	/** Matches the settings for all services that one service can override. */
	private static final Pattern OVERRIDABLE = Pattern
		.compile("warm-up|balance-zones|least-busy|(affinity|outlier-detection)\\..*");

	private ServicePropertyNames() {
	}

	/**
	 * Returns the suggested fix for a wrong name, or {@code null} if the name is correct
	 * or does not belong to a service.
	 * @param isVariable whether the name is that of an environment variable
	 * @param known all properties of this library
	 */
	static @Nullable String remedy(String lowerCase, boolean isVariable, List<KnownProperty> known) {
		Matcher name = ((isVariable && !lowerCase.contains(".")) ? VARIABLE : PROPERTY).matcher(lowerCase);
		if (!name.matches()) {
			return null;
		}
		List<String> settings = Stream
			.concat(Stream.of("affinity.enabled"),
					known.stream()
						.map(KnownProperty::name)
						.filter((property) -> property.startsWith(DISCOVERY))
						.map((property) -> property.substring(DISCOVERY.length()))
						.filter(OVERRIDABLE.asMatchPredicate()))
			.sorted()
			.toList();
		String given = name.group(1);
		boolean isCorrect = settings.stream()
			.anyMatch((setting) -> name.pattern().equals(VARIABLE)
					? given.matches(setting.replace(".", "_").replace("-", "_?"))
					: given.replaceAll("[-_]", "").equals(setting.replace("-", "")));
		return isCorrect ? null : "After the service ID, use one of '" + String.join("', '", settings)
				+ "'. Write an ID with dots in square brackets. In an environment variable, omit the dashes of an ID.";
	}

}
