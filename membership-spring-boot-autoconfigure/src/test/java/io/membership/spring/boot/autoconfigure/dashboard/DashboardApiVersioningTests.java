package io.membership.spring.boot.autoconfigure.dashboard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import io.membership.spring.boot.autoconfigure.history.MembershipHistoryAutoConfiguration;
import io.membership.spring.boot.autoconfigure.node.MembershipAutoConfiguration;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.accept.ApiVersionResolver;
import org.springframework.web.reactive.accept.AsyncApiVersionResolver;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.CorsRegistry;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.handler.MappedInterceptor;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the dashboard in an application that requires an API version in each request.
 */
class DashboardApiVersioningTests {

	private static final AutoConfigurations CONFIGURATIONS = AutoConfigurations.of(MembershipAutoConfiguration.class,
			MembershipHistoryAutoConfiguration.class, MembershipDashboardAutoConfiguration.class,
			WebMvcAutoConfiguration.class, WebFluxAutoConfiguration.class);

	private final List<String> intercepted = new ArrayList<>();

	@Test
	void servletDashboardNeedsNoVersionAndPassesEachInterceptorOnce() {
		WebMvcConfigurer configurer = new WebMvcConfigurer() {

			@Override
			public void addInterceptors(InterceptorRegistry registry) {
				registry.addInterceptor(new Interceptor("registered", DashboardApiVersioningTests.this.intercepted));
			}

		};
		new WebApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues(LoopbackCluster.properties("membership.dashboard.enabled=true",
					"spring.mvc.apiversion.use.header=X-Version"))
			.withBean(OrdersController.class)
			.withBean(WebMvcConfigurer.class, () -> configurer)
			.withBean(MappedInterceptor.class,
					() -> new MappedInterceptor(new String[] { "/**" }, new Interceptor("bean", this.intercepted)))
			.run((context) -> {
				MockMvcTester client = MockMvcTester.from(context);
				assertThat(client.get().uri("/membership/state")).hasStatusOk();
				assertThat(this.intercepted).containsExactly("bean", "registered");
				assertThat(client.get().uri("/orders")).hasStatus(400);
				assertThat(client.get().uri("/orders").header("X-Version", "1")).hasStatusOk();
			});
	}

	@Test
	void requestThatGetsTheDefaultVersionKeepsTheApplicationsCorsRules() {
		WebMvcConfigurer configurer = new WebMvcConfigurer() {

			@Override
			public void addCorsMappings(CorsRegistry registry) {
				registry.addMapping("/**");
			}

		};
		new WebApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues(LoopbackCluster.properties("membership.dashboard.enabled=true",
					"spring.mvc.apiversion.use.header=X-Version", "spring.mvc.apiversion.default=1"))
			.withBean(OrdersController.class)
			.withBean(WebMvcConfigurer.class, () -> configurer)
			.run((context) -> assertThat(MockMvcTester.from(context)
				.get()
				.uri("/membership/state")
				.header("Origin", "http://localhost:3000")).containsHeader("Access-Control-Allow-Origin"));
	}

	@Test
	void reactiveDashboardNeedsNoVersion() {
		new ReactiveWebApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues(LoopbackCluster.properties("membership.dashboard.enabled=true",
					"spring.webflux.apiversion.use.header=X-Version"))
			.withBean(OrdersController.class)
			.run((context) -> {
				WebTestClient client = client(context);
				client.get().uri("/membership/state").exchange().expectStatus().isOk();
				client.get().uri("/orders").exchange().expectStatus().isBadRequest();
				client.get().uri("/orders").header("X-Version", "1").exchange().expectStatus().isOk();
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.webflux.apiversion.default=1", "spring.webflux.apiversion.required=true" })
	void reactiveDashboardWorksWithAnAsynchronousResolver(String property) {
		AsyncApiVersionResolver resolver = (_) -> Mono.empty();
		new ReactiveWebApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues(LoopbackCluster.properties("membership.dashboard.enabled=true", property))
			.withBean(OrdersController.class)
			.withBean(ApiVersionResolver.class, () -> resolver)
			.run((context) -> client(context).get().uri("/membership/state").exchange().expectStatus().isOk());
	}

	private static WebTestClient client(ApplicationContext context) {
		return WebTestClient.bindToApplicationContext(context)
			.configureClient()
			.responseTimeout(Duration.ofMinutes(1))
			.build();
	}

	@RestController
	static class OrdersController {

		@GetMapping(path = "/orders", version = "1")
		String orders() {
			return "none";
		}

	}

	private record Interceptor(String name, List<String> calls) implements HandlerInterceptor {

		@Override
		public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
			this.calls.add(this.name);
			return true;
		}

	}

}
