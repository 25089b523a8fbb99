package io.membership.spring.boot.autoconfigure;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.MembershipOptions;
import io.membership.MembershipPreset;

import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.util.ClassUtils;
import org.springframework.util.PatternMatchUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Generates the property tables in docs/reference/properties.md. In that file, each table
 * starts with an HTML comment that lists property names or patterns. The table gets the
 * matching properties, in the listed order. A property that matches several tables
 * appears only in the first.
 */
final class PropertyDocTableGenerator {

	private static final Pattern PROPERTY_TABLE = Pattern
		.compile("(?s)(<!-- begin: properties (.*?) -->).*?(<!-- end: properties -->)");

	private static final Pattern PRESET_TABLE = Pattern
		.compile("(?s)(<!-- begin: presets -->).*?(<!-- end: presets -->)");

	/**
	 * Matches the sentence in a property description that explains a default without a
	 * fixed value, such as "Defaults to the bound port."
	 */
	private static final Pattern COMPUTED_DEFAULT = Pattern.compile(" Defaults to (.+?)\\.(?= |$)");

	private PropertyDocTableGenerator() {
	}

	/**
	 * Returns the page with regenerated tables.
	 * @throws AssertionError if a property belongs to no table, or a pattern is unused
	 */
	static String generate(String page, List<Property> properties) {
		List<Property> remaining = new ArrayList<>(properties);
		String generated = PROPERTY_TABLE.matcher(page)
			.replaceAll((table) -> between(table.group(1), propertyTable(table.group(2), remaining), table.group(3)));
		assertThat(remaining).extracting(Property::name)
			.as("Properties without a feature. Add each to a 'begin: properties' comment in docs/reference/properties.md")
			.isEmpty();
		return PRESET_TABLE.matcher(generated)
			.replaceAll((table) -> between(table.group(1), presetTable(), table.group(2)));
	}

	private static String between(String begin, String table, String end) {
		return Matcher.quoteReplacement(begin + "\n\n" + table + "\n" + end);
	}

	private static String propertyTable(String patterns, List<Property> remaining) {
		StringBuilder table = new StringBuilder("| property | default | type | description |\n|---|---|---|---|\n");
		for (String pattern : patterns.split(" ", -1)) {
			List<Property> matches = remaining.stream()
				.filter((property) -> PatternMatchUtils.simpleMatch(pattern, property.name()))
				.toList();
			assertThat(matches).as("Properties that match %s", pattern).isNotEmpty();
			remaining.removeAll(matches);
			matches.forEach((property) -> table.append(row(property)));
		}
		return table.toString();
	}

	private static String row(Property property) {
		return "| `%s` | %s | %s | %s |\n".formatted(property.name(), defaultValue(property), type(property.type()),
				COMPUTED_DEFAULT.matcher(property.description()).replaceFirst(""));
	}

	private static String defaultValue(Property property) {
		Class<?> type = rawType(property.type());
		if (!property.defaultValue().isEmpty()) {
			String value = type.isEnum() ? dashed(property.defaultValue()) : property.defaultValue();
			boolean fromPreset = presetOptions().map(PropertyDocTableGenerator::propertyName)
				.anyMatch(property.name()::equals);
			return "`" + value + "`" + (fromPreset ? " ([preset](#presets))" : "");
		}
		Matcher computed = COMPUTED_DEFAULT.matcher(property.description());
		if (computed.find()) {
			return computed.group(1).replace(", then to ", ", then ");
		}
		return (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) ? "empty" : "not set";
	}

	/** Returns a readable name for a type. An enum is shown as the list of its values. */
	private static String type(String name) {
		Class<?> type = rawType(name);
		if (type.isEnum()) {
			return Stream.of(type.getEnumConstants())
				.map((value) -> "`" + dashed(((Enum<?>) value).name()) + "`")
				.collect(Collectors.joining(", "));
		}
		if (Collection.class.isAssignableFrom(type)) {
			String element = name.substring(name.indexOf('<') + 1, name.length() - 1);
			return element.equals(String.class.getName()) ? "list" : "list of " + type(element);
		}
		return (type == DataSize.class) ? "size" : type.getSimpleName().toLowerCase(Locale.ROOT);
	}

	private static Class<?> rawType(String name) {
		return ClassUtils.resolveClassName(name.replaceFirst("<.*", ""), null);
	}

	private static String dashed(String constant) {
		return constant.toLowerCase(Locale.ROOT).replace('_', '-');
	}

	private static String presetTable() {
		List<String> presets = Stream.of(MembershipPreset.values()).map((preset) -> dashed(preset.name())).toList();
		return "| property | " + cells(presets) + " |\n" + "|---".repeat(presets.size() + 1) + "|\n"
				+ presetOptions()
					.map((option) -> "| `" + propertyName(option) + "` | " + cells(presetValues(option)) + " |\n")
					.collect(Collectors.joining());
	}

	private static String cells(List<String> values) {
		return StringUtils.collectionToDelimitedString(values, " | ", "`", "`");
	}

	/** Returns the names of the options in which the presets differ. */
	private static Stream<String> presetOptions() {
		return Stream.of(MembershipOptions.class.getRecordComponents())
			.map(RecordComponent::getName)
			.filter((option) -> presetValues(option).stream().distinct().count() > 1);
	}

	private static List<String> presetValues(String option) {
		return Stream.of(MembershipPreset.values())
			.map((preset) -> new DirectFieldAccessor(preset.options()).getPropertyValue(option))
			.map((value) -> (value instanceof Duration duration) ? format(duration) : String.valueOf(value))
			.toList();
	}

	private static String format(Duration duration) {
		return (duration.toMillisPart() == 0) ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
	}

	private static String propertyName(String option) {
		return MembershipProperties.PREFIX + "." + DataObjectPropertyName.toDashedForm(option);
	}

	/** A property in the configuration metadata. Missing values are empty strings. */
	record Property(String name, String type, String description, String defaultValue, String sourceType) {

	}

}
