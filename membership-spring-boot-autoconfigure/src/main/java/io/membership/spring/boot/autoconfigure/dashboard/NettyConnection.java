package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import reactor.netty.Connection;
import reactor.netty.http.server.HttpServerResponse;

import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;

/**
 * Closes Reactor Netty connections whose client does not read the end of the response.
 * Reactor Netty would otherwise wait indefinitely and block a graceful shutdown.
 */
final class NettyConnection {

	private static final long PATIENCE_SECONDS = 1;

	private NettyConnection() {
	}

	/**
	 * Closes the connection unless the client reads the rest of the completed response
	 * within the timeout.
	 */
	static void endSoon(ServerHttpResponse response) {
		Object server = ServerHttpResponseDecorator.getNativeResponse(response);
		if (server.getClass().getName().startsWith("reactor.netty.")) {
			Netty.endSoon(server);
		}
	}

	/**
	 * Isolates the Reactor Netty types, so that they are loaded only if Reactor Netty is
	 * in use.
	 */
	private static final class Netty {

		static void endSoon(Object response) {
			((HttpServerResponse) response).withConnection((connection) -> {
				Future<?> unused = connection.channel()
					.eventLoop()
					.schedule(() -> closeUnlessEnded(connection), PATIENCE_SECONDS, TimeUnit.SECONDS);
			});
		}

		/**
		 * Leaves the connection open if the response has ended, because keep-alive may
		 * have reused it for another request.
		 */
		private static void closeUnlessEnded(Connection answer) {
			if (!answer.isDisposed()) {
				Future<?> unused = answer.channel().close();
			}
		}

	}

}
