package io.membership.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.net.DatagramPort;
import io.membership.net.ProtocolThread;
import io.membership.net.StreamPort;

/**
 * The local port on which a {@link Visitor} sends and receives, by UDP and on demand by
 * TCP. A seed responds over its own connection, so TCP needs a listening socket. Confined
 * to the thread that is passed to the constructor.
 */
final class LookupEndpoint implements AutoCloseable {

	private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

	private static final int PACKETS_PER_TURN = 256;

	private static final Logger logger = LoggerFactory.getLogger(LookupEndpoint.class);

	private final DatagramPort socket;

	private final StreamPort streams;

	private final Dialer dialer;

	private final Receiver receiver;

	private boolean listening;

	LookupEndpoint(ProtocolThread loop, DatagramPort socket, Receiver receiver) {
		this.socket = socket;
		this.receiver = receiver;
		this.streams = loop.createStreams((from) -> true);
		this.dialer = new Dialer(this.streams, System::nanoTime, loop::schedule, () -> CONNECT_TIMEOUT, () -> {
		});
		loop.register(socket, this::readPackets);
	}

	private void readPackets() {
		DatagramPort.Receiver byUdp = (packet, length, from) -> this.receiver.receive(this, packet, length, from,
				false);
		int count = 0;
		while (count < PACKETS_PER_TURN && this.socket.receive(byUdp)) {
			count++;
		}
	}

	InetSocketAddress localAddress() {
		return this.socket.localAddress();
	}

	/** Sends a packet. A failure is only logged, because the caller repeats requests. */
	void send(byte[] packet, InetSocketAddress to, boolean byTcp) {
		try {
			if (byTcp) {
				listen();
				this.dialer.send(localAddress(), to, new Dialer.Letter(packet.length, () -> packet, null));
			}
			else {
				this.socket.send(packet, to);
			}
		}
		catch (IOException ex) {
			logger.debug("Sending to the seed {} failed", to, ex);
		}
	}

	private void listen() throws IOException {
		if (!this.listening) {
			this.streams.listen(localAddress(),
					(packet, from, origin) -> this.receiver.receive(this, packet, packet.length, from, true));
			this.listening = true;
		}
	}

	/** Releases the ports. Must be called after the thread has ended. */
	@Override
	public void close() {
		this.socket.close();
		this.streams.close();
	}

	/** Handles received packets. */
	@FunctionalInterface
	interface Receiver {

		/** Returns whether the packet was a valid message. */
		boolean receive(LookupEndpoint endpoint, byte[] packet, int length, InetSocketAddress from, boolean byTcp);

	}

}
