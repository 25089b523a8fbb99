package io.membership.spring.boot.autoconfigure.discovery.internal.failover;

import java.net.URI;
import java.util.Map;

import io.micrometer.observation.Observation;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.NettyWriteResponseFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.filter.factory.RetryGatewayFilterFactory;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.core.Ordered;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebExchange;

/**
 * Applies the {@link FailoverRule} to Spring Cloud Gateway on WebFlux. That takes three
 * global filters, because the gateway's own filters must run between them. From the
 * outside in, they surround the writing of the response, the choice of an instance, and
 * one attempt.
 */
public final class GatewayFailover {

	private static final String CALL = FailoverCall.class.getName();

	private static final String RESPONSE = ResponseWatch.class.getName();

	private static final String URL = ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;

	private static final String OBSERVATION = ServerWebExchangeUtils.GATEWAY_OBSERVATION_ATTR;

	private static final String RETRY_ITERATION = RetryGatewayFilterFactory.RETRY_ITERATION_KEY;

	private static final int BALANCER_ORDER = ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER;

	private final FailoverRule rule;

	private final CallWatcher watcher;

	public GatewayFailover(FailoverRule rule, CallWatcher watcher) {
		this.rule = rule;
		this.watcher = watcher;
	}

	/** Ends a response that is being written, and answers an ended call with 502. */
	public GlobalFilter responseFilter() {
		return new OrderedFilter(NettyWriteResponseFilter.WRITE_RESPONSE_FILTER_ORDER - 1, this::respond);
	}

	/** Repeats a call. The route's filters have already run, and see only one attempt. */
	public GlobalFilter repetitionFilter() {
		return new OrderedFilter(BALANCER_ORDER - 1, this::call);
	}

	/** Ends an attempt that waits for its response. */
	public GlobalFilter attemptFilter() {
		return new OrderedFilter(BALANCER_ORDER + 1, this::attempt);
	}

	private Mono<Void> respond(ServerWebExchange exchange, GatewayFilterChain chain) {
		Mono<Void> loss = Mono.create((sink) -> {
			ResponseWatch response = new ResponseWatch(sink, Disposables.swap());
			sink.onDispose(response.current());
			// A circuit breaker's fallback can route the same exchange again
			if (exchange.getAttributes().put(RESPONSE, response) instanceof ResponseWatch abandoned) {
				abandoned.current().dispose();
			}
		});
		return Mono.firstWithSignal(loss, chain.filter(exchange))
			.onErrorMap(InstanceLostException.class,
					(ex) -> new ResponseStatusException(HttpStatus.BAD_GATEWAY, null, ex));
	}

	private Mono<Void> call(ServerWebExchange exchange, GatewayFilterChain chain) {
		Map<String, Object> attributes = exchange.getAttributes();
		if (!(attributes.get(URL) instanceof URI url) || !("lb".equals(url.getScheme())
				|| "lb".equals(attributes.get(ServerWebExchangeUtils.GATEWAY_SCHEME_PREFIX_ATTR)))) {
			attributes.remove(CALL);
			return chain.filter(exchange);
		}
		HttpHeaders headers = exchange.getRequest().getHeaders();
		// The gateway can read a request's body only once
		boolean hasBody = headers.getContentLength() > 0 || headers.containsHeader(HttpHeaders.TRANSFER_ENCODING);
		boolean isRepeatable = !"websocket".equalsIgnoreCase(headers.getUpgrade())
				&& !attributes.containsKey(RETRY_ITERATION);
		FailoverCall call = new FailoverCall(FailoverCall.isSafe(exchange.getRequest().getMethod()) && !hasBody,
				isRepeatable);
		attributes.put(CALL, call);
		return repeating(call, url, exchange, chain);
	}

	private Mono<Void> repeating(FailoverCall call, URI url, ServerWebExchange exchange, GatewayFilterChain chain) {
		return chain.filter(exchange).onErrorResume((ex) -> {
			if (!this.rule.tryRepeat(call, ex)) {
				return Mono.error(ex);
			}
			stopObservation(exchange, ex);
			ServerWebExchangeUtils.reset(exchange);
			exchange.getAttributes().put(URL, url);
			// A route's Retry filter then counts the repetition as its own first retry
			exchange.getAttributes().put(RETRY_ITERATION, 0);
			return repeating(call, url, exchange, chain);
		});
	}

	/** The gateway starts an observation for each attempt, but stops only the last. */
	private static void stopObservation(ServerWebExchange exchange, Throwable failure) {
		if (exchange.getAttributes().remove(OBSERVATION) instanceof Observation observation) {
			observation.error(failure).stop();
		}
	}

	private Mono<Void> attempt(ServerWebExchange exchange, GatewayFilterChain chain) {
		FailoverCall call = exchange.getAttribute(CALL);
		ResponseWatch response = exchange.getAttribute(RESPONSE);
		Response<ServiceInstance> choice = exchange
			.getAttribute(ServerWebExchangeUtils.GATEWAY_LOADBALANCER_RESPONSE_ATTR);
		if (call == null || response == null || choice == null) {
			return chain.filter(exchange);
		}
		// A Retry filter may have discarded the response of an earlier attempt
		response.current().update(null);
		Attempt attempt = this.rule.beginAttempt(call, choice.getServer());
		if (attempt == null) {
			return chain.filter(exchange);
		}
		Mono<Void> loss = Mono.create((sink) -> sink.onDispose(this.watcher.watchRequest(call, attempt, sink::error)));
		return Mono.firstWithSignal(chain.filter(call.isSafe() ? exchange : reportingWrites(exchange, call)), loss)
			.doOnSuccess((_) -> response.current().update(this.watcher.watchResponse(attempt, response.sink()::error)));
	}

	/** The gateway asks for the body when it has a connection, even for an empty one. */
	private static ServerWebExchange reportingWrites(ServerWebExchange exchange, FailoverCall call) {
		ServerHttpRequest request = new ServerHttpRequestDecorator(exchange.getRequest()) {

			@Override
			public Flux<DataBuffer> getBody() {
				call.recordWrite();
				return super.getBody();
			}

		};
		return exchange.mutate().request(request).build();
	}

	/**
	 * Connects an attempt that has a response with the outermost filter.
	 *
	 * @param sink fails the exchange
	 * @param current holds the watch of the latest response until the exchange ends
	 */
	private record ResponseWatch(MonoSink<Void> sink, Disposable.Swap current) {
	}

	private record OrderedFilter(int order, GlobalFilter delegate) implements GlobalFilter, Ordered {

		@Override
		public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
			return this.delegate.filter(exchange, chain);
		}

		@Override
		public int getOrder() {
			return this.order;
		}

	}

}
