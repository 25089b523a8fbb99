package io.membership.spring.boot.autoconfigure.dashboard;

import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import io.membership.Membership;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.client.ReactorResourceFactory;

/**
 * A test application that serves the dashboard for a stubbed cluster.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
class DashboardApplication {

	private static final Pattern FILE = Pattern.compile("=\"([\\w/]*dashboard\\.\\w+)\"");

	/**
	 * Gives each application its own Reactor threads. The first application to stop would
	 * shut down the global ones.
	 */
	@Bean
	ReactorResourceFactory reactorResources() {
		ReactorResourceFactory resources = new ReactorResourceFactory();
		resources.setUseGlobalResources(false);
		resources.setShutdownQuietPeriod(Duration.ZERO);
		return resources;
	}

	static ConfigurableApplicationContext start(StubCluster mesh, String... properties) {
		return start(WebApplicationType.SERVLET, mesh, properties);
	}

	static ConfigurableApplicationContext start(WebApplicationType type, StubCluster mesh, String... properties) {
		return start(type, DashboardApplication.class, mesh, properties);
	}

	/** Starts an application from a custom configuration class. */
	static ConfigurableApplicationContext start(WebApplicationType type, Class<?> source, StubCluster mesh,
			String... properties) {
		List<String> all = new ArrayList<>(
				List.of("server.port=0", "membership.dashboard.enabled=true", "test.needs="));
		all.addAll(List.of(properties));
		return new SpringApplicationBuilder(source).web(type)
			.properties(all.toArray(String[]::new))
			.initializers((context) -> ((GenericApplicationContext) context).registerBean("membership",
					Membership.class, mesh::membership))
			.run();
	}

	/** Returns the asset URLs of a page, resolved as a browser would resolve them. */
	static List<URI> filesOf(HttpResponse<String> page) {
		return FILE.matcher(page.body()).results().map((link) -> page.uri().resolve(link.group(1))).toList();
	}

	static String url(ConfigurableApplicationContext application) {
		return "http://localhost:" + application.getEnvironment().getProperty("local.server.port");
	}

}
