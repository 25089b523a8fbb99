package io.membership.test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;

import io.membership.net.DatagramPort;
import org.jspecify.annotations.Nullable;

/**
 * A port of a {@link VirtualHost}, with the datagrams that wait to be read.
 */
final class VirtualPort implements DatagramPort {

	/** What Linux has unless it is told otherwise. */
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

	/** Tells somebody of each datagram that arrives. */
	void listen(Runnable whenReadable) {
		this.whenReadable = whenReadable;
	}

	/** Takes a datagram in, if the host is awake and has room for it. */
	void arrive(byte[] datagram, InetSocketAddress from) {
		if (!this.host.isSuspended() && this.arrivedBytes + datagram.length <= RECEIVE_BUFFER) {
			this.arrivedBytes += datagram.length;
			this.arrived.add(new Arrival(datagram, from));
			this.whenReadable.run();
		}
	}

	/** Changes the local address, which it returns. */
	InetSocketAddress moveTo(InetAddress address) {
		this.localAddress = new InetSocketAddress(address, this.localAddress.getPort());
		return this.localAddress;
	}

	void streams(VirtualStreams listening) {
		this.streams = listening;
	}

	/** Returns what listens on the TCP port of this number, or did. */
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

	@SuppressWarnings("ArrayRecordComponent") // Nobody compares them
	private record Arrival(byte[] datagram, InetSocketAddress from) {

	}

}
