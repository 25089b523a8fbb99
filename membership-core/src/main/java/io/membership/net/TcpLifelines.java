package io.membership.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

import io.membership.swim.Cancellable;
import io.membership.swim.LifelineListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements lifelines, which are idle TCP connections for crash detection. In the
 * handshake, the client sends the first half of the secret and the server replies with
 * the second half. This shows both ends that the peer is the expected node, not another
 * program or a proxy that accepts connections on its behalf. After the handshake, any
 * byte signals a graceful close.
 */
final class TcpLifelines implements LifelinePort {

	/**
	 * The maximum number of accepted connections that have not sent the secret yet. The
	 * oldest is closed first.
	 */
	static final int MOST_CALLERS = 16;

	private static final Logger logger = LoggerFactory.getLogger(TcpLifelines.class);

	/**
	 * The TCP keepalive idle time of the client. Keepalive probes keep the connection in
	 * firewall tables, from which Azure removes it after four minutes. Kernel timers may
	 * fire up to an eighth late.
	 */
	private static final Duration GUEST_SILENCE = Duration.ofSeconds(210);

	/**
	 * The TCP keepalive idle time of the server. It can be long, because a client reports
	 * a lost lifeline in a packet.
	 */
	private static final Duration HOST_SILENCE = Duration.ofHours(2);

	/** The interval between TCP keepalive probes. */
	private static final Duration REPETITION = Duration.ofSeconds(10);

	/** The number of unanswered keepalive probes that ends a connection. */
	private static final int QUESTIONS = 3;

	private final EventLoopTenant loop;

	private final Predicate<InetAddress> isAllowed;

	private final Duration patience;

	private final Set<Line> lines = new HashSet<>();

	/**
	 * Creates the transport.
	 * @param loop the event loop that watches the sockets
	 * @param isAllowed tests whether an address may connect to this node
	 * @param patience the handshake timeout
	 */
	TcpLifelines(EventLoopTenant loop, Predicate<InetAddress> isAllowed, Duration patience) {
		this.loop = loop;
		this.isAllowed = isAllowed;
		this.patience = patience;
	}

	@Override
	public Cancellable invite(InetSocketAddress own, long word, IntConsumer whenListening, LifelineListener listener) {
		Line line = new Line((int) word, (int) (word >>> Integer.SIZE), HOST_SILENCE, listener);
		line.attempt(() -> whenListening.accept(line.listen(own.getAddress())));
		return line;
	}

	@Override
	public Cancellable connect(InetSocketAddress own, InetSocketAddress to, long word, LifelineListener listener) {
		Line line = new Line((int) (word >>> Integer.SIZE), (int) word, GUEST_SILENCE, listener);
		line.attempt(() -> line.dial(own, to));
		return line;
	}

	@Override
	public void check(Cancellable line) {
		if (line instanceof Line open && this.lines.contains(open)) {
			open.attempt(open::check);
		}
	}

	@Override
	public void close() {
		Set.copyOf(this.lines).forEach(Line::end);
	}

	private static void keepAlive(SocketChannel channel, Duration silence) throws IOException {
		Map<String, Integer> values = Map.of("TCP_KEEPIDLE", (int) silence.toSeconds(), "TCP_KEEPINTERVAL",
				(int) REPETITION.toSeconds(), "TCP_KEEPCOUNT", QUESTIONS);
		channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
		for (SocketOption<?> option : channel.supportedOptions()) {
			Integer value = values.get(option.name());
			if (value != null) {
				set(channel, option, value);
			}
		}
	}

	/**
	 * Sets an option that was found by name, because its constant is in the optional
	 * module {@code jdk.net}.
	 */
	@SuppressWarnings("unchecked")
	private static void set(SocketChannel channel, SocketOption<?> option, int value) throws IOException {
		channel.setOption((SocketOption<Integer>) option, value);
	}

	@FunctionalInterface
	private interface SocketWork {

		void run() throws IOException;

	}

	/** One end of a lifeline, from the start of the handshake until it is closed. */
	private final class Line implements Cancellable {

		private final int toSay;

		private final int toHear;

		private final Duration silence;

		private final LifelineListener listener;

		private final List<SocketChannel> callers = new ArrayList<>();

		private @Nullable ServerSocketChannel server;

		private @Nullable SocketChannel connection;

		private Cancellable timeout;

		private boolean isChecked;

