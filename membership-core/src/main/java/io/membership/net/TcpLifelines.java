package io.membership.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

import io.membership.swim.Cancellable;
import io.membership.swim.LifelineListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lifelines over TCP. Nobody ever sends anything: whoever does is a stranger, and is
 * disconnected. Two members watch a node, some more for a moment while members come and
 * go, and many nodes may share an address; so there is room for a few connections from
 * each address, and for some in all.
 */
final class TcpLifelines implements LifelinePort {

	static final int MOST_ACCEPTED = 64;

	static final int MOST_PER_ADDRESS = 16;

	private static final Logger logger = LoggerFactory.getLogger(TcpLifelines.class);

	private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

	/** While a mesh gathers, members themselves may fill the port for a moment. */
	private static final Duration CROWDED_FOR = Duration.ofSeconds(5);

	/** How long to accept nobody when no more descriptors are left. */
	private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

	/**
	 * In seconds, after how much silence the systems ask each other whether there is
	 * still a connection, how often they repeat that, and how many times. Firewalls
	 * forget connections that are silent for some minutes.
	 */
	private static final Map<String, Integer> KEEP_ALIVE = Map.of("TCP_KEEPIDLE", 60, "TCP_KEEPINTERVAL", 10,
			"TCP_KEEPCOUNT", 3);

	private final EventLoopTenant loop;

	private final Predicate<InetAddress> isAllowed;

	private final Duration crowdedFor;

	private final Set<Line> lines = new HashSet<>();

	private final Map<SocketChannel, InetAddress> accepted = new HashMap<>();

	private @Nullable ServerSocketChannel server;

	private @Nullable InetSocketAddress address;

	private boolean closed;

	/** Whether a warning of a full port is due, or was given since it was half empty. */
	private boolean crowded;

	private Cancellable crowdCheck = () -> {
	};

	/**
	 * Creates lifelines.
	 * @param loop watches their sockets
	 * @param isAllowed whether somebody at an address may connect to this node
	 */
	TcpLifelines(EventLoopTenant loop, Predicate<InetAddress> isAllowed) {
		this(loop, isAllowed, CROWDED_FOR);
	}

	TcpLifelines(EventLoopTenant loop, Predicate<InetAddress> isAllowed, Duration crowdedFor) {
		this.crowdedFor = crowdedFor;
		this.loop = loop;
		this.isAllowed = isAllowed;
	}

	// Those of others

	@Override
	public boolean listen(InetSocketAddress wish) {
		if (this.server != null && wish.equals(this.address)) {
			return true;
		}
		stopListening();
		ServerSocketChannel channel = null;
		try {
			channel = ServerSocketChannel.open();
			channel.configureBlocking(false);
			channel.bind(wish, MOST_ACCEPTED);
			listen(channel);
			this.server = channel;
			this.address = wish;
			return true;
		}
		catch (IOException | RuntimeException ex) {
			logger.warn("No lifelines, because TCP port {} cannot be bound: {}. Probes notice who is gone",
					wish.getPort(), ex.getMessage());
			close(channel);
			return false;
		}
	}

	private void listen(ServerSocketChannel channel) {
		this.loop.register(channel, SelectionKey.OP_ACCEPT, () -> accept(channel));
	}

	@Override
	public void stopListening() {
		close(this.server);
		this.server = null;
		this.accepted.keySet().forEach(TcpLifelines::close);
		this.accepted.clear();
		this.crowded = false;
	}

	/** One in each turn, so that whoever connects all the time holds up nobody. */
	private void accept(ServerSocketChannel listening) {
		try {
			SocketChannel next = listening.accept();
			if (next != null) {
				welcome(next);
			}
		}
		catch (IOException ex) {
			logger.debug("No lifeline is accepted for {}", PAUSE_AFTER_FAILURE, ex);
			pause(listening);
		}
	}

	/** The port remains ready for what failed, and would be tried all the time. */
	private void pause(ServerSocketChannel listening) {
		if (listening.isOpen()) {
			this.loop.register(listening, 0, () -> {
			});
			this.loop.schedule(PAUSE_AFTER_FAILURE, () -> {
				if (listening.isOpen()) {
					listen(listening);
				}
			});
		}
	}

	private void welcome(SocketChannel channel) {
		try {
			InetAddress from = ((InetSocketAddress) channel.getRemoteAddress()).getAddress();
			if (!this.isAllowed.test(from) || !hasRoomFor(from)) {
				close(channel);
				return;
			}
			prepare(channel);
			this.accepted.put(channel, from);
			watchRoom();
			// Whatever there is to read, even if it is the end
			this.loop.register(channel, SelectionKey.OP_READ, () -> {
				this.accepted.remove(channel);
				close(channel);
			});
		}
		catch (IOException | RuntimeException ex) {
			logger.debug("A lifeline was not accepted", ex);
			this.accepted.remove(channel);
			close(channel);
		}
	}

