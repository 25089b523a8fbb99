package io.membership.shop;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.shop.Entry.Kind;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.client.RestClient;

/**
 * The application of the deployment tests, which uses all features at once. It runs as
 * the service {@code orders} or as the one {@code caller}, according to
 * {@code spring.application.name}. It may only use the API of the latest release, from
 * which the tests upgrade.
 */
@SpringBootApplication(proxyBeanMethods = false)
@EnableCaching
@EnableScheduling
public class ShopApplication {

	/** Starts an instance. */
	public static void main(String[] arguments) {
		System.setProperty("spring.config.location", "classpath:io/membership/shop/shop.properties");
		SpringApplication.run(ShopApplication.class, arguments);
	}

	/** The JDK's client does not repeat a POST request. */
	@Bean
	@LoadBalanced
	RestClient.Builder restClientBuilder() {
		JdkClientHttpRequestFactory requests = new JdkClientHttpRequestFactory(HttpClient.newBuilder()
			.version(HttpClient.Version.HTTP_1_1)
			.connectTimeout(Duration.ofSeconds(20))
			.build());
		requests.setReadTimeout(Duration.ofSeconds(50));
		return RestClient.builder().requestFactory((uri, method) -> {
			recordRoute(uri);
			return requests.createRequest(uri, method);
		});
	}

	private static void recordRoute(URI uri) {
		if (uri.getPath().startsWith(Orders.PATH)) {
			new Entry(Kind.ROUTED, uri.getPath().substring(Orders.PATH.length()), uri.getAuthority()).print();
		}
	}

	@EventListener
	void recordAddresses(ApplicationReadyEvent event) {
		ApplicationContext context = event.getApplicationContext();
		MemberUri member = context.getBean(Membership.class).myself().uri();
		String port = context.getEnvironment().getRequiredProperty("local.server.port");
		new Entry(Kind.READY, member.host() + ":" + port, member.toString()).print();
	}

}
