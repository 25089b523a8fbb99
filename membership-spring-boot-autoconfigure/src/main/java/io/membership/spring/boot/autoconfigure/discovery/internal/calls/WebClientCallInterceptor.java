package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;

/**
 * Surrounds a call of a load-balanced {@code WebClient}, and each of its attempts. The
 * {@link WebClientFilterDecorator} applies the bean of this type, if there is one.
 */
public interface WebClientCallInterceptor {

	/**
	 * Makes a call.
	 * @param request the request, whose host is a service ID
	 * @param balancer the filter of Spring Cloud
	 * @param hasRetries whether that filter repeats calls itself
	 * @param next sends a request whose host is an instance
	 */
	Mono<ClientResponse> intercept(ClientRequest request, Balancer balancer, boolean hasRetries, ExchangeFunction next);

	/** Chooses an instance for a request, and passes both to a sender. */
	@FunctionalInterface
	interface Balancer {

		Mono<ClientResponse> exchange(ClientRequest request, Sender sender);

	}

	/** Makes one attempt. */
	@FunctionalInterface
	interface Sender {

		Mono<ClientResponse> send(ClientRequest request, @Nullable ServiceInstance instance);

	}

}
