package io.membership.spring.boot.autoconfigure.internal.property;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.membership.MembershipBuilder;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class PropertyNameCheckerTests {

	private static final PropertyNameChecker CHECKER = PropertyNameChecker.ofMetadata();

	/** The methods of the builders that no single property replaces. */
	private static final Set<String> WITHOUT_PROPERTY = Set.of("advertise", "build", "deferTcpPortUntil", "encryption",
			"extensions", "listener", "observer", "observers", "options", "platform", "seedProvider", "seedProviders");

	@Test
	void metadataIsFoundWithoutTheLocationOfItsJar() throws IOException {
		assertThat(PropertyNameChecker.searchMetadata()).contains("membership.protocol-period")
			.doesNotContain("spring.main.banner-mode");
	}

	@Test
	void everyNameOfTheBuildersIsAPropertyOrCausesAWarning() {
		assertThat(Stream.of(MembershipBuilder.class, MembershipOptions.Builder.class)
			.flatMap((builder) -> Stream.of(builder.getMethods())
				.filter((method) -> method.getReturnType() == builder && !WITHOUT_PROPERTY.contains(method.getName())))
			.map((method) -> "membership." + method.getName())).isNotEmpty()
			.allMatch((name) -> CHECKER.isKnown(name.toLowerCase(Locale.ROOT), false) || !warnings(name).isEmpty());
	}

	@ParameterizedTest
	@CsvSource({ "bind-address, address", "bind-port, port", "seed-nodes, seeds", "seed-members[0], seeds" })
	void nameFromAnotherLibraryCausesAWarningThatNamesTheProperty(String name, String property) {
		assertThat(warnings("membership." + name)).singleElement()
			.asString()
			.endsWith("Did you mean 'membership." + property + "'?");
	}

	@ParameterizedTest
	@CsvSource({ "prot, port", "sedes, seeds", "adderss, address" })
	void shortNameWithSwappedLettersCausesAWarning(String name, String property) {
		assertThat(warnings("membership." + name)).singleElement()
			.asString()
			.endsWith("Did you mean 'membership." + property + "'?");
	}

	@Test
	void variableForAPortIsListedUnlessKubernetesHasSetIt(CapturedOutput output) {
		check(Map.of(), Map.of("MEMBERSHIP_UDP_PORT", "4000", "MEMBERSHIP_API_PORT", "tcp://10.96.0.7:80",
				"MEMBERSHIP_API_SERVICE_PORT", "80", "MEMBERSHIP_API_PORT_80_TCP_PORT", "80"));
		assertThat(output).contains(": MEMBERSHIP_UDP_PORT. ");
	}

	@Test
	void oneInfoLineListsOtherUnknownNamesWithoutTheirValues(CapturedOutput output) {
		check(Map.of("membership.quorum", "hunter2", "membership.peers[0]", "a", "membership.peers[1]", "b",
				"membership.token:hunter2", ""), Map.of("MEMBERSHIP_RETRY_JOIN", "hunter2"));
		assertThat(output.getAll().lines()).singleElement()
			.asString()
			.contains("INFO", ": MEMBERSHIP_RETRY_JOIN, membership.peers, membership.quorum, membership.token. ")
			.doesNotContain("hunter2");
	}

	@Test
	void nameThatCausesAWarningIsNotListedAgain(CapturedOutput output) {
		check(Map.of("membership.mtu", "1400"), Map.of());
		assertThat(output.getAll().lines()).singleElement().asString().contains("WARN");
	}

	@Test
	void groupThatIsNamedAfterTheBeanCausesAWarning(CapturedOutput output) {
		check(Map.of("membership.shards.max-keys", "10"), Map.of());
		assertThat(output).contains("WARN", "Did you mean 'membership.sharding.max-keys'?");
	}

	@Test
	void correctConfigurationLogsNothing(CapturedOutput output) {
		check(Map.of("membership.encryption.key", "${MEMBERSHIP_GOSSIP_TOKEN}", "membership.payload.zone",
				"${membership.rack:a}", "membership.rack", "b", "membership.dashboard", "", "membership.test.seed", "1",
				"memberships.gold", "10", "membership-service.url", "a"),
				Map.of("MEMBERSHIP_GOSSIP_TOKEN", "a", "MEMBERSHIP_SEEDS", "a", "MEMBERSHIP_SERVICE_HOST", "10.96.0.7",
						"MEMBERSHIP_PORT_3301_UDP_ADDR", "10.96.0.7"));
		assertThat(output).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "MEMBERSHIP_BIND_PORT, ${MEMBERSHIP_BIND_PORT}", "MEMBERSHIP_BIND_PORT, ${membership.bind-port:1}",
			"MEMBERSHIP_RACK, ${a:${membership.rack}}", "SPRING_MEMBERSHIP_PORT, ${SPRING_MEMBERSHIP_PORT}" })
	void variableThatAPlaceholderReadsIsNotReported(String variable, String value, CapturedOutput output) {
		MockEnvironment environment = new MockEnvironment().withProperty("shop.setting", value);
		environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("env", Map.of(variable, "1")));
		CHECKER.check(environment);
		MisplacedPropertyChecker.check(environment);
		IgnoredKeyCheck.check(environment);
		assertThat(output).isEmpty();
	}

	@Test
	void searchForPlaceholdersDecodesAFileOnce() {
		AtomicInteger decodings = new AtomicInteger();
		// Spring Boot's value for a file of a configuration tree works like this
		CharSequence file = new CharSequence() {
			@Override
			public int length() {
				return toString().length();
			}

			@Override
			public char charAt(int index) {
				return toString().charAt(index);
			}

			@Override
			public CharSequence subSequence(int start, int end) {
				return toString().subSequence(start, end);
			}

			@Override
			public String toString() {
				decodings.incrementAndGet();
				return "x".repeat(1000);
			}
		};
		assertThat(CHECKER.check(List
			.of(new MapPropertySource("files", Map.of("membership.seds", "a", "membership.prot", "1", "ca", file)))))
			.hasSize(2);
		assertThat(decodings).hasValue(1);
	}

	@Test
	void searchForPlaceholdersSkipsAValueThatCannotBeRead() {
		MapPropertySource encrypted = new MapPropertySource("encrypted", Map.of("unused", "a")) {
			@Override
			public Object getProperty(String name) {
				throw new IllegalStateException("on purpose");
			}
		};
		assertThat(CHECKER.check(List.of(encrypted, new MapPropertySource("file", Map.of("membership.seds", "a")))))
			.hasSize(1);
	}

	private static Set<String> warnings(String name) {
		return CHECKER.check(List.of(new MapPropertySource("file", Map.of(name, "a"))));
	}

	private static void check(Map<String, Object> properties, Map<String, Object> variables) {
		MockEnvironment environment = new MockEnvironment();
		environment.getPropertySources().addFirst(new MapPropertySource("file", properties));
		environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("variables", variables));
		CHECKER.check(environment);
	}

}
