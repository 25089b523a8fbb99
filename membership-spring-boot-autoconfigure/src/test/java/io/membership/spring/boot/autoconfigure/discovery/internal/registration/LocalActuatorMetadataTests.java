package io.membership.spring.boot.autoconfigure.discovery.internal.registration;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.web.context.reactive.StandardReactiveWebEnvironment;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests for {@link LocalActuatorMetadata}.
 */
class LocalActuatorMetadataTests {

	private static final String SEPARATE_SERVER = "local.management.port=8081 ";

	private final MockEnvironment environment = new MockEnvironment().withProperty("local.server.port", "8080")
		.withProperty("local.management.port", "8080");

	@ParameterizedTest
	@MethodSource
	void publishesValuesThatDifferFromSpringBootAdminDefaults(String properties, String expected) {
		pairs(properties).forEach(this.environment::withProperty);
		LocalActuatorMetadata actuator = new LocalActuatorMetadata(this.environment, false, false);
		assertThat(actuator.metadata(actuator.isServerSecure(),
				this.environment.getProperty("server.servlet.context-path")))
			.isEqualTo(pairs(expected));
	}

	static Stream<Arguments> publishesValuesThatDifferFromSpringBootAdminDefaults() {
		return Stream.of(arguments("", ""), arguments(SEPARATE_SERVER, ""),
				arguments("server.servlet.context-path=/shop", "management.context-path=/shop/actuator"),
				arguments("spring.mvc.servlet.path=/api", "management.context-path=/api/actuator"),
				arguments("server.servlet.context-path=/shop spring.mvc.servlet.path=/api/",
						"management.context-path=/shop/api/actuator"),
				arguments("management.endpoints.web.base-path=/manage", "management.context-path=/manage"),
				arguments("management.endpoints.web.base-path=/", "management.context-path=/"),
				arguments("management.endpoints.web.base-path=/ server.servlet.context-path=/shop",
						"management.context-path=/shop"),
				arguments(SEPARATE_SERVER + "server.servlet.context-path=/shop spring.mvc.servlet.path=/api", ""),
				arguments(
						SEPARATE_SERVER + "management.server.base-path=/internal management.endpoints.web.base-path=/",
						"management.context-path=/internal"),
				arguments("management.endpoints.web.path-mapping.health=healthcheck", "health.path=healthcheck"),
				arguments("server.ssl.bundle=web", ""), arguments(SEPARATE_SERVER + "server.ssl.bundle=web", ""),
				arguments(SEPARATE_SERVER + "server.ssl.bundle=web management.server.ssl.enabled=false",
						"management.scheme=http"),
				arguments(SEPARATE_SERVER + "management.server.ssl.bundle=web", "management.scheme=https"),
				arguments(SEPARATE_SERVER + "management.server.address=192.0.2.7", "management.address=192.0.2.7"),
				arguments(SEPARATE_SERVER + "management.server.address=2001:db8::7",
						"management.address=[2001:db8:0:0:0:0:0:7]"),
				arguments(SEPARATE_SERVER + "management.server.address=0.0.0.0", ""),
				arguments(SEPARATE_SERVER + "management.server.address=192.0.2.7 server.address=192.0.2.7", ""),
				arguments(SEPARATE_SERVER
						+ "management.server.address=192.0.2.7 membership.advertise.host=web.example.com", ""),
				arguments(SEPARATE_SERVER + "management.server.address=127.0.0.1", ""),
				arguments(SEPARATE_SERVER + "management.server.address=127.0.0.2 membership.advertise.host=localhost",
						"management.address=127.0.0.2"));
	}

	@Test
	void managementServerOnLoopbackIsPublishedIfAllMembersAreOnThisMachine() {
		this.environment.withProperty("local.management.port", "8081")
			.withProperty("management.server.address", "127.0.0.1");
		assertThat(new LocalActuatorMetadata(this.environment, false, true).metadata(false, null))
			.containsEntry("management.address", "127.0.0.1");
	}

	/**
	 * Configuration that several applications share often sets both the servlet path and
	 * the WebFlux path. Only the path for the actual web stack applies.
	 */
	@Test
	void reactiveServerIgnoresTheDispatcherServletPath() {
		this.environment.withProperty("spring.mvc.servlet.path", "/api");
		StandardReactiveWebEnvironment reactive = new StandardReactiveWebEnvironment();
		reactive.getPropertySources().addFirst(this.environment.getPropertySources().iterator().next());
		assertThat(new LocalActuatorMetadata(reactive, false, false).metadata(false, "/flux"))
			.isEqualTo(Map.of("management.context-path", "/flux/actuator"));
	}

	@Test
	void publishesNothingWithoutActuator() {
		MockEnvironment bare = new MockEnvironment().withProperty("local.server.port", "8080");
		assertThat(new LocalActuatorMetadata(bare, false, false).metadata(false, "/shop")).isEmpty();
		assertThat(new LocalActuatorMetadata(bare, false, false).separatePort()).isNull();
	}

	private static Map<String, String> pairs(String text) {
		return Arrays.stream(text.split(" "))
			.filter((pair) -> !pair.isEmpty())
			.map((pair) -> pair.split("=", 2))
			.collect(Collectors.toMap((pair) -> pair[0], (pair) -> pair[1]));
	}

}
