package io.membership.test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;

import io.membership.net.DatagramPort;
import org.jspecify.annotations.Nullable;

/**
 * A UDP port of a {@link VirtualHost}, with its receive buffer.
 */
final class VirtualPort implements DatagramPort {

	/** The default size of the receive buffer on Linux. */
	private static final int RECEIVE_BUFFER = 212_992;

	private final VirtualNetwork network;

	private final VirtualHost host;

	private volatile InetSocketAddress localAddress;

	private final Queue<Arrival> arrived = new ArrayDeque<>();

	private int arrivedBytes;

	private Runnable whenReadable = () -> {
	};

	private volatile boolean closed;

	private @Nullable VirtualStreams streams;

	VirtualPort(VirtualNetwork network, VirtualHost host, InetSocketAddress localAddress) {
		this.network = network;
		this.host = host;
		this.localAddress = localAddress;
	}

	/** Returns the number of the host. */
	int host() {
		return this.host.number();
	}

	/** Sets the callback that runs whenever a packet arrives. */
	void listen(Runnable whenReadable) {
		this.whenReadable = whenReadable;
	}

	/**
	 * Buffers an arriving packet, unless the host is suspended or the buffer is full.
	 */
	void arrive(byte[] datagram, InetSocketAddress from) {
		if (!this.host.isSuspended() && this.arrivedBytes + datagram.length <= RECEIVE_BUFFER) {
			this.arrivedBytes += datagram.length;
			this.arrived.add(new Arrival(datagram, from));
			this.whenReadable.run();
		}
	}

	/** Changes the local IP address and returns the new socket address. */
	InetSocketAddress moveTo(InetAddress address) {
		this.localAddress = new InetSocketAddress(address, this.localAddress.getPort());
		return this.localAddress;
	}

	void streams(VirtualStreams listening) {
		this.streams = listening;
	}

	/**
	 * Returns the open or closed TCP port with the same port number, if there is one.
	 */
	@Nullable VirtualStreams streams() {
		return this.streams;
	}

	boolean isSuspended() {
		return this.host.isSuspended();
	}

	boolean isClosed() {
		return this.closed;
	}

	@Override
	public InetSocketAddress localAddress() {
		return this.localAddress;
	}

	@Override
	public boolean receive(Receiver receiver) {
		Arrival next = this.arrived.poll();
		if (next == null) {
			return false;
		}
		this.arrivedBytes -= next.datagram.length;
		receiver.receive(next.datagram, next.datagram.length, next.from);
		return true;
	}

	@Override
	public void send(byte[] datagram, InetSocketAddress to) {
		this.network.send(this.localAddress, to, datagram, () -> {
		});
	}

	@Override
	public void close() {
		this.closed = true;
	}

	@SuppressWarnings("ArrayRecordComponent") // Instances are never compared
	private record Arrival(byte[] datagram, InetSocketAddress from) {

	}

}
