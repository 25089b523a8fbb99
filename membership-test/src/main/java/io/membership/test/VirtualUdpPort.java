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
final class VirtualUdpPort implements DatagramPort {

	/** The default size of the receive buffer on Linux. */
	private static final int RECEIVE_BUFFER = 212_992;

	private final VirtualNetwork network;

	private final VirtualHost host;

	private volatile InetSocketAddress localAddress;

	private final Queue<QueuedPacket> receiveQueue = new ArrayDeque<>();

	private int queuedBytes;

	private Runnable onReadable = () -> {
	};

	private volatile boolean closed;

	private @Nullable VirtualTcpPort tcpPort;

	VirtualUdpPort(VirtualNetwork network, VirtualHost host, InetSocketAddress localAddress) {
		this.network = network;
		this.host = host;
		this.localAddress = localAddress;
	}

	/** Returns the number of the host. */
	int host() {
		return this.host.number();
	}

	/** Sets the callback that runs whenever a packet arrives. */
	void listen(Runnable onReadable) {
		this.onReadable = onReadable;
	}

	/**
	 * Buffers an arriving packet. Drops the packet instead if the host is suspended or
	 * the buffer is full.
	 */
	void arrive(byte[] packet, InetSocketAddress from) {
		if (!this.host.isSuspended() && this.queuedBytes + packet.length <= RECEIVE_BUFFER) {
			this.queuedBytes += packet.length;
			this.receiveQueue.add(new QueuedPacket(packet, from));
			this.onReadable.run();
		}
	}

	/** Changes the local IP address and returns the new socket address. */
	InetSocketAddress moveTo(InetAddress address) {
		this.localAddress = new InetSocketAddress(address, this.localAddress.getPort());
		return this.localAddress;
	}

	void tcpPort(VirtualTcpPort listening) {
		this.tcpPort = listening;
	}

	/**
	 * Returns the node's TCP port with the same port number, or {@code null} if the node
	 * has never bound it. The returned port may be closed.
	 */
	@Nullable VirtualTcpPort tcpPort() {
		return this.tcpPort;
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
		QueuedPacket next = this.receiveQueue.poll();
		if (next == null) {
			return false;
		}
		this.queuedBytes -= next.packet.length;
		receiver.receive(next.packet, next.packet.length, next.from);
		return true;
	}

	@Override
	public void send(byte[] packet, InetSocketAddress to) {
		this.network.send(this.localAddress, to, packet, () -> {
		});
	}

	@Override
	public void close() {
		this.closed = true;
	}

	@SuppressWarnings("ArrayRecordComponent") // Instances are never compared
	private record QueuedPacket(byte[] packet, InetSocketAddress from) {

	}

}
