package io.membership.spring.boot.autoconfigure;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.jayway.jsonpath.JsonPath;
import io.membership.MembershipOptions;
import io.membership.MembershipPreset;
import org.junit.jupiter.api.Test;

import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.Conventions;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the configuration metadata, and for the list of properties in the manual that
 * is generated from it. Run with {@code -Dmembership.docs.update=true} to regenerate that
 * list.
 */
class ConfigurationMetadataTests {

	private static final String BEGIN = "<!-- begin: properties, made from the metadata by ConfigurationMetadataTests -->";

	private static final String END = "<!-- end: properties -->";

	private static final Path GUIDE = Path.of("..", "docs", "configuration.md");

	private static final List<String> USUAL = List.of("cluster-name", "encryption.key", "port", "advertise.host",
			"payload", "jdbc.enabled", "dashboard.enabled", "readiness.minimum-members", "preset", "max-packet-size",
			"enabled");

	/**
	 * The introductions for groups of properties that are documented together, keyed by a
	 * name pattern.
	 */
	private static final Map<String, String> FAMILIES = new TreeMap<>(
			Map.of("membership\\.extensions\\..*", "These refreshable switches are for the [extensions](extensions.md)",
					"management\\..*\\.(access|time-to-live)",
					"Each endpoint has Spring Boot's settings for access (none/read-only/unrestricted) and caching"));

	@Test
	void everyPropertyHasATypeAndADescription() throws IOException {
		assertThat(properties()).hasSizeGreaterThan(20).allSatisfy((property) -> {
			assertThat(property.name()).matches(
					"(membership|management\\.(endpoint|health)\\.membership(exclusive|history|keys|ownership|targets)?)\\.[a-z.-]+");
			assertThat(property.type()).isNotEmpty();
			assertThat(property.description()).endsWith(".").doesNotStartWith("The ");
			if (property.type().equals("java.lang.Boolean")) {
				assertThat(property.description()).startsWith("Whether ");
			}
		});
	}

	@Test
	void propertiesAndHintsAreSorted() throws IOException {
		assertThat(properties()).extracting(Property::name).isSorted().doesNotHaveDuplicates();
		List<String> hints = read("META-INF/additional-spring-configuration-metadata.json", "$.hints[*]").stream()
			.map((hint) -> text(hint.get("name")))
			.toList();
		assertThat(hints).isSorted();
		assertThat(properties()).extracting(Property::name).containsAll(hints);
	}

	/**
	 * The annotation processor cannot see these defaults, because they come from a
	 * preset.
	 */
	@Test
	void documentedOptionDefaultsMatchTheLanPreset() throws IOException {
		Map<String, String> defaults = new TreeMap<>();
		properties().stream()
			.filter((property) -> !property.defaultValue().isEmpty())
			.forEach((property) -> defaults.put(property.name(), property.defaultValue()));
		MembershipProperties properties = new Binder(new MapConfigurationPropertySource(defaults))
			.bindOrCreate(MembershipProperties.PREFIX, MembershipProperties.class);
		MembershipOptions lan = MembershipPreset.LAN.options();
		for (RecordComponent option : MembershipOptions.class.getRecordComponents()) {
			assertThat(new BeanWrapperImpl(properties).getPropertyValue(option.getName())).as(option.getName())
				.isNotNull();
		}
		assertThat(properties.getProtocolPeriod()).isEqualTo(lan.protocolPeriod());
		assertThat(properties.getAckTimeout()).isEqualTo(lan.ackTimeout());
		assertThat(properties.getAntiEntropyPeriod()).isEqualTo(lan.antiEntropyPeriod());
		assertThat(properties.getSuspectTimeout()).isEqualTo(lan.suspectTimeout());
		assertThat(properties.getSuspicionEnabled()).isEqualTo(lan.suspicionEnabled());
		assertThat(properties.getIndirectProbes()).isEqualTo(lan.indirectProbes());
		assertThat(properties.getMaxPacketSize()).isEqualTo(DataSize.ofBytes(lan.maxPacketSize()));
		assertThat(properties.getSuspicionScaling()).isEqualTo(lan.suspicionScaling());
		assertThat(properties.getRefusedTimeout()).isEqualTo(lan.refusedTimeout());
		assertThat(properties.getGossipPeriod()).isEqualTo(lan.gossipPeriod());
		assertThat(properties.getForgetAfter()).isEqualTo(lan.forgetAfter());
		assertThat(properties.getMaxMembers()).isEqualTo(lan.maxMembers());
		assertThat(properties.getMaxDatagramsPerSource()).isEqualTo(lan.maxDatagramsPerSource());
	}

