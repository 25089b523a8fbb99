package io.membership.spring.boot.autoconfigure.internal.property;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

import io.membership.spring.boot.autoconfigure.MembershipProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link YamlCoercionWarningBindHandler} and {@link MisplacedPropertyChecker}.
 */
@ExtendWith(OutputCaptureExtension.class)
class YamlConfigurationTests {

	private final MockEnvironment environment = new MockEnvironment();

	private final CapturedOutput output;

	YamlConfigurationTests(CapturedOutput output) {
		this.output = output;
	}

	@ParameterizedTest
	@CsvSource({ "1.10,1.1", "NO,false", "on,true", "True,true", "01234,668", "12:30,750", "1e3,1000.0", "0x10,16",
			"1_000,1000", "+49,49", ".inf,Infinity", "null,''", "~,''" })
	void warnsAboutAChangedValue(String written, String read) throws IOException {
		MembershipProperties properties = bind("membership:\n  payload:\n    entry: " + written);
		assertThat(properties.getPayload().getOrDefault("entry", "")).isEqualTo(read);
		assertThat(warnings()).singleElement()
			.asString()
			.contains("the value of 'membership.payload.entry'", "[test.yaml], line 3",
					"from " + written + " to '" + read + "'", "quotes: \"" + written + "\"");
	}

	@ParameterizedTest
	@ValueSource(strings = { "5", "-5", "true", "1.5", "1.10.0", "'1.10'", "\"NO\"", "!!str 010", "2026-01-02", "" })
	void acceptsAnUnchangedValue(String written) throws IOException {
		bind("membership.payload:\n  7: " + written);
		assertThat(warnings()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "membership.clusterName: 010", "membership.accept-cluster-names: [a, 010]",
			"membership.accept-cluster-names: 010", "membership.payload: {010: a}",
			"membership.payload: {010: {inner: a}}", "membership.payload: {'[a/b]': 010}",
			"a: &a 010\nmembership.cluster-name: *a", "a: &a {zip: 010}\nmembership.payload: {<<: *a}",
			"a: 010\nb: ${a}\nmembership.cluster-name: v${b:none}", "\ufeffmembership.cluster-name: 010\r\n",
			"membership.cluster-name: no\n---\nmembership.cluster-name: 010 # comment" })
	void findsAChangeInAnyNotation(String yaml) throws IOException {
		bind(yaml);
		assertThat(warnings()).singleElement().asString().contains("from 010 to '8'");
	}

	@Test
	void ignoresPropertiesThatAreNotText() throws IOException {
		bind("membership: {enabled: yes, port: 3_301}\nother: 1.10");
		assertThat(warnings()).isEmpty();
	}

	@Test
	void acceptsANullThatClearsASetting() throws IOException {
		bind("membership: {advertise.host: null, encryption.key: ~}");
		assertThat(warnings()).isEmpty();
	}

	@Test
	void ignoresAPropertiesFileThatLooksLikeYaml() throws IOException {
		byte[] text = "membership.payload[version]: 1.10".getBytes(StandardCharsets.UTF_8);
		new PropertiesPropertySourceLoader().load("properties", new ByteArrayResource(text) {
			@Override
			public String getFilename() {
				return "application.properties";
			}
		}).forEach(this.environment.getPropertySources()::addFirst);
		assertThat(bind("other: 1").getPayload()).containsEntry("version", "1.10");
		assertThat(warnings()).isEmpty();
	}

	@Test
	void ignoresAnOverriddenValue() throws IOException {
		bind("membership.cluster-name: no\n---\nmembership.cluster-name: 'no'");
		assertThat(warnings()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "membership.encryption.key: 0x1234567", "membership.encryption.keys: [0x1234567]",
			"membership.payload.secrets.db: 0x1234567", "a: 0x1234567\nmembership.encryption.key: ${a}" })
	void neverLogsASecret(String yaml) throws IOException {
		bind(yaml);
		assertThat(warnings()).singleElement().asString().contains("line 1", "Put the value in quotes");
		assertThat(this.output).doesNotContain("1234567").doesNotContain(String.valueOf(0x1234567));
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring:\n  membership.encryption.key: hidden",
			"spring.cloud:\n  membership.encryption: {key:hidden}" })
	void warnsAboutAPropertyBelowSpring(String yaml) throws IOException {
		bind(yaml);
		assertThat(this.output).contains("[test.yaml], line 2) is ignored", "Rename it to 'membership.encryption.key'")
			.doesNotContain("hidden", "renames the cluster");
	}

	@Test
	void warnsThatMovingTheClusterNameRenamesTheCluster() throws IOException {
		bind("spring:\n  membership.cluster-name: shop");
		assertThat(this.output).contains("Rename it to 'membership.cluster-name'. That renames the cluster");
	}

	@Test
	void warnsIfASyntaxErrorTurnsTheGroupBelowSpringIntoText() throws IOException {
		bind("spring:\n  membership-fee: 5\n  membership:\n    encryption.key:hidden");
		assertThat(this.output.toString()).containsOnlyOnce("is ignored")
			.contains("Property 'spring.membership'")
			.doesNotContain("hidden");
	}

	@Test
	void warnsAboutAVariableBelowSpringUnlessKubernetesInjectedIt() throws IOException {
		this.environment.getPropertySources()
			.addLast(new SystemEnvironmentPropertySource("variables", Map.of("SPRING_MEMBERSHIP_SEEDS", "a",
					"SPRING_MEMBERSHIP_SERVICE_HOST", "10.0.0.1", "SPRING_MEMBERSHIP_PORT", "tcp://10.0.0.1:80")));
		bind("other: 1");
		assertThat(this.output.toString()).containsOnlyOnce("is ignored").contains("Rename it to 'MEMBERSHIP_SEEDS'");
	}

	private MembershipProperties bind(String yaml) throws IOException {
		new YamlPropertySourceLoader()
			.load("test", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8), "test.yaml"))
			.forEach(this.environment.getPropertySources()::addFirst);
		BindHandler handler = new MembershipPropertyBinder(this.environment).apply(BindHandler.DEFAULT);
		return Binder.get(this.environment)
			.bindOrCreate("membership", Bindable.of(MembershipProperties.class), handler);
	}

	private List<String> warnings() {
		return this.output.toString().lines().filter((line) -> line.contains("YAML changed")).toList();
	}

}
