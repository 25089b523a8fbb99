package io.membership.spring.boot.autoconfigure.dashboard;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;

import io.membership.MemberUri;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.web.filter.reactive.UrlHandlerFilter;
import org.springframework.web.server.WebFilter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the dashboard together with WebFlux filters, other handlers and custom base
 * paths.
 */
@Timeout(60)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ReactiveDashboardIntegrationTests {

	private final HttpClient client = HttpClient.newBuilder().followRedirects(Redirect.NORMAL).build();

	private final StubCluster mesh = new StubCluster();

	@AfterEach
	void close() {
		this.mesh.close();
	}

	@Test
	void compressionDoesNotHoldBackEvents() {
		try (ConfigurableApplicationContext application = start("server.compression.enabled=true",
				"server.compression.mime-types=text/event-stream", "server.compression.min-response-size=1");
				SseTestClient stream = SseTestClient.open(DashboardApplication.url(application), null)) {
			await().until(() -> !stream.events().isEmpty());
			MemberUri uri = StubCluster.uri(2);
			this.mesh.grow(2);
			await().until(
					() -> stream.events().stream().anyMatch((event) -> event.data().contains(uri + "\",\"status\"")));
		}
	}

	@ParameterizedTest
	@CsvSource({ "'',/membership", "spring.profiles.active=redirect,/membership",
			"spring.profiles.active=wrap,/membership", "spring.webflux.base-path=/shop,/shop/membership",
			"membership.dashboard.path=mesh/,/mesh", "membership.dashboard.path=/,''" })
	void servesPageWithAndWithoutTrailingSlash(String property, String path) {
		try (ConfigurableApplicationContext application = start(property)) {
			for (String end : List.of("", "/")) {
				HttpResponse<String> page = get(DashboardApplication.url(application) + path + end);
				assertThat(page.body()).contains("<title>Membership</title>");
				assertThat(DashboardApplication.filesOf(page)).hasSize(2)
					.allSatisfy((file) -> assertThat(get(file.toString()).statusCode()).isEqualTo(200));
			}
			assertThat(get(DashboardApplication.url(application) + path + "/state").statusCode()).isEqualTo(200);
		}
	}

	@Test
	void filtersApply() {
		try (ConfigurableApplicationContext application = start()) {
			String url = DashboardApplication.url(application) + "/membership";
			assertThat(get(url + "?forbidden").statusCode()).isEqualTo(403);
			assertThat(get(url + "/events?forbidden").statusCode()).isEqualTo(403);
		}
	}

	@Test
	void eventStreamIsExcludedFromRequestMetrics() {
		try (ConfigurableApplicationContext application = start("spring.webflux.base-path=/shop", "test.needs=metrics",
				"management.metrics.observations.include-active-long-task-timer=true")) {
			MeterRegistry meters = application.getBean(MeterRegistry.class);
			String url = DashboardApplication.url(application) + "/shop";
			try (SseTestClient stream = SseTestClient.open(url, null)) {
				await().until(() -> !stream.events().isEmpty());
				get(url + "/membership");
				await().until(() -> meters.find("http.server.requests").timer() != null);
				assertThat(meters.get("http.server.requests.active").longTaskTimers())
					.allSatisfy((timer) -> assertThat(timer.activeTasks()).isZero());
			}
			get(url + "/membership");
			await().until(() -> meters.get("http.server.requests").timer().count() == 2);
			assertThat(meters.get("http.server.requests").timers())
				.allSatisfy((timer) -> assertThat(timer.getId().getTag("uri")).isEqualTo("/membership"));
		}
	}

	@Test
	void warnsAboutPathConflictWithEndpoint(CapturedOutput output) {
		try (ConfigurableApplicationContext application = start("test.needs=actuator,json",
				"management.endpoints.web.base-path=/", "management.endpoints.web.exposure.include=membership")) {
			assertThat(output).contains("membership.dashboard.path=/membership", "Actuator web endpoint 'membership'");
			assertThat(get(DashboardApplication.url(application) + "/membership").body()).startsWith("{");
		}
	}

	private ConfigurableApplicationContext start(String... properties) {
		return DashboardApplication.start(WebApplicationType.REACTIVE, Application.class, this.mesh, properties);
	}

	private HttpResponse<String> get(String url) {
		return this.client.sendAsync(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString()).join();
	}

	@Configuration(proxyBeanMethods = false)
	@Import(DashboardApplication.class)
	static class Application {

		@Bean
		WebFilter filter() {
			return (exchange, chain) -> {
				if (exchange.getRequest().getQueryParams().containsKey("forbidden")) {
					exchange.getResponse().setStatusCode(HttpStatus.FORBIDDEN);
					return exchange.getResponse().setComplete();
				}
				return chain.filter(exchange);
			};
		}

		@Bean
		@Profile("redirect")
		UrlHandlerFilter redirectingFilter() {
			return UrlHandlerFilter.trailingSlashHandler("/**").redirect(HttpStatus.PERMANENT_REDIRECT).build();
		}

		@Bean
		@Profile("wrap")
		UrlHandlerFilter wrappingFilter() {
			return UrlHandlerFilter.trailingSlashHandler("/**").mutateRequest().build();
		}

	}

}
