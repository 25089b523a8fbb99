package io.membership.net;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries packets over TCP as length-prefixed frames, as specified in
 * docs/maintainers/wire-protocol.md. Outgoing packets are queued only in the kernel's
 * send buffer.
 * <p>
 * Every connection begins with a handshake. Each end sends a magic number, and then waits
 * for the magic number of the other end before it sends anything else. The handshake is
 * needed because a successful connect does not prove that the peer is a running node. For
 * example, a proxy may accept connections for a dead node, or forged gossip may name an
 * unrelated server as a member.
 */
final class TcpPacketTransport implements StreamPort {

	/**
	 * The magic number of the handshake. Its last byte is the protocol version.
	 * <p>
	 * The value is harmless to a Tarantool database. A Tarantool member often uses one
	 * port number for both membership (UDP) and its database (TCP), so the database may
	 * receive this handshake. The database reads the four bytes as an incomplete length
	 * prefix. It then waits for more bytes, and logs no error.
	 */
	private static final int MAGIC = 0xCE4D4201;

	private static final int MAX_INCOMING = 256;

	private static final int RESERVED_FOR_UNVERIFIED = MAX_INCOMING / 4;

	/**
	 * The number of consecutive invalid frames after which a connection is closed.
	 * Without this limit, an attacker who floods many connections could keep the event
	 * loop busy and delay its timers.
	 */
	private static final int MAX_INVALID_FRAMES = 64;

	/** The memory limit for the incomplete frames of all connections. */
	private static final int MAX_BUFFERED_BYTES = 1 << 20;

	private static final int SEND_BUFFER_BYTES = 1 << 17;

	private static final int READS_PER_ITERATION = 64;

	private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

	/**
	 * The idle timeout of incoming connections. The sending node uses a shorter idle
	 * timeout, so the sending node normally closes an idle connection first.
	 */
	private static final long IDLE_TIMEOUT_NANOS = Duration.ofMinutes(1).toNanos();

	private static final Logger logger = LoggerFactory.getLogger(TcpPacketTransport.class);

	private final EventLoopTenant loop;

	private final Predicate<InetAddress> isAllowed;

	private final Set<SocketChannel> outgoing = new HashSet<>();

	private final Set<Incoming> incoming = new HashSet<>();

	private @Nullable ServerSocketChannel server;

	private Consumer<ByteStream> messageHandler = ByteStream::close;

	private int bufferedBytes;

	private boolean isSweepScheduled;

	TcpPacketTransport(EventLoopTenant loop, Predicate<InetAddress> isAllowed) {
		this.loop = loop;
		this.isAllowed = isAllowed;
	}

	@Override
	public void listen(InetSocketAddress address, Reader reader) throws IOException {
		this.server = Sockets.listen(this.loop, address, (channel) -> {
			if (!this.isAllowed.test(channel.socket().getInetAddress())) {
				channel.close();
				return;
			}
			sendHandshake(channel);
			Incoming accepted = new Incoming(channel, reader);
			this.loop.register(channel, SelectionKey.OP_READ, accepted::read);
			enforceLimits(MAX_INCOMING - 1);
			this.incoming.add(accepted);
			scheduleSweep();
		});
	}

	/**
	 * Closes incoming connections until the memory limit and the connection limit are
	 * met.
	 * <p>
	 * A connection is <em>unverified</em> until it has delivered a valid message.
	 * Unverified connections are normally closed first. However, a quarter of the
	 * connection limit is reserved for them, so that new members can still connect. If
	 * there are too many connections and that reserve is not full, a verified connection
	 * is closed.
	 */
	private void enforceLimits(int maxConnections) {
		while (this.bufferedBytes > MAX_BUFFERED_BYTES) {
			closeOneOf((connection) -> connection.frame != null);
		}
		while (this.incoming.size() > maxConnections) {
			long unverified = this.incoming.stream().filter((connection) -> !connection.isVerified).count();
			closeOneOf((connection) -> connection.isVerified || unverified >= RESERVED_FOR_UNVERIFIED);
		}
	}

