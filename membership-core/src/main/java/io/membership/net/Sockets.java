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
 * Opens and closes sockets that never block. To be used on the thread of the event loop.
 */
final class Sockets {

	private static final Logger logger = LoggerFactory.getLogger(Sockets.class);

	/** How long to accept nobody when no more descriptors are left. */
	private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

	private static final int BACKLOG = 256;

	private Sockets() {
	}

	/**
	 * Opens a TCP port. One connection is accepted in each turn, so that whoever connects
	 * all the time holds up nobody.
	 * @param welcome takes a connection, which is closed if that fails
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
			logger.debug("A connection was not accepted", ex);
			close(next);
			if (next == null && server.isOpen()) {
				// The port remains ready for what failed, and would be tried all the time
				loop.register(server, 0, () -> {
				});
				loop.schedule(PAUSE_AFTER_FAILURE, () -> watch(loop, server, welcome));
			}
		}
	}

	/**
	 * Begins to connect. Later one of the two is called, unless the socket is closed.
	 * @param from the address that the node is bound to
	 * @param whenConnected has to say what the loop waits for from then on
	 * @param whenFailed told why the socket was closed
	 * @throws IOException if there is no descriptor, or no route
	 */
	static SocketChannel connect(EventLoopTenant loop, InetSocketAddress from, InetSocketAddress to,
			Taker whenConnected, Consumer<Exception> whenFailed) throws IOException {
		SocketChannel channel = SocketChannel.open();
		try {
			channel.configureBlocking(false);
			// Otherwise no server could bind the port that this end has by chance
			channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
			share(channel, from);
			loop.register(channel, channel.connect(to) ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT,
					() -> finish(channel, whenConnected, whenFailed));
			return channel;
		}
		catch (IOException | RuntimeException ex) {
			close(channel);
			throw new IOException("No connection to " + to, ex);
		}
	}

	private static void finish(SocketChannel channel, Taker whenConnected, Consumer<Exception> whenFailed) {
		try {
			if (channel.finishConnect()) {
				// Where nobody listens, a connection within one host may by chance
				// begin at the port to which it leads (RFC 9293 §3.5)
				if (channel.getLocalAddress().equals(channel.getRemoteAddress())) {
					throw new ConnectException("Connected to itself");
				}
				whenConnected.take(channel);
			}
		}
		catch (IOException | RuntimeException ex) {
			close(channel);
			whenFailed.accept(ex);
		}
	}

	/** Lets a socket send from the node's address, unless that is the wildcard. */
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
			logger.debug("Closing a socket failed", ex);
		}
	}

	/** Takes a new connection. */
	@FunctionalInterface
	interface Taker {

		void take(SocketChannel connection) throws IOException;

	}

}