	@Test
	void manualListsEveryProperty() throws IOException {
		String guide = Files.readString(GUIDE);
		int begin = guide.indexOf(BEGIN) + BEGIN.length();
		int end = guide.indexOf(END);
		String table = table();
		if (Boolean.getBoolean("membership.docs.update")) {
			Files.writeString(GUIDE, guide.substring(0, begin) + table + guide.substring(end));
			return;
		}
		assertThat(guide.substring(begin, end)).isEqualTo(table);
	}

	@Test
	void manualListsThePresetValues() throws IOException {
		List<MatchResult> rows = Pattern.compile("(?m)^\\| `([a-z-]+)` \\| (\\w+) \\| (\\w+) \\|$")
			.matcher(Files.readString(GUIDE))
			.results()
			.toList();
		assertThat(rows).isNotEmpty();
		Map.of(2, MembershipPreset.WAN, 3, MembershipPreset.LOCAL).forEach((column, preset) -> rows.forEach((row) -> {
			Object value = new DirectFieldAccessor(preset.options())
				.getPropertyValue(Conventions.attributeNameToPropertyName(row.group(1)));
			Object shown = ApplicationConversionService.getSharedInstance()
				.convert(row.group(column), value.getClass());
			assertThat(shown).as(row.group()).isEqualTo(value);
		}));
	}

	private static String table() throws IOException {
		Map<String, Property> remaining = new TreeMap<>();
		properties().forEach((property) -> remaining.put(property.name(), property));
		StringBuilder table = new StringBuilder("\n\n## Needed\n\n");
		table.append(item(remaining.remove("membership.seeds"))).append("\n## Usual\n\n");
		USUAL.forEach((name) -> table.append(item(remaining.remove("membership." + name))));
		table.append("\n## Rare\n\n");
		StringBuilder families = new StringBuilder();
		FAMILIES.forEach((pattern, title) -> {
			List<Property> family = remaining.values()
				.stream()
				.filter((property) -> property.name().matches(pattern))
				.toList();
			remaining.values().removeAll(family);
			families.append(family.stream()
				.map(ConfigurationMetadataTests::nameAndDefault)
				.collect(Collectors.joining(",\n", "\n" + title + ":\n", ".\n")));
		});
		remaining.values().forEach((property) -> table.append(item(property)));
		return table.append(families).append('\n').toString();
	}

	private static String item(Property property) {
		return "* `%s` (%s%s): %s\n".formatted(property.name(), type(property.type()),
				property.defaultValue().isEmpty() ? "" : ", `" + property.defaultValue() + "`", property.description());
	}

	/**
	 * Returns a readable name for a type. An enum is shown as the list of its values.
	 */
	private static String type(String name) {
		String[] parts = name.split("[<>]", -1);
		Class<?> type = ClassUtils.resolveClassName(parts[0], null);
		if (type.isEnum()) {
			return Stream.of(type.getEnumConstants())
				.map((value) -> ((Enum<?>) value).name().toLowerCase(Locale.ROOT).replace('_', '-'))
				.collect(Collectors.joining("/"));
		}
		if (Collection.class.isAssignableFrom(type)) {
			return parts[1].equals(String.class.getName()) ? "list" : "list of " + type(parts[1]);
		}
		return (type == DataSize.class) ? "size" : type.getSimpleName().toLowerCase(Locale.ROOT);
	}

	private static String nameAndDefault(Property property) {
		return "`" + property.name() + "`"
				+ (property.defaultValue().isEmpty() ? "" : " (`" + property.defaultValue() + "`)");
	}

	private static List<Property> properties() throws IOException {
		return read("META-INF/spring-configuration-metadata.json", "$.properties[*]").stream()
			.map((property) -> new Property(text(property.get("name")), text(property.get("type")),
					text(property.get("description")), text(property.get("defaultValue"))))
			.toList();
	}

	private static String text(Object value) {
		return (value != null) ? value.toString() : "";
	}

	private static List<Map<String, Object>> read(String resource, String path) throws IOException {
		Path file = Path.of("target", "classes").resolve(resource);
		try (InputStream input = Files.newInputStream(file)) {
			return JsonPath.read(input, path);
		}
	}

	private record Property(String name, String type, String description, String defaultValue) {

	}

}
