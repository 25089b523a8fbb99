package io.membership.sample.shop.storefront;

import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.web.client.RestClient;

/**
 * Provides an HTTP client that resolves service names in the cluster. Its timeouts and
 * retries are in {@code application.yml}.
 */
@Configuration(proxyBeanMethods = false)
@Profile("!inventory")
class StorefrontConfiguration {

	@Bean(defaultCandidate = false)
	@LoadBalanced
	RestClient.Builder loadBalancedRestClientBuilder(RestClientBuilderConfigurer configurer) {
		return configurer.configure(RestClient.builder());
	}

}
