package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import reactor.core.publisher.Mono;

import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;

/**
 * Reports the cancelled calls of the reactive gateway. Its {@code CircuitBreaker} filter
 * cancels a call that takes too long, and so does a client that disconnects. A call that
 * has not ended at the end of its exchange has been cancelled.
 */
public final class GatewayCancellationReporter implements WebFilter {

	private final CallTracker tracker;

	public GatewayCancellationReporter(CallTracker tracker) {
		this.tracker = tracker;
	}

	@Override
	public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
		Runnable report = () -> {
			if (exchange.getAttributes().get(CallTracker.GATEWAY_CALL) instanceof Call call) {
				this.tracker.onCancelled(call);
			}
		};
		return chain.filter(exchange).doOnTerminate(report).doOnCancel(report);
	}

}
