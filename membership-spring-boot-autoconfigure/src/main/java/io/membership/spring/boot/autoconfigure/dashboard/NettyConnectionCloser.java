package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import reactor.netty.Connection;
import reactor.netty.http.server.HttpServerResponse;

import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;
import org.springframework.util.ClassUtils;

/**
 * Closes Reactor Netty connections whose client does not read the end of the response.
 * Reactor Netty would otherwise wait indefinitely and block a graceful shutdown.
 */
final class NettyConnectionCloser {

	private static final long CLOSE_TIMEOUT_SECONDS = 1;

	private static final boolean NETTY_PRESENT = ClassUtils.isPresent("reactor.netty.http.server.HttpServerResponse",
			NettyConnectionCloser.class.getClassLoader());

	private NettyConnectionCloser() {
	}

	/**
	 * Closes the connection unless the client reads the rest of the completed response
	 * within the timeout.
	 */
	static void closeAfterTimeout(ServerHttpResponse response) {
		Object server = ServerHttpResponseDecorator.getNativeResponse(response);
		if (NETTY_PRESENT && Netty.isResponse(server)) {
			Netty.closeAfterTimeout(server);
		}
	}

	/**
	 * Isolates the Reactor Netty types, so that they are loaded only if Reactor Netty is
	 * in use.
	 */
	private static final class Netty {

		static boolean isResponse(Object response) {
			return response instanceof HttpServerResponse;
		}

		static void closeAfterTimeout(Object response) {
			((HttpServerResponse) response).withConnection((connection) -> {
				Future<?> _ = connection.channel()
					.eventLoop()
					.schedule(() -> closeUnlessEnded(connection), CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
			});
		}

		/**
		 * Closes the connection if the response is still unfinished. If the response has
		 * finished, the connection is left open, because HTTP keep-alive may already have
		 * reused it for another request.
		 */
		private static void closeUnlessEnded(Connection connection) {
			if (!connection.isDisposed()) {
				Future<?> _ = connection.channel().close();
			}
		}

	}

}
