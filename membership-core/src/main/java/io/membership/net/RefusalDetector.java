package io.membership.net;

import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * Detects refusals: ICMP "port unreachable" errors, which show that a host is running but
 * no process listens on the port. Must be used on the protocol thread.
 */
public interface RefusalDetector extends AutoCloseable {

	/** How long to wait for a refusal. */
	Duration PATIENCE = Duration.ofSeconds(1);

	/**
	 * Sends a packet and watches for a refusal, without blocking. Replies to the packet
	 * are discarded.
	 * @param datagram the packet
	 * @param from the address that the node is bound to
	 * @param to the destination
	 * @param onRefused called once, later, if the destination host refuses the packet
	 * within {@link #PATIENCE}
	 * @return whether the packet was sent
	 */
	boolean send(byte[] datagram, InetSocketAddress from, InetSocketAddress to, Runnable onRefused);

	/**
	 * Stops watching for refusals, without running callbacks. Must be called on the
	 * protocol thread or after that thread has ended.
	 */
	@Override
	void close();

}
