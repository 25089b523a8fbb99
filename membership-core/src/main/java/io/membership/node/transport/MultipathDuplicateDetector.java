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
 * Distinguishes a replay from a packet that its sender addressed to this node twice.
 * Older releases send the same encrypted bytes to each address of a name. The replay
 * window rejects the second copy in any case; this class only decides whether the copy is
 * reported.
 * <p>
 * A copy is not reported if it arrives within a second, from the same port, and from
 * another address that plausibly belongs to the same socket. That is the case if both
 * addresses belong to this host, or if they have different IP versions.
 * <p>
 * If this node's name resolves to a loopback address other than the source, such as
 * 127.0.1.1, two paths share that source. One copy from that source is then not reported
 * either. Not thread-safe.
 */
public final class MultipathDuplicateDetector {

	static final Duration WINDOW = Duration.ofSeconds(1);

	/** Copies are sent back to back, so few other packets arrive between them. */
	private static final int MAX_PACKETS = 16;

	/** A sender tries at most this many addresses of a name. */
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

	/** Returns whether a rejected packet is the first copy on another path. */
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
		// The operating system sends from 127.0.0.1 to every loopback address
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

	/** Returns the end of the authentication tag, which identifies a packet. */
	private static long tagOf(byte[] packet, int length) {
		return ByteBuffer.wrap(packet).getLong(length - Long.BYTES);
	}

	private record Arrival(long nanos, List<InetSocketAddress> sources) {
	}

}
