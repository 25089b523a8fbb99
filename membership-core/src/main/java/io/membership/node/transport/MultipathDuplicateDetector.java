package io.membership.node.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.membership.support.BoundedMap;

/**
 * Recognizes harmless duplicates of a packet, so that they are not reported as replay
 * attacks. Older releases of this library send the same encrypted bytes to every address
 * of a host name, so this node can receive one packet twice. The second copy is always
 * dropped. This class only decides whether the drop is reported.
 * <p>
 * A copy is harmless if it probably comes from the same socket as the first packet. All
 * of these conditions must hold:
 * <ul>
 * <li>The copy arrives within a second of the first packet.</li>
 * <li>The two packets have the same source port and, except in the loopback case below,
 * different source addresses.</li>
 * <li>Both source addresses belong to this host, or one is IPv4 and the other is
 * IPv6.</li>
 * </ul>
 * <p>
 * The loopback case: suppose that this node's host name resolves to a loopback address
 * such as 127.0.1.1. A sender on the same host may then send to both 127.0.1.1 and
 * 127.0.0.1. Both packets arrive with the source address 127.0.0.1.
 * <p>
 * Not thread-safe.
 */
public final class MultipathDuplicateDetector {

	static final Duration WINDOW = Duration.ofSeconds(1);

	/**
	 * The number of recent packets to remember. A few are enough, because the copies are
	 * sent back to back.
	 */
	private static final int MAX_PACKETS = 16;

	/**
	 * The maximum number of harmless arrivals of one packet. A sender sends to no more
	 * than this many addresses of a host name.
	 */
	private static final int MAX_PATHS = 4;

	private final Map<Long, Arrival> recent = new BoundedMap<>(MAX_PACKETS);

	private final Predicate<InetAddress> isLocal;

	private final Supplier<List<InetAddress>> addressesOfOwnName;

	private final LongSupplier nanoTime;

	public MultipathDuplicateDetector(Predicate<InetAddress> isLocal, Supplier<List<InetAddress>> addressesOfOwnName,
			LongSupplier nanoTime) {
		this.addressesOfOwnName = addressesOfOwnName;
		this.isLocal = isLocal;
		this.nanoTime = nanoTime;
	}

	/** Records an authenticated packet. */
	void accepted(byte[] packet, int length, InetSocketAddress from) {
		this.recent.put(tagOf(packet, length), new Arrival(this.nanoTime.getAsLong(), List.of(from)));
	}

	/**
	 * Returns whether a packet that was rejected as a replay is only a harmless copy that
	 * arrived through another address.
	 */
	boolean isDuplicate(byte[] packet, int length, InetSocketAddress from) {
		long tag = tagOf(packet, length);
		Arrival arrival = this.recent.get(tag);
		if (arrival == null || this.nanoTime.getAsLong() - arrival.nanos() > WINDOW.toNanos()
				|| arrival.sources().size() == MAX_PATHS
				|| Collections.frequency(arrival.sources(), from) >= pathsFrom(from.getAddress())
				|| !mayBeOneSocket(arrival.sources().get(0), from)) {
			return false;
		}
		List<InetSocketAddress> sources = new ArrayList<>(arrival.sources());
		sources.add(from);
		this.recent.put(tag, new Arrival(arrival.nanos(), sources));
		return true;
	}

	private int pathsFrom(InetAddress source) {
		List<InetAddress> named = this.addressesOfOwnName.get();
		// Packets to any loopback address have the source 127.0.0.1, so two copies can
		// have that same source
		boolean isShared = source.getHostAddress().equals("127.0.0.1") && !named.contains(source)
				&& named.stream().anyMatch(InetAddress::isLoopbackAddress);
		return isShared ? 2 : 1;
	}

	private boolean mayBeOneSocket(InetSocketAddress first, InetSocketAddress second) {
		InetAddress one = first.getAddress();
		InetAddress other = second.getAddress();
		return first.getPort() == second.getPort() && (one.getAddress().length != other.getAddress().length
				|| (this.isLocal.test(one) && this.isLocal.test(other)));
	}

	/**
	 * Returns the last 8 bytes of a packet. They are part of the AES-GCM authentication
	 * tag, so they identify the packet.
	 */
	private static long tagOf(byte[] packet, int length) {
		return ByteBuffer.wrap(packet).getLong(length - Long.BYTES);
	}

	private record Arrival(long nanos, List<InetSocketAddress> sources) {
	}

}
