package io.membership.spring.boot.autoconfigure.dashboard;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.MemberUri;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.filter.ShallowEtagHeaderFilter;
import org.springframework.web.filter.UrlHandlerFilter;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.util.ContentCachingResponseWrapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the dashboard together with servlet filters, interceptors, other handlers and
 * custom base paths.
 */
@Timeout(60)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ServletDashboardIntegrationTests {

	private final HttpClient client = HttpClient.newBuilder().followRedirects(Redirect.NORMAL).build();

	private final StubCluster mesh = new StubCluster();

	@AfterEach
	void close() {
		this.mesh.close();
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.profiles.active=etag", "spring.profiles.active=caching",
			"spring.profiles.active=copying", "spring.profiles.active=etag,caching,copying",
			"server.compression.enabled=true server.compression.mime-types=text/event-stream server.compression.min-response-size=1" })
	void noFilterHoldsBackEvents(String properties) {
		try (ConfigurableApplicationContext application = start(properties.split(" "));
				SseTestClient stream = SseTestClient.open(DashboardApplication.url(application), null)) {
			await().until(() -> !stream.events().isEmpty());
			MemberUri uri = StubCluster.uri(2);
			this.mesh.grow(2);
			await().until(
					() -> stream.events().stream().anyMatch((event) -> event.data().contains(uri + "\",\"status\"")));
			assertThat(stream.response().headers().firstValue("X-Late")).isPresent();
		}
	}

	@ParameterizedTest
	@CsvSource({ "'',/membership", "spring.profiles.active=redirect,/membership",
			"spring.profiles.active=wrap,/membership", "server.servlet.context-path=/shop,/shop/membership",
			"spring.mvc.servlet.path=/api,/api/membership", "membership.dashboard.path=mesh/,/mesh",
			"membership.dashboard.path=/,''" })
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
	void interceptorsApply() {
		try (ConfigurableApplicationContext application = start()) {
			Interceptor interceptor = application.getBean(Interceptor.class);
			get(DashboardApplication.url(application) + "/membership");
			await().untilAsserted(
					() -> assertThat(interceptor.seen).containsExactly("before /membership", "after /membership"));
			interceptor.seen.clear();
			try (SseTestClient stream = SseTestClient.open(DashboardApplication.url(application), null)) {
				await().untilAsserted(() -> assertThat(interceptor.seen).containsExactly("before /membership/events",
						"after /membership/events"));
				assertThat(stream.response().statusCode()).isEqualTo(200);
			}
			assertThat(get(DashboardApplication.url(application) + "/membership?forbidden").statusCode())
				.isEqualTo(403);
		}
	}

	@Test
	void eventStreamIsExcludedFromRequestMetrics() {
		try (ConfigurableApplicationContext application = start("server.servlet.context-path=/shop",
				"test.needs=metrics", "management.metrics.observations.include-active-long-task-timer=true")) {
			MeterRegistry meters = application.getBean(MeterRegistry.class);
			String url = DashboardApplication.url(application) + "/shop";
			try (SseTestClient stream = SseTestClient.open(url, null)) {
				await().until(() -> !stream.events().isEmpty());
				get(url + "/membership");
				await().untilAsserted(() -> assertThat(requests(meters)).containsExactly("/membership"));
				assertThat(meters.get("http.server.requests.active").longTaskTimers())
					.allSatisfy((timer) -> assertThat(timer.activeTasks()).isZero());
			}
			get(url + "/membership");
			await().until(() -> meters.get("http.server.requests").timer().count() == 2);
			assertThat(requests(meters)).containsExactly("/membership");
		}
	}

	private static List<String> requests(MeterRegistry meters) {
		return meters.find("http.server.requests")
			.timers()
			.stream()
			.map(Meter::getId)
			.map((id) -> id.getTag("uri"))
			.toList();
	}

	@Test
	void warnsAboutPathConflictWithEndpoint(CapturedOutput output) {
		String property = "management.endpoints.web.base-path=/";
		String exposed = "management.endpoints.web.exposure.include=membership";
		try (ConfigurableApplicationContext application = start("test.needs=actuator,json", property, exposed)) {
			assertThat(output).contains("membership.dashboard.path=/membership", "Actuator web endpoint 'membership'",
					"Set another path, such as /cluster");
			assertThat(get(DashboardApplication.url(application) + "/membership").body()).startsWith("{");
		}
		int outputLength = output.getOut().length();
		try (ConfigurableApplicationContext application = start("test.needs=actuator,json", property, exposed,
				"membership.dashboard.path=/mesh")) {
			assertThat(output.getOut().substring(outputLength)).doesNotContain("membership.dashboard.path");
			assertThat(get(DashboardApplication.url(application) + "/mesh").body()).contains("<title>Membership");
		}
	}

	@Test
	void applicationHandlerKeepsConflictingPath(CapturedOutput output) {
		try (ConfigurableApplicationContext application = start("spring.profiles.active=gym")) {
			assertThat(output).contains("membership.dashboard.path=/membership", "Gym#card", "/membership/state");
			assertThat(get(DashboardApplication.url(application) + "/membership/state").body()).isEqualTo("card state");
		}
	}

	@Test
	void dashboardTakesPrecedenceOverCatchAllHandler(CapturedOutput output) {
		try (ConfigurableApplicationContext application = start("spring.profiles.active=single-page")) {
			assertThat(output).doesNotContain("membership.dashboard.path");
			assertThat(get(DashboardApplication.url(application) + "/membership").body()).contains("<title>Membership");
			assertThat(get(DashboardApplication.url(application) + "/other").body()).isEqualTo("single page");
		}
	}

	private ConfigurableApplicationContext start(String... properties) {
		return DashboardApplication.start(WebApplicationType.SERVLET, Application.class, this.mesh, properties);
	}

	private HttpResponse<String> get(String url) {
		return this.client.sendAsync(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString()).join();
	}

	@Configuration(proxyBeanMethods = false)
	@Import({ DashboardApplication.class, Interceptor.class, Gym.class, SinglePage.class })
	static class Application {

		@Bean
		@Profile("etag")
		ShallowEtagHeaderFilter etagFilter() {
			return new ShallowEtagHeaderFilter();
		}

		/** Buffers responses, as logging filters do. */
		@Bean
		@Profile("caching")
		Filter cachingFilter() {
			return (request, response, chain) -> {
				ContentCachingResponseWrapper cache = new ContentCachingResponseWrapper((HttpServletResponse) response);
				chain.doFilter(request, cache);
				cache.copyBodyToResponse();
			};
		}

		/** Buffers responses and does not support non-blocking I/O. */
		@Bean
		@Profile("copying")
		Filter copyingFilter() {
			return (request, response, chain) -> {
				BufferingResponse copy = new BufferingResponse((HttpServletResponse) response);
				chain.doFilter(request, copy);
				if (copy.content.size() > 0) {
					response.getOutputStream().write(copy.content.toByteArray());
				}
			};
		}

		/** Sets a header when the response is committed, as Spring Security does. */
		@Bean
		Filter lateFilter() {
			return (request, response, chain) -> chain.doFilter(request,
					new HttpServletResponseWrapper((HttpServletResponse) response) {
						@Override
						public void flushBuffer() throws IOException {
							setHeader("X-Late", "yes");
							super.flushBuffer();
						}
					});
		}

		@Bean
		@Profile("redirect")
		UrlHandlerFilter redirectingFilter() {
			return UrlHandlerFilter.trailingSlashHandler("/**").redirect(HttpStatus.PERMANENT_REDIRECT).build();
		}

		@Bean
		@Profile("wrap")
		UrlHandlerFilter wrappingFilter() {
			return UrlHandlerFilter.trailingSlashHandler("/**").wrapRequest().build();
		}

	}

	private static final class BufferingResponse extends HttpServletResponseWrapper {

		private final ByteArrayOutputStream content = new ByteArrayOutputStream();

		private BufferingResponse(HttpServletResponse response) {
			super(response);
		}

		@Override
		public ServletOutputStream getOutputStream() {
			return new ServletOutputStream() {

				@Override
				public void write(int b) {
					BufferingResponse.this.content.write(b);
				}

				@Override
				public boolean isReady() {
					return false;
				}

				@Override
				public void setWriteListener(WriteListener listener) {
					// Deliberately unsupported, as in many hand-written wrappers
				}

			};
		}

	}

	static class Interceptor implements HandlerInterceptor, WebMvcConfigurer {

		private final List<String> seen = new CopyOnWriteArrayList<>();

		@Override
		public void addInterceptors(InterceptorRegistry registry) {
			registry.addInterceptor(this);
		}

		@Override
		public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
			this.seen.add("before " + request.getRequestURI());
			if (request.getParameter("forbidden") != null) {
				response.setStatus(HttpStatus.FORBIDDEN.value());
				return false;
			}
			return true;
		}

		@Override
		public void afterCompletion(HttpServletRequest request, HttpServletResponse response, Object handler,
				Exception ex) {
			this.seen.add("after " + request.getRequestURI());
		}

	}

	@RestController
	@Profile("gym")
	static class Gym {

		@GetMapping("/membership/{card}")
		String card(@PathVariable String card) {
			return "card " + card;
		}

	}

	@RestController
	@Profile("single-page")
	static class SinglePage {

		@GetMapping({ "/{path}", "/**" })
		String index() {
			return "single page";
		}

	}

}
