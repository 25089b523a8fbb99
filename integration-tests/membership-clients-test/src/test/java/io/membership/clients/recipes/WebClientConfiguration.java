package io.membership.clients.recipes;

import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.reactive.function.client.WebClient;

@Configuration
class WebClientConfiguration {

	@Bean(defaultCandidate = false)
	@LoadBalanced
	WebClient.Builder loadBalancedWebClient(WebClient.Builder builder) {
		return builder;
	}

}
