package io.membership.neighbours;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpHeaders;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the dashboard and the endpoints behind the documented Spring Security filter
 * chain.
 */
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(60)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class DashboardSecurityTests {

	private static final String PASSWORD = "swordfish";

	private static final String JSON = "{\"action\":\"leave\",\"key\":\"third\",\"status\":\"DOWN\"}";

	/**
	 * Bodies that a browser sends cross-origin without a preflight request, by content
	 * type.
	 */
	private static final Map<String, String> FORMS = Map.of("", JSON, "text/plain", JSON,
			"application/x-www-form-urlencoded", "action=leave&key=third&status=DOWN",
			"multipart/form-data; boundary=x",
			"--x\r\nContent-Disposition: form-data; name=\"action\"\r\n\r\nleave\r\n--x--\r\n");

	private final HttpClient client = HttpClient.newHttpClient();

	private ConfigurableApplicationContext application;

	private String url;

	@BeforeAll
	void start() {
		this.application = new SpringApplicationBuilder(Application.class).web(WebApplicationType.SERVLET)
			.properties("server.port=0", "membership.address=127.0.0.1", "membership.port=0",
					"membership.dashboard.enabled=true", "membership.encryption.key=first",
					"management.endpoints.web.exposure.include=*", "management.endpoint.membership.access=unrestricted",
					"management.endpoint.membershipkeys.access=unrestricted")
			.run();
		this.url = "http://127.0.0.1:" + this.application.getEnvironment().getProperty("local.server.port");
	}

	@AfterAll
	void stop() {
		this.application.close();
	}

	@Test
	void onlyOperatorsSeePageAndEndpoints() {
		for (String path : List.of("/membership", "/membership/", "/membership/events", "/membership/state",
				"/actuator/membership", "/actuator/env")) {
			assertThat(send(request(path)).statusCode()).as(path).isEqualTo(401);
			assertThat(send(as("guest", request(path))).statusCode()).as(path).isEqualTo(403);
			if (!path.endsWith("/events")) {
				assertThat(send(as("operator", request(path))).statusCode()).as(path).isEqualTo(200);
			}
		}
		assertThat(send(request("/actuator/health")).statusCode()).isEqualTo(200);
	}

	@Test
	void operatorCanRunDocumentedRequests() {
		assertThat(post("/actuator/membership", "{\"action\": \"broadcast\"}").statusCode()).isEqualTo(200);
		assertThat(post("/actuator/membership/localhost:3302", "{\"action\": \"add\"}").statusCode()).isEqualTo(200);
		assertThat(send(as("operator", request("/actuator/membership/localhost:3302").DELETE())).statusCode())
			.isEqualTo(204);
		assertThat(post("/actuator/membershipkeys", "{\"key\": \"second\"}").statusCode()).isEqualTo(200);
		assertThat(post("/actuator/serviceregistry", "{\"status\": \"UP\"}").statusCode()).isLessThan(300);
	}

	/** Browsers also attach the user's credentials to cross-site form submissions. */
	@Test
	void rejectsCrossSiteFormSubmissions() {
		for (String path : List.of("/actuator/membership", "/actuator/membershipkeys", "/actuator/serviceregistry",
				"/actuator/membership/localhost:3303")) {
			FORMS.forEach((type, body) -> {
				HttpRequest.Builder form = request(path + "?action=add&key=third&status=DOWN")
					.POST(BodyPublishers.ofString(body));
				if (!type.isEmpty()) {
					form.header("Content-Type", type);
				}
				assertThat(send(as("operator", form)).statusCode()).as(path + " " + type).isEqualTo(415);
			});
		}
	}

	@Test
	void aPageThatIsOpenedAndClosedLeavesNoErrorInTheLog(CapturedOutput output) throws IOException {
		String credentials = "Basic " + HttpHeaders.encodeBasicAuth("operator", PASSWORD, null);
		try (ServerSentEventReader events = ServerSentEventReader.of(URI.create(this.url + "/membership/events"),
				"Authorization", credentials)) {
			await().until(() -> events.read().contains("event: state"));
			assertThat(events.header("X-Frame-Options")).isEqualTo("DENY");
		}
		assertThat(output).doesNotContain("ERROR", "Exception");
	}

	private HttpRequest.Builder request(String path) {
		return HttpRequest.newBuilder(URI.create(this.url + path));
	}

	private static HttpRequest.Builder as(String user, HttpRequest.Builder request) {
		return request.header("Authorization", "Basic " + HttpHeaders.encodeBasicAuth(user, PASSWORD, null));
	}

	private HttpResponse<String> post(String path, String json) {
		return send(as("operator",
				request(path).header("Content-Type", "application/json").POST(BodyPublishers.ofString(json))));
	}

	private HttpResponse<String> send(HttpRequest.Builder request) {
		return this.client.sendAsync(request.build(), BodyHandlers.ofString()).join();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean
		SecurityFilterChain security(HttpSecurity http) throws Exception {
			return http
				.authorizeHttpRequests((requests) -> requests.requestMatchers("/actuator/health/**")
					.permitAll()
					.requestMatchers("/membership/**", "/actuator/**")
					.hasRole("OPERATOR")
					.anyRequest()
					.authenticated())
				.csrf((csrf) -> csrf.ignoringRequestMatchers("/actuator/membership/**", "/actuator/membershipkeys/**",
						"/actuator/serviceregistry"))
				.httpBasic(Customizer.withDefaults())
				.build();
		}

		@Bean
		InMemoryUserDetailsManager users() {
			return new InMemoryUserDetailsManager(
					User.withUsername("operator").password("{noop}" + PASSWORD).roles("OPERATOR").build(),
					User.withUsername("guest").password("{noop}" + PASSWORD).roles("GUEST").build());
		}

	}

}
