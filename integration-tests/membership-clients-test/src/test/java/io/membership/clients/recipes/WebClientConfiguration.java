package io.membership.clients.recipes;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.webclient.WebClientCustomizer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableExchangeFilterFunctionLoadBalancerRetryPolicy;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableStatusCodeException;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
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
		WebClient.Builder builder = WebClient.builder();
		customizers.orderedStream().forEach((customizer) -> customizer.customize(builder));
		return builder;
	}

	@Bean
	LoadBalancerRetryPolicy.Factory retryOnlyGets(LoadBalancerClientFactory clients) {
		return (service) -> new RetryableExchangeFilterFunctionLoadBalancerRetryPolicy(clients.getProperties(service)) {
			@Override
			public boolean retryableException(Throwable ex) {
				return (ex instanceof WebClientRequestException failure) ? HttpMethod.GET.equals(failure.getMethod())
						: ex instanceof RetryableStatusCodeException;
			}
		};
	}

}
