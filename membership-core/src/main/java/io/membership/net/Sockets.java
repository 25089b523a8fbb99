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
	private static final Duration ACCEPT_BACKOFF = Duration.ofSeconds(1);

	private static final int BACKLOG = 256;

	private Sockets() {
	}

	/**
	 * Listens on a TCP port. Accepts one connection per loop iteration, so that a flood
	 * of connections cannot starve other tasks.
	 * @param handler handles each accepted connection, which is closed if the handler
	 * throws
	 */
	static ServerSocketChannel listen(EventLoopTenant loop, InetSocketAddress address, ConnectionHandler handler)
			throws IOException {
		ServerSocketChannel server = ServerSocketChannel.open();
		try {
			server.configureBlocking(false);
			server.bind(address, BACKLOG);
			CloseOnExec.markAsync(server.socket().getLocalPort());
			registerAccept(loop, server, handler);
			return server;
		}
		catch (IOException | RuntimeException ex) {
			close(server);
			throw ex;
		}
	}

	private static void registerAccept(EventLoopTenant loop, ServerSocketChannel server, ConnectionHandler handler) {
		if (server.isOpen()) {
			loop.register(server, SelectionKey.OP_ACCEPT, () -> accept(loop, server, handler));
		}
	}

	private static void accept(EventLoopTenant loop, ServerSocketChannel server, ConnectionHandler handler) {
		SocketChannel next = null;
		try {
			next = server.accept();
			if (next != null) {
				next.configureBlocking(false);
				handler.handle(next);
			}
		}
		catch (IOException | RuntimeException ex) {
			logger.debug("Failed to accept an incoming TCP connection", ex);
			close(next);
			if (next == null && server.isOpen()) {
				// After a failed accept, the selector reports the socket as ready again
				// at once. Stop accepting for a while to avoid a busy loop
				loop.register(server, 0, () -> {
				});
				loop.schedule(ACCEPT_BACKOFF, () -> registerAccept(loop, server, handler));
			}
		}
	}

	/**
	 * Starts connecting. One of the two callbacks runs later, unless the socket is closed
	 * first.
	 * @param from the address that the node is bound to
	 * @param onConnected called on success; must register the channel for its next
	 * operation
	 * @param onFailure called with the cause after the socket was closed
	 * @throws IOException if no file descriptor or no route is available
	 */
	static SocketChannel connect(EventLoopTenant loop, InetSocketAddress from, InetSocketAddress to,
			ConnectionHandler onConnected, Consumer<Exception> onFailure) throws IOException {
		SocketChannel channel = SocketChannel.open();
		try {
			channel.configureBlocking(false);
			// Set SO_REUSEADDR, so that this connection does not block a server's port.
			// The kernel picks a random local port for the connection. A server that
			// starts later may need that same port
			channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
			bindToNodeAddress(channel, from);
			loop.register(channel, channel.connect(to) ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT,
					() -> finishConnect(channel, onConnected, onFailure));
			return channel;
		}
		catch (IOException | RuntimeException ex) {
			close(channel);
			throw new IOException("Failed to connect to " + to, ex);
		}
	}

	private static void finishConnect(SocketChannel channel, ConnectionHandler onConnected,
			Consumer<Exception> onFailure) {
		try {
			if (channel.finishConnect()) {
				// If the destination is an unused port on this host, the kernel may pick
				// that same port as the source port. The socket then connects to itself
				// (RFC 9293 §3.5)
				if (channel.getLocalAddress().equals(channel.getRemoteAddress())) {
					throw new ConnectException(
							"The TCP connection failed, because nothing is listening on the destination port");
				}
				onConnected.handle(channel);
			}
		}
		catch (IOException | RuntimeException ex) {
			close(channel);
			onFailure.accept(ex);
		}
	}

	/**
	 * Binds an outgoing socket to the node's IP address and an ephemeral port. If the
	 * node listens on the wildcard address, the socket stays unbound and the kernel
	 * chooses the address.
	 */
	static void bindToNodeAddress(NetworkChannel channel, InetSocketAddress nodeAddress) throws IOException {
		if (!nodeAddress.getAddress().isAnyLocalAddress()) {
			channel.bind(new InetSocketAddress(nodeAddress.getAddress(), 0));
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
	interface ConnectionHandler {

		void handle(SocketChannel connection) throws IOException;

	}

}
