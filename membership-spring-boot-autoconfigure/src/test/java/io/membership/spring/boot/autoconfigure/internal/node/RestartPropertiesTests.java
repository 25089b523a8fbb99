package io.membership.spring.boot.autoconfigure.internal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import com.jayway.jsonpath.JsonPath;
import io.membership.spring.boot.autoconfigure.MembershipProtocolProperties;
import org.junit.jupiter.api.Test;

import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests for {@link RestartProperties}.
 */
class RestartPropertiesTests {

	/**
	 * The discovery properties that are read again whenever the service metadata is
	 * published.
	 */
	private static final Set<String> DESCRIPTION = Set.of("context-path", "host", "management-port", "metadata", "port",
			"secure", "service-id", "version", "zone");

	@Test
	void eachPropertyIsEitherRefreshableOrNeedsARestart() throws IOException {
		assertThat(List.copyOf(RestartProperties.ALL.keySet())).isSorted().doesNotHaveDuplicates();
		assertThat(properties().filter((name) -> !isChangedWhileRunning(name)))
			.containsExactlyInAnyOrderElementsOf(List.copyOf(RestartProperties.ALL.keySet()));
	}

	@Test
	void kubernetesServiceVariableIsNotBoundAsAListOfPorts() {
		StandardEnvironment environment = new StandardEnvironment();
		environment.getPropertySources()
			.addFirst(new SystemEnvironmentPropertySource("a-systemEnvironment",
					Map.of("MEMBERSHIP_PORT_3301_UDP_PROTO", "udp")));

		assertThatNoException().isThrownBy(() -> new RestartProperties(environment).warnOfChanges());
	}

	private static boolean isChangedWhileRunning(String name) {
		return isIn(LiveSettings.class, name) || isIn(MembershipProtocolProperties.class, name)
				|| DESCRIPTION.contains(name.replace("membership.discovery.", ""));
	}

	private static boolean isIn(Class<?> settings, String name) {
		String first = name.split("\\.", 3)[1].replace("-", "");
		return Arrays.stream(settings.getDeclaredFields()).anyMatch((field) -> field.getName().equalsIgnoreCase(first));
	}

	private static Stream<String> properties() throws IOException {
		Path metadata = Path.of("target", "classes", "META-INF", "spring-configuration-metadata.json");
		List<String> names = JsonPath.read(Files.readString(metadata), "$.properties[*].name");
		return names.stream().filter((name) -> name.startsWith("membership."));
	}

}
