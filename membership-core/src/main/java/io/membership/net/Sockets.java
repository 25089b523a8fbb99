package io.membership.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.Channel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Helper methods that open and close non-blocking sockets. Must be used on the event
 * loop's thread.
 */
final class Sockets {

	private static final Logger logger = LoggerFactory.getLogger(Sockets.class);

	/** How long to stop accepting connections after file descriptors run out. */
	private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

	private static final int BACKLOG = 256;

	private Sockets() {
	}

	/**
	 * Listens on a TCP port. Accepts one connection per loop iteration, so that a flood
	 * of connections cannot starve other tasks.
	 * @param welcome handles each accepted connection, which is closed if the handler
	 * throws
	 */
	static ServerSocketChannel listen(EventLoopTenant loop, InetSocketAddress address, Taker welcome)
			throws IOException {
		ServerSocketChannel server = ServerSocketChannel.open();
		try {
			server.configureBlocking(false);
			server.bind(address, BACKLOG);
			CloseOnExec.markSoon(server.socket().getLocalPort());
			watch(loop, server, welcome);
			return server;
		}
		catch (IOException | RuntimeException ex) {
			close(server);
			throw ex;
		}
	}

	private static void watch(EventLoopTenant loop, ServerSocketChannel server, Taker welcome) {
		if (server.isOpen()) {
			loop.register(server, SelectionKey.OP_ACCEPT, () -> accept(loop, server, welcome));
		}
	}

	private static void accept(EventLoopTenant loop, ServerSocketChannel server, Taker welcome) {
		SocketChannel next = null;
		try {
			next = server.accept();
			if (next != null) {
				next.configureBlocking(false);
				welcome.take(next);
			}
		}
		catch (IOException | RuntimeException ex) {
			logger.debug("Failed to accept a connection", ex);
			close(next);
			if (next == null && server.isOpen()) {
				// The socket stays ready after a failed accept, so back off to avoid a
				// busy loop
				loop.register(server, 0, () -> {
				});
				loop.schedule(PAUSE_AFTER_FAILURE, () -> watch(loop, server, welcome));
			}
		}
	}

	/**
	 * Starts connecting. One of the two callbacks runs later, unless the socket is closed
	 * first.
	 * @param from the address that the node is bound to
	 * @param whenConnected called on success; must register the channel for its next
	 * operation
	 * @param whenFailed called with the cause after the socket was closed
	 * @throws IOException if no file descriptor or no route is available
	 */
	static SocketChannel connect(EventLoopTenant loop, InetSocketAddress from, InetSocketAddress to,
			Taker whenConnected, Consumer<Exception> whenFailed) throws IOException {
		SocketChannel channel = SocketChannel.open();
		try {
			channel.configureBlocking(false);
			// Without this option, no server could bind this socket's ephemeral port
			channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
			share(channel, from);
			loop.register(channel, channel.connect(to) ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT,
					() -> finish(channel, whenConnected, whenFailed));
			return channel;
		}
		catch (IOException | RuntimeException ex) {
			close(channel);
			throw new IOException("Failed to connect to " + to, ex);
		}
	}

	private static void finish(SocketChannel channel, Taker whenConnected, Consumer<Exception> whenFailed) {
		try {
			if (channel.finishConnect()) {
				// A connection to a closed local port can connect to itself if its
				// ephemeral port happens to be the destination port (RFC 9293 §3.5)
				if (channel.getLocalAddress().equals(channel.getRemoteAddress())) {
					throw new ConnectException("The socket connected to itself");
				}
				whenConnected.take(channel);
			}
		}
		catch (IOException | RuntimeException ex) {
			close(channel);
			whenFailed.accept(ex);
		}
	}

	/**
	 * Binds a socket to the node's address and an ephemeral port, unless the address is
	 * the wildcard.
	 */
	static void share(NetworkChannel channel, InetSocketAddress own) throws IOException {
		if (!own.getAddress().isAnyLocalAddress()) {
			channel.bind(new InetSocketAddress(own.getAddress(), 0));
		}
	}

	static void close(@Nullable Channel channel) {
		try {
			if (channel != null) {
				channel.close();
			}
		}
		catch (IOException ex) {
			logger.debug("Failed to close a socket", ex);
		}
	}

	/** Handles a new connection. */
	@FunctionalInterface
	interface Taker {

		void take(SocketChannel connection) throws IOException;

	}

}
