package io.membership.spring.boot.autoconfigure.discovery;

import java.util.Map;

import io.membership.spring.boot.autoconfigure.TestApplication;
import io.membership.spring.boot.autoconfigure.discovery.MembershipServiceRegistryEndpointAutoConfigurationTests.OtherRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.client.RestTestClient;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the HTTP responses of Spring Cloud's {@code serviceregistry} endpoint.
 */
@Tag("slow")
class ServiceRegistryEndpointTests {

	@ParameterizedTest
	@CsvSource({ "SERVLET, server.port", "REACTIVE, server.port", "SERVLET, management.port" })
	void unknownStatusIsABadRequest(WebApplicationType type, String port) {
		try (ConfigurableApplicationContext application = TestApplication
			.builder(type, "test.needs=actuator,json,cloud",
					port.startsWith("management") ? "management.server.port=0" : "debug=false",
					"management.endpoints.web.exposure.include=serviceregistry")
			.run()) {
			RestTestClient client = clientOf(application, port);
			assertSetStatusReturns(client, "DOWN", 400);
			assertSetStatusReturns(client, "OUT_OF_SERVICE", 200);
			assertStatusIs(client, "OUT_OF_SERVICE");
		}
	}

	@Test
	void updatesBothRegistriesIfThereIsAnother() {
		try (ConfigurableApplicationContext application = TestApplication
			.builder(WebApplicationType.SERVLET, "test.needs=actuator,json,cloud",
					"management.endpoints.web.exposure.include=serviceregistry")
			.sources(OtherRegistry.class)
			.run()) {
			RestTestClient client = clientOf(application, "server.port");
			assertSetStatusReturns(client, "DOWN", 200);
			assertStatusIs(client, "status from the other registry");
			String clusterStatus = application.getBean(MembershipServiceRegistry.class)
				.getStatus(application.getBean(MembershipRegistration.class));
			assertThat(clusterStatus).isEqualTo("OUT_OF_SERVICE");
		}
	}

	private static RestTestClient clientOf(ConfigurableApplicationContext application, String port) {
		return RestTestClient.bindToServer()
			.baseUrl("http://localhost:" + application.getEnvironment().getProperty("local." + port))
			.build();
	}

	private static void assertStatusIs(RestTestClient client, String status) {
		client.get().uri("/actuator/serviceregistry").exchange().expectBody(String.class).isEqualTo(status);
	}

	private static void assertSetStatusReturns(RestTestClient client, String status, int httpStatus) {
		client.post()
			.uri("/actuator/serviceregistry")
			.contentType(MediaType.APPLICATION_JSON)
			.body(Map.of("status", status))
			.exchange()
			.expectStatus()
			.isEqualTo(httpStatus);
	}

}
