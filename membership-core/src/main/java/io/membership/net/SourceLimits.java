package io.membership.net;

import java.net.InetSocketAddress;
import java.util.Arrays;

import io.membership.support.RateLimit;
import org.jspecify.annotations.Nullable;

/**
 * Rate-limits incoming packets by source, so that a flood is cheap to drop and affects
 * only the source that it claims to come from.
 * <p>
 * A source (address and port) is known once it has sent a valid message or this node has
 * sent to it. Each known source has its own limit. Unknown sources have one limit per IP
 * address and one shared limit, because an attacker who can forge one address can forge
 * any. Only invalid packets count toward those two limits, so thousands of new nodes
 * behind one address do not throttle each other. The table of known sources is bounded
 * and evicts a source that has been idle for long.
 * <p>
 * Counting all packets from unknown sources would either throttle a cluster that starts
 * on one host or let a flood through. The design has three limitations. During a flood
 * from a new member's own address, that member's first packets are dropped at random. A
 * sender of valid messages gets a separate limit for each port. Members whose source port
 * changes with every packet, as behind some NAT gateways, would need another design.
 */
final class SourceLimits {

	/** The maximum number of known sources. */
	static final int MOST_SOURCES = 16_384;

	/** The number of hash buckets for the addresses of unknown sources. */
	private static final int ADDRESSES = 1024;

	/**
	 * The shared limit of all unknown sources, as a multiple of the limit per source.
	 */
	static final int STRANGERS = 2;

	/** The rate limit state of each known source. */
	private final SourceTable sources = new SourceTable(MOST_SOURCES);

	private int perSecond = 1;

	private RateLimit limit = RateLimit.perSecond(1);

	private RateLimit limitOfStrangers = RateLimit.perSecond(1);

	/**
	 * The rate limit state of unknown sources by address. Allocated for the first invalid
	 * packet.
	 */
	private long @Nullable [] byAddress;

	private long byStrangers;

	/** Sets the maximum number of packets per second from one source, at least 1. */
	void setLimit(int perSecond) {
		if (this.perSecond != perSecond) {
			this.perSecond = perSecond;
			this.limit = RateLimit.perSecond(perSecond);
			this.limitOfStrangers = RateLimit
				.perSecond((int) Math.min((long) perSecond * STRANGERS, Integer.MAX_VALUE));
		}
	}

	/**
	 * Returns whether a packet from a source is within the limit. A packet from a known
	 * source is also counted.
	 */
	boolean admits(InetSocketAddress from, long nowNanos) {
		int place = this.sources.find(from);
		return (place != SourceTable.ABSENT) ? admits(place, nowNanos) : admitsStranger(from, nowNanos);
	}

	private boolean admits(int place, long nowNanos) {
		long used = this.sources.timeAt(place);
		boolean admitted = !this.limit.isUsedUp(used, nowNanos);
		if (admitted) {
			this.sources.setTimeAt(place, this.limit.use(used, nowNanos));
		}
		return admitted;
	}

	private boolean admitsStranger(InetSocketAddress from, long nowNanos) {
		return this.byAddress == null || !(this.limitOfStrangers.isUsedUp(this.byStrangers, nowNanos)
				|| this.limit.isUsedUp(this.byAddress[place(from)], nowNanos));
	}

	/** Makes a source known, which gives it its own limit. */
	void remember(InetSocketAddress source, long nowNanos) {
		if (this.sources.find(source) == SourceTable.ABSENT) {
			this.sources.add(source, nowNanos);
		}
	}

	/** Counts an invalid packet toward the limits of unknown sources. */
	void failed(InetSocketAddress from, long nowNanos) {
		if (this.sources.find(from) != SourceTable.ABSENT) {
			return;
		}
		if (this.byAddress == null) {
			this.byAddress = new long[ADDRESSES];
			Arrays.fill(this.byAddress, nowNanos);
			this.byStrangers = nowNanos;
		}
		int place = place(from);
		this.byAddress[place] = this.limit.use(this.byAddress[place], nowNanos);
		this.byStrangers = this.limitOfStrangers.use(this.byStrangers, nowNanos);
	}

	/**
	 * Returns the bucket of an address. Addresses may collide, but only invalid packets
	 * use up a bucket's limit.
	 */
	private static int place(InetSocketAddress from) {
		int hash = from.getAddress().hashCode() * 0x9e3779b9;
		return hash >>> (Integer.SIZE - Integer.numberOfTrailingZeros(ADDRESSES));
	}

	/** Returns the number of known sources. */
	int size() {
		return this.sources.size();
	}

}
