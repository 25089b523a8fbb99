package io.membership.spring.boot.autoconfigure.messages;

import java.nio.channels.ClosedChannelException;
import java.util.function.BooleanSupplier;

import reactor.core.publisher.Mono;

import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.util.StringUtils;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;

/**
 * Adjusts the responses of a WebFlux application that carry server-sent events. It asks
 * nginx not to hold events back until its buffer is full. It also treats an HTTP/2 stream
 * that the server has closed as a disconnected client, which Spring would log as an
 * error.
 * <p>
 * The filter covers every event stream. A topic's {@code Flux} cannot set the header
 * itself, because a controller may send other events before it subscribes to the topic.
 */
final class EventStreamWebFilter implements WebFilter {

	private static final String BUFFERING_HEADER = "X-Accel-Buffering";

	private static final String TOMCAT_STREAM_CLOSED = "org.apache.coyote.CloseNowException";

	private final BooleanSupplier isShuttingDown;

	EventStreamWebFilter(BooleanSupplier isShuttingDown) {
		this.isShuttingDown = isShuttingDown;
	}

	@Override
	public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
		ServerHttpResponse response = exchange.getResponse();
		response.beforeCommit(() -> Mono.fromRunnable(() -> disableBuffering(response)));
		return chain.filter(exchange).onErrorComplete((error) -> isEventStream(response) && isClosedByServer(error));
	}

	/**
	 * Netty uses an exception of the JDK, which the application can throw too. That
	 * exception therefore counts only during the shutdown.
	 */
	private boolean isClosedByServer(Throwable error) {
		return TOMCAT_STREAM_CLOSED.equals(error.getClass().getName())
				|| (error instanceof ClosedChannelException && this.isShuttingDown.getAsBoolean());
	}

	private static void disableBuffering(ServerHttpResponse response) {
		if (isEventStream(response) && !response.getHeaders().containsHeader(BUFFERING_HEADER)) {
			response.getHeaders().set(BUFFERING_HEADER, "no");
		}
	}

	private static boolean isEventStream(ServerHttpResponse response) {
		return StringUtils.startsWithIgnoreCase(response.getHeaders().getFirst(HttpHeaders.CONTENT_TYPE),
				MediaType.TEXT_EVENT_STREAM_VALUE);
	}

}