	/**
	 * Closes one of the connections that match a filter. Connections that have never
	 * delivered a valid message are closed first. Within each group, the connection with
	 * the longest idle time is closed first.
	 */
	private void closeOneOf(Predicate<Incoming> candidates) {
		this.incoming.stream()
			.filter(candidates)
			.min(Comparator.comparing((Incoming connection) -> connection.isVerified)
				.thenComparingLong((connection) -> connection.lastMessageNanos))
			.orElseThrow()
			.close();
	}

	private void scheduleSweep() {
		if (!this.isSweepScheduled && !this.incoming.isEmpty()) {
			this.loop.schedule(SWEEP_INTERVAL, this::sweep);
			this.isSweepScheduled = true;
		}
	}

	private void sweep() {
		this.isSweepScheduled = false;
		boolean isAnyNew = false;
		for (Incoming connection : List.copyOf(this.incoming)) {
			isAnyNew |= connection.isNew;
			connection.isNew = false;
			if (System.nanoTime() - connection.lastMessageNanos > IDLE_TIMEOUT_NANOS) {
				connection.close();
			}
		}
		if (isAnyNew && this.server != null) {
			CloseOnExec.markAsync(this.server.socket().getLocalPort());
		}
		scheduleSweep();
	}

	@Override
	public void onMessageConnection(Consumer<ByteStream> handler) {
		this.messageHandler = handler;
	}

	@Override
	public Connection connect(InetSocketAddress from, InetSocketAddress to, Runnable onOpen, Runnable onClosed)
			throws IOException {
		return new Outgoing(from, to, onOpen, onClosed);
	}

	@Override
	public void close() {
		Sockets.close(this.server);
		this.server = null;
		List.copyOf(this.incoming).forEach(Incoming::close);
		this.outgoing.forEach(Sockets::close);
		this.outgoing.clear();
	}

	private static void sendHandshake(SocketChannel channel) throws IOException {
		write(channel, ByteBuffer.allocate(Integer.BYTES).putInt(MAGIC));
	}

	static void checkHandshake(ByteBuffer handshake) throws IOException {
		if (handshake.getInt(0) != MAGIC) {
			throw new IOException(
					"The program at the other end of the TCP connection sent an invalid handshake, so it is "
							+ "not a membership node");
		}
	}

	private static void write(SocketChannel channel, ByteBuffer content) throws IOException {
		channel.write(content.flip());
		if (content.hasRemaining()) {
			throw new IOException("The send buffer is full because the peer is not reading from its TCP connection");
		}
	}

	/** Reads into a buffer, and returns whether the buffer is full. */
	static boolean fill(SocketChannel channel, ByteBuffer buffer) throws IOException {
		if (channel.read(buffer) < 0) {
			throw new EOFException();
		}
		return !buffer.hasRemaining();
	}

	/** A connection on which this node sends packets. */
	private final class Outgoing implements Connection {

		private final ByteBuffer handshake = ByteBuffer.allocate(Integer.BYTES);

		private final SocketChannel channel;

		private final Runnable onClosed;

		Outgoing(InetSocketAddress from, InetSocketAddress to, Runnable onOpen, Runnable onClosed) throws IOException {
			this.onClosed = onClosed;
			this.channel = Sockets.connect(TcpPacketTransport.this.loop, from, to, (connected) -> {
				connected.setOption(StandardSocketOptions.TCP_NODELAY, true);
				connected.setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES);
				sendHandshake(connected);
				TcpPacketTransport.this.loop.register(connected, SelectionKey.OP_READ,
						() -> read(from.getPort(), onOpen));
			}, this::end);
			TcpPacketTransport.this.outgoing.add(this.channel);
		}

		/**
		 * Reads the handshake. After the handshake, the channel becomes readable only
		 * when the peer closes it.
		 */
		private void read(int ownPort, Runnable onOpen) {
			try {
				if (!this.handshake.hasRemaining()) {
					throw new EOFException();
				}
				if (fill(this.channel, this.handshake)) {
					checkHandshake(this.handshake);
					byte[] host = this.channel.socket().getLocalAddress().getAddress();
					send(ByteBuffer.allocate(host.length + Short.BYTES).put(host).putShort((short) ownPort).array());
					onOpen.run();
				}
			}
			catch (IOException ex) {
				end(ex);
			}
		}

