package io.membership.spring.boot.autoconfigure;

import java.util.List;
import java.util.Map;

import io.membership.EncryptionKey;
import io.membership.Membership;
import io.membership.spring.boot.actuate.endpoint.MembershipKeysEndpoint;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.client.RestTestClient;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MembershipKeysEndpointAutoConfiguration}.
 */
class MembershipKeysEndpointAutoConfigurationTests {

	private static final String PATH = "/actuator/membershipkeys";

	private static final String OLD = "base64:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";

	private static final String NEW = "base64:AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(MembershipAutoConfiguration.class, MembershipKeysEndpointAutoConfiguration.class))
		.withPropertyValues(LoopbackCluster.properties("management.endpoints.web.exposure.include=*"));

	@Test
	void endpointIsDisabledByDefault() {
		this.contextRunner.run((context) -> assertThat(context).hasSingleBean(Membership.class)
			.doesNotHaveBean(MembershipKeysEndpoint.class));
	}

	@Test
	void endpointExistsIfAccessIsAllowed() {
		this.contextRunner.withPropertyValues("management.endpoint.membershipkeys.access=UNRESTRICTED")
			.run((context) -> assertThat(context).hasSingleBean(MembershipKeysEndpoint.class));
	}

	@Test
	void rotatesAKeyOverHttp() {
		try (ConfigurableApplicationContext application = TestApplication.run("test.needs=actuator,json",
				"membership.encryption.key=" + OLD, "management.endpoints.web.exposure.include=membershipkeys",
				"management.endpoint.membershipkeys.access=UNRESTRICTED")) {
			RestTestClient client = TestApplication.client(application);
			String added = EncryptionKey.of(NEW).fingerprint();
			String removed = EncryptionKey.of(OLD).fingerprint();
			assertThat(post(client, "", Map.of("key", NEW))).contains(added, removed).doesNotContain("AAAA");
			assertThat(post(client, "/" + added, Map.of("action", "use"))).contains(added);
			client.delete().uri(PATH + "/" + removed).exchange().expectStatus().isOk();
			client.delete().uri(PATH + "/" + added).exchange().expectStatus().isEqualTo(HttpStatus.BAD_REQUEST);
			assertThat(application.getBean(Membership.class).encryption().keys())
				.isEqualTo(List.of(EncryptionKey.of(NEW)));
		}
	}

	private static String post(RestTestClient client, String path, Map<String, String> body) {
		String response = client.post()
			.uri(PATH + path)
			.contentType(MediaType.APPLICATION_JSON)
			.body(body)
			.exchange()
			.expectStatus()
			.isOk()
			.expectBody(String.class)
			.returnResult()
			.getResponseBody();
		assertThat(response).isNotNull();
		return response;
	}

}