	private void watchRoom() {
		if (this.accepted.size() <= MOST_ACCEPTED / 2) {
			this.crowded = false;
		}
		else if (this.accepted.size() == MOST_ACCEPTED && !this.crowded) {
			this.crowded = true;
			this.crowdCheck.cancel();
			this.crowdCheck = this.loop.schedule(this.crowdedFor, this::warnIfCrowded);
		}
	}

	private void warnIfCrowded() {
		this.crowded = this.accepted.size() > MOST_ACCEPTED / 2;
		if (this.crowded) {
			logger.warn(
					"Connections from {} fill the TCP port of lifelines at {}, so only probes may notice the end"
							+ " of this node. Let only members reach it, by a firewall or membership.allowed-networks",
					this.accepted.values().stream().map(InetAddress::getHostAddress).distinct().sorted().toList(),
					this.address);
		}
	}

	private boolean hasRoomFor(InetAddress from) {
		return this.accepted.size() < MOST_ACCEPTED
				&& this.accepted.values().stream().filter(from::equals).count() < MOST_PER_ADDRESS;
	}

	// Its own

	@Override
	public Cancellable open(InetSocketAddress from, InetSocketAddress to, LifelineListener whenOver) {
		Line line = new Line(whenOver);
		if (!this.closed) {
			this.lines.add(line);
			line.connect(from, to);
		}
		return line::end;
	}

	private static void prepare(SocketChannel channel) throws IOException {
		channel.configureBlocking(false);
		channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
		for (SocketOption<?> option : channel.supportedOptions()) {
			Integer seconds = KEEP_ALIVE.get(option.name());
			if (seconds != null) {
				set(channel, option, seconds);
			}
		}
	}

	/** These options are of a module that is not in every runtime image. */
	@SuppressWarnings("unchecked")
	private static void set(SocketChannel channel, SocketOption<?> option, int value) throws IOException {
		channel.setOption((SocketOption<Integer>) option, value);
	}

	private static void close(@Nullable Channel channel) {
		if (channel != null) {
			try {
				channel.close();
			}
			catch (IOException ex) {
				logger.debug("Closing the socket of a lifeline failed", ex);
			}
		}
	}

	/** Returns how many connections of others there are. */
	int accepted() {
		return this.accepted.size();
	}

	@Override
	public void close() {
		this.closed = true;
		stopListening();
		Set.copyOf(this.lines).forEach(Line::end);
	}

	/** A connection to another node, from the first attempt to its end. */
	private final class Line {

		private final LifelineListener whenOver;

		private @Nullable SocketChannel channel;

		private Cancellable timeout = () -> {
		};

		private boolean connected;

		Line(LifelineListener whenOver) {
			this.whenOver = whenOver;
		}

		/** Shares the address that the node is bound to, unless that is the wildcard. */
		void connect(InetSocketAddress from, InetSocketAddress to) {
			this.timeout = TcpLifelines.this.loop.schedule(CONNECT_TIMEOUT, this::over);
			try {
				SocketChannel connecting = SocketChannel.open();
				this.channel = connecting;
				prepare(connecting);
				if (!from.getAddress().isAnyLocalAddress()) {
					connecting.bind(new InetSocketAddress(from.getAddress(), 0));
				}
				if (connecting.connect(to)) {
					finish(connecting);
				}
				else {
					TcpLifelines.this.loop.register(connecting, SelectionKey.OP_CONNECT, () -> finish(connecting));
				}
			}
			catch (IOException | RuntimeException ex) {
				fail(ex);
			}
		}

		private void finish(SocketChannel connecting) {
			try {
				if (connecting.finishConnect()) {
					refuseMyself(connecting);
					this.timeout.cancel();
					this.connected = true;
					TcpLifelines.this.loop.register(connecting, SelectionKey.OP_READ, () -> read(connecting));
				}
			}
			catch (IOException | RuntimeException ex) {
				fail(ex);
			}
		}

		/**
		 * Where nobody listens, a connection within one host may by chance begin at the
		 * port to which it leads, and so with itself (RFC 9293 §3.5).
		 */
		private static void refuseMyself(SocketChannel connection) throws IOException {
			if (connection.getLocalAddress().equals(connection.getRemoteAddress())) {
				throw new IOException("Connected to itself");
			}
		}

		private void read(SocketChannel connection) {
			try {
				if (connection.read(ByteBuffer.allocate(1)) == 0) {
					return;
				}
			}
			catch (IOException ex) {
				logger.debug("A lifeline broke", ex);
			}
			over();
		}

		private void fail(Exception why) {
			logger.debug("No lifeline", why);
			this.timeout.cancel();
			this.timeout = TcpLifelines.this.loop.schedule(Duration.ZERO, this::over);
		}

		private void over() {
			if (TcpLifelines.this.lines.contains(this)) {
				end();
				this.whenOver.over(this.connected);
			}
		}

		void end() {
			this.timeout.cancel();
			TcpLifelines.close(this.channel);
			TcpLifelines.this.lines.remove(this);
		}

	}

}
