package io.membership.test;

import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.membership.net.RefusalDetector;

/**
 * Reports refusals (ICMP port unreachable) to a node on a {@link VirtualNetwork}.
 */
final class VirtualRefusalDetector implements RefusalDetector {

	private final VirtualNetwork network;

	private final Consumer<Runnable> thread;

	private boolean closed;

	/**
	 * Creates a detector.
	 * @param thread runs tasks on the node's protocol thread, and defers them while the
	 * node is paused
	 */
	VirtualRefusalDetector(VirtualNetwork network, Consumer<Runnable> thread) {
		this.network = network;
		this.thread = thread;
	}

	@Override
	public boolean send(byte[] packet, InetSocketAddress from, InetSocketAddress to, Runnable onRefused) {
		if (this.closed) {
			return false;
		}
		long sent = this.network.nanos();
		AtomicBoolean refused = new AtomicBoolean();
		this.network.send(from, to, packet, () -> {
			boolean isInTime = this.network.nanos() - sent <= PATIENCE.toNanos();
			if (isInTime && !this.closed && refused.compareAndSet(false, true)) {
				this.thread.accept(onRefused);
			}
		});
		return true;
	}

	@Override
	public void close() {
		this.closed = true;
	}

}
