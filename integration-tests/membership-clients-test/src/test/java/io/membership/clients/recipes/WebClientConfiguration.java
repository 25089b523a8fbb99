package io.membership.clients.recipes;

import java.time.Duration;

import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.webclient.WebClientCustomizer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpMethod;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;

@Configuration
class WebClientConfiguration {

	@Bean
	@LoadBalanced
	WebClient.Builder loadBalancedWebClient(ObjectProvider<WebClientCustomizer> customizers) {
		Retry twice = Retry.fixedDelay(2, Duration.ofMillis(100))
			.filter(WebClientRequestException.class::isInstance)
			.onRetryExhaustedThrow((retry, last) -> last.failure());
		WebClient.Builder builder = WebClient.builder()
			.filter((request, next) -> HttpMethod.GET.equals(request.method())
					? Mono.defer(() -> next.exchange(request)).retryWhen(twice) : next.exchange(request));
		customizers.orderedStream().forEach((customizer) -> customizer.customize(builder));
		return builder;
	}

}
