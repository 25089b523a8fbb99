package io.membership.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

import io.membership.CidrBlock;
import io.membership.DropReason;
import org.jspecify.annotations.Nullable;

/**
 * Filters incoming packets by source address before they are decrypted or parsed. Applies
 * the allowed networks and a rate limit per source. Not thread-safe.
 */
public final class Gate {

	private final LongSupplier nanoTime;

	private final IntSupplier mostPerSource;

	private final Predicate<InetSocketAddress> isOwn;

	private final SourceLimits limits = new SourceLimits();

	private List<CidrBlock> networks = List.of();

	/**
	 * Creates a filter that allows all networks.
	 * @param nanoTime a monotonic clock
	 * @param mostPerSource the maximum number of packets per second from one source, or 0
	 * for no limit
	 * @param isOwn tests whether an address is a source address of this node
	 */
	public Gate(LongSupplier nanoTime, IntSupplier mostPerSource, Predicate<InetSocketAddress> isOwn) {
		this.nanoTime = nanoTime;
		this.mostPerSource = mostPerSource;
		this.isOwn = isOwn;
	}

	/**
	 * Restricts the sources to the given networks.
	 * @param allowed the networks, or an empty collection to allow all
	 */
	public void open(Collection<CidrBlock> allowed) {
		this.networks = List.copyOf(allowed);
	}

	/**
	 * Checks whether a packet must be dropped. For an accepted packet, the caller must
	 * then call {@link #understood} or {@link #failed}.
	 * @param from the source address
	 * @return the drop reason, or {@code null} if the packet is accepted
	 */
	public @Nullable DropReason refusal(InetSocketAddress from) {
		if (!isAllowed(from)) {
			return DropReason.FOREIGN_NETWORK;
		}
		int most = this.mostPerSource.getAsInt();
		if (most > 0) {
			this.limits.setLimit(most);
			if (!this.limits.admits(from, this.nanoTime.getAsLong())) {
				return DropReason.RATE_LIMITED;
			}
		}
		return null;
	}

	/**
	 * Always allows this node's own packets, because a node that misses its own probes
	 * declares itself dead.
	 */
	private boolean isAllowed(InetSocketAddress from) {
		return isOpenTo(from.getAddress()) || this.isOwn.test(from);
	}

	/**
	 * Returns whether an address is in an allowed network.
	 * @param address the address
	 * @return {@code true} if the address is allowed
	 */
	public boolean isOpenTo(InetAddress address) {
		for (CidrBlock network : this.networks) {
			if (network.contains(address)) {
				return true;
			}
		}
		return this.networks.isEmpty();
	}

	/**
	 * Records that a packet was a valid message.
	 * @param from the source address
	 */
	public void understood(InetSocketAddress from) {
		remember(from);
	}

	/**
	 * Records that this node sent a packet, so that replies from the destination get
	 * their own rate limit.
	 * @param to the destination
	 */
	public void sent(InetSocketAddress to) {
		remember(to);
	}

	private void remember(InetSocketAddress source) {
		if (this.mostPerSource.getAsInt() > 0) {
			this.limits.remember(source, this.nanoTime.getAsLong());
		}
	}

	/**
	 * Records that a packet was not a valid message.
	 * @param from the source address
	 */
	public void failed(InetSocketAddress from) {
		if (this.mostPerSource.getAsInt() > 0) {
			this.limits.failed(from, this.nanoTime.getAsLong());
		}
	}

}