		/**
		 * Closes the connection and runs the {@code onClosed} callback. The callback
		 * tells the caller that the peer refused or closed the connection. The callback
		 * is skipped after a "no route to host" error, because that error does not come
		 * from the peer.
		 */
		private void end(Exception cause) {
			logger.debug("An outgoing TCP connection to a member ended: {}", cause.toString());
			Sockets.close(this.channel);
			if (TcpPacketTransport.this.outgoing.remove(this.channel) && !(cause instanceof NoRouteToHostException)) {
				this.onClosed.run();
			}
		}

		@Override
		public void send(byte[] packet) throws IOException {
			write(this.channel,
					ByteBuffer.allocate(Short.BYTES + packet.length).putShort((short) packet.length).put(packet));
		}

		@Override
		public void abort() {
			if (TcpPacketTransport.this.outgoing.remove(this.channel)) {
				try (SocketChannel closing = this.channel) {
					closing.setOption(StandardSocketOptions.SO_LINGER, 0);
				}
				catch (IOException ex) {
					logger.debug("Failed to abort an outgoing TCP connection", ex);
				}
			}
		}

	}

	/**
	 * An accepted connection on which this node receives packets. Its first frame holds
	 * the sender's address.
	 */
	private final class Incoming {

		private final SocketChannel channel;

		private final Reader reader;

		private final ByteBuffer handshake = ByteBuffer.allocate(Integer.BYTES);

		private final ByteBuffer length = ByteBuffer.allocate(Short.BYTES);

		private @Nullable ByteBuffer frame;

		private @Nullable InetSocketAddress origin;

		private long lastMessageNanos = System.nanoTime();

		private boolean isVerified;

		private int invalidFrames;

		private boolean isNew = true;

		Incoming(SocketChannel channel, Reader reader) {
			this.channel = channel;
			this.reader = reader;
		}

		// Each frame has its own backing array
		@SuppressWarnings("ByteBufferBackingArray")
		void read() {
			try {
				for (int i = 0; i < READS_PER_ITERATION; i++) {
					ByteBuffer part = this.handshake.hasRemaining() ? this.handshake
							: (this.frame != null) ? this.frame : this.length;
					if (!fill(this.channel, part)) {
						return;
					}
					if (this.handshake.getInt(0) == TcpByteStream.MAGIC) {
						handOver();
						return;
					}
					checkHandshake(this.handshake);
					if (this.frame != null) {
						endFrame();
						handleFrame(part.array());
					}
					else if (!this.length.hasRemaining()) {
						this.frame = ByteBuffer.allocate(this.length.clear().getChar(0));
						TcpPacketTransport.this.bufferedBytes += this.frame.capacity();
						enforceLimits(MAX_INCOMING);
					}
				}
			}
			catch (IOException ex) {
				logger.debug("An incoming TCP connection ended: {}", ex.toString());
				close();
			}
		}

		/** Passes a connection for messages to the thread that serves it. */
		private void handOver() {
			TcpPacketTransport.this.incoming.remove(this);
			TcpPacketTransport.this.loop.deregister(this.channel);
			try {
				TcpPacketTransport.this.messageHandler.accept(TcpByteStream.accepted(this.channel));
			}
			catch (RuntimeException | Error ex) {
				close();
				throw ex;
			}
		}

		private void handleFrame(byte[] content) throws IOException {
			if (this.origin == null) {
				int end = Math.max(0, content.length - Short.BYTES);
				this.origin = new InetSocketAddress(InetAddress.getByAddress(Arrays.copyOf(content, end)),
						ByteBuffer.wrap(content).getChar(end));
			}
			else if (this.reader.read(content,
					new InetSocketAddress(this.channel.socket().getInetAddress(), this.origin.getPort()),
					this.origin)) {
				this.isVerified = true;
				this.lastMessageNanos = System.nanoTime();
				this.invalidFrames = 0;
			}
			else if (++this.invalidFrames == MAX_INVALID_FRAMES) {
				throw new IOException(
						"This node closed a TCP connection, because the peer sent too many invalid messages");
			}
		}

		private void endFrame() {
			TcpPacketTransport.this.bufferedBytes -= (this.frame != null) ? this.frame.capacity() : 0;
			this.frame = null;
		}

		void close() {
			endFrame();
			TcpPacketTransport.this.incoming.remove(this);
			Sockets.close(this.channel);
		}

	}

}
