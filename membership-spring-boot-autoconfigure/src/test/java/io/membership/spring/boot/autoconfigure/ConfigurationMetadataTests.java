package io.membership.spring.boot.autoconfigure;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.jayway.jsonpath.JsonPath;
import io.membership.MembershipOptions;
import io.membership.MembershipPreset;
import io.membership.spring.boot.autoconfigure.PropertyDocTableGenerator.Property;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings.OutlierDetection;
import org.junit.jupiter.api.Test;

import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.Conventions;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for the configuration metadata, and for the tables in the manual that
 * {@link PropertyDocTableGenerator} generates from it. Run with
 * {@code -Dmembership.docs.update=true} to regenerate those tables.
 */
class ConfigurationMetadataTests {

	private static final Path PAGE = Path.of("..", "docs", "reference", "properties.md");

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
	 * The defaults of the protocol options come from a preset, so Spring Boot's
	 * annotation processor cannot find them. They are written into the metadata by hand
	 * and could become outdated.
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

	/** The fields have no initial values, so that a service can inherit the settings. */
	@Test
	void documentedOutlierDefaultsAreTheRealOnes() throws IOException {
		Map<String, String> defaults = new TreeMap<>();
		properties().forEach((property) -> defaults.put(property.name(), property.defaultValue()));
		assertThat(new Binder(new MapConfigurationPropertySource(defaults))
			.bind("membership.discovery.outlier-detection", OutlierDetection.class)
			.get()).isEqualTo(OutlierDetection.DEFAULTS);
	}

	/**
	 * Spring Boot's annotation processor omits a default from the metadata if the field
	 * is initialized with a constant of another class. This test detects such omissions.
	 */
	@Test
	void everyInitialValueIsTheDocumentedDefault() throws IOException {
		assertThat(properties()).filteredOn((property) -> property.sourceType().endsWith("Properties"))
			.hasSizeGreaterThan(20)
			.allSatisfy((property) -> {
				BeanWrapperImpl bean = new BeanWrapperImpl(ClassUtils.resolveClassName(property.sourceType(), null));
				String field = Conventions.attributeNameToPropertyName(StringUtils.unqualify(property.name()));
				Object initial = bean.getPropertyValue(field);
				if (initial != null && !ObjectUtils.isEmpty(initial)) {
					assertThat(property.defaultValue()).as(property.name()).isNotEmpty();
					Object documented = new Binder(
							new MapConfigurationPropertySource(Map.of("value", property.defaultValue())))
						.bind("value", initial.getClass())
						.get();
					assertThat(documented).as(property.name()).isEqualTo(initial);
				}
			});
	}

	@Test
	void manualListsEveryPropertyUnderItsFeature() throws IOException {
		String page = Files.readString(PAGE).replace("\r\n", "\n");
		String generated = PropertyDocTableGenerator.generate(page, properties());
		if (Boolean.getBoolean("membership.docs.update")) {
			Files.writeString(PAGE, generated);
			return;
		}
		assertThat(page).isEqualTo(generated);
	}

	@Test
	void propertyWithoutAFeatureIsRejected() throws IOException {
		String page = Files.readString(PAGE).replace("\r\n", "\n");
		List<Property> properties = new ArrayList<>(properties());
		properties.add(new Property("membership.unassigned", "java.lang.String", "New property.", "", ""));

		assertThatExceptionOfType(AssertionError.class)
			.isThrownBy(() -> PropertyDocTableGenerator.generate(page, properties))
			.withMessageContaining("membership.unassigned");
	}

	private static List<Property> properties() throws IOException {
		return read("META-INF/spring-configuration-metadata.json", "$.properties[*]").stream()
			.map((property) -> new Property(text(property.get("name")), text(property.get("type")),
					text(property.get("description")), text(property.get("defaultValue")),
					text(property.get("sourceType"))))
			.toList();
	}

	private static String text(Object value) {
		if (value instanceof List<?> elements) {
			return StringUtils.collectionToDelimitedString(elements, ", ");
		}
		return (value != null) ? value.toString() : "";
	}

	private static List<Map<String, Object>> read(String resource, String path) throws IOException {
		Path file = Path.of("target", "classes").resolve(resource);
		try (InputStream input = Files.newInputStream(file)) {
			return JsonPath.read(input, path);
		}
	}

}