		Line(int toSay, int toHear, Duration silence, LifelineListener listener) {
			this.toSay = toSay;
			this.toHear = toHear;
			this.silence = silence;
			this.listener = listener;
			this.timeout = TcpLifelines.this.loop.schedule(TcpLifelines.this.patience, () -> over(false));
			TcpLifelines.this.lines.add(this);
		}

		int listen(InetAddress own) throws IOException {
			this.server = Sockets.listen(TcpLifelines.this.loop, new InetSocketAddress(own, 0), this::accept);
			return this.server.socket().getLocalPort();
		}

		private void accept(SocketChannel caller) {
			if (!TcpLifelines.this.isAllowed.test(caller.socket().getInetAddress())) {
				Sockets.close(caller);
				return;
			}
			this.callers.add(caller);
			if (this.callers.size() > MOST_CALLERS) {
				Sockets.close(this.callers.remove(0));
			}
			awaitWord(caller, () -> welcome(caller), () -> {
				this.callers.remove(caller);
				Sockets.close(caller);
			});
		}

		private void welcome(SocketChannel caller) throws IOException {
			this.callers.remove(caller);
			this.connection = caller;
			sayWord(caller);
			watch(caller);
		}

		void dial(InetSocketAddress own, InetSocketAddress to) throws IOException {
			this.connection = Sockets.connect(TcpLifelines.this.loop, own, to, (channel) -> {
				sayWord(channel);
				awaitWord(channel, () -> watch(channel), () -> over(false));
			}, this::fail);
		}

		private void sayWord(SocketChannel channel) throws IOException {
			channel.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, this.toSay));
		}

		private void awaitWord(SocketChannel channel, SocketWork whenRight, Runnable otherwise) {
			ByteBuffer heard = ByteBuffer.allocate(Integer.BYTES);
			TcpLifelines.this.loop.register(channel, SelectionKey.OP_READ, () -> {
				try {
					if (channel.read(heard) >= 0 && heard.hasRemaining()) {
						return;
					}
				}
				catch (IOException ex) {
					logger.debug("Failed to read the handshake secret of a lifeline", ex);
				}
				attempt((!heard.hasRemaining() && heard.getInt(0) == this.toHear) ? whenRight : otherwise::run);
			});
		}

		private void watch(SocketChannel channel) throws IOException {
			stopWaiting();
			keepAlive(channel, this.silence);
			CloseOnExec.markSoon(channel.socket().getLocalPort());
			TcpLifelines.this.loop.register(channel, SelectionKey.OP_READ, () -> {
				try {
					int read = channel.read(ByteBuffer.allocate(1));
					if (read != 0) {
						over(read < 0);
					}
				}
				catch (IOException ex) {
					logger.debug("A lifeline failed", ex);
					// A reset comes from the peer, but a timeout proves nothing about the
					// peer
					over(ex instanceof SocketException);
				}
			});
			this.listener.opened();
		}

		/**
		 * Shortens the keepalive idle time for long enough that the kernel detects a lost
		 * peer.
		 */
		void check() throws IOException {
			SocketChannel channel = this.connection;
			if (channel != null && !this.isChecked) {
				keepAlive(channel, REPETITION);
				this.timeout = TcpLifelines.this.loop.schedule(REPETITION.multipliedBy(QUESTIONS + 2), () -> {
					this.isChecked = false;
					attempt(() -> keepAlive(channel, this.silence));
				});
				this.isChecked = true;
			}
		}

		void attempt(SocketWork work) {
			try {
				work.run();
			}
			catch (IOException | RuntimeException ex) {
				fail(ex);
			}
		}

		/**
		 * Closes the lifeline. The listener is notified later, because the caller may not
		 * have received the handle yet.
		 */
		private void fail(Exception why) {
			logger.debug("Failed to set up a lifeline", why);
			cancel();
			this.timeout = TcpLifelines.this.loop.schedule(Duration.ZERO, () -> this.listener.over(false));
		}

		private void over(boolean broke) {
			cancel();
			this.listener.over(broke);
		}

		@Override
		public void cancel() {
			try {
				if (this.connection != null && this.connection.isConnected()) {
					this.connection.write(ByteBuffer.allocate(1));
				}
			}
			catch (IOException ex) {
				logger.trace("Failed to close a lifeline gracefully; the peer has already disconnected", ex);
			}
			end();
		}

		void end() {
			stopWaiting();
			Sockets.close(this.connection);
			TcpLifelines.this.lines.remove(this);
		}

		private void stopWaiting() {
			this.timeout.cancel();
			Sockets.close(this.server);
			this.server = null;
			this.callers.forEach(Sockets::close);
			this.callers.clear();
		}

	}

}
