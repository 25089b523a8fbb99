package io.membership.spring.boot.autoconfigure;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.test.web.servlet.client.RestTestClient;

/**
 * A test application that consists only of auto-configurations and uses free loopback
 * ports.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class TestApplication {

	/**
	 * Starts an application on Spring MVC.
	 * @param properties additional properties
	 * @return the application context
	 */
	public static ConfigurableApplicationContext run(String... properties) {
		return builder(WebApplicationType.SERVLET, properties).run();
	}

	/**
	 * Returns a builder for an application.
	 * @param type the type of web application
	 * @param properties additional properties
	 * @return a builder for further customization
	 */
	public static SpringApplicationBuilder builder(WebApplicationType type, String... properties) {
		return new SpringApplicationBuilder(TestApplication.class).web(type)
			.properties(LoopbackCluster.properties("server.port=0"))
			.properties(properties);
	}

	/**
	 * Returns an HTTP client for an application.
	 * @param application the running application
	 * @return a client with the application's base URL
	 */
	public static RestTestClient client(ApplicationContext application) {
		// Apache HttpClient would wait one second after each 503 and retry
		return RestTestClient.bindToServer(new SimpleClientHttpRequestFactory())
			.baseUrl("http://localhost:" + application.getEnvironment().getProperty("local.server.port"))
			.build();
	}

}
