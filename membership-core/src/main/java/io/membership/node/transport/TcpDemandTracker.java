package io.membership.node.transport;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.net.AddressBook;
import io.membership.node.state.ReadableMemberList;
import io.membership.support.BoundedMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a node currently needs its TCP port, which is the case while UDP fails
 * for some peer. A peer stops counting when it answers by UDP again, or after
 * {@link #RETENTION}. Confined to the protocol thread.
 */
public final class TcpDemandTracker {

	/**
	 * How long a peer counts after the last problem. This is longer than the interval
	 * between two attempts to contact a seed or a dead member, so the port stays bound
	 * between them.
	 */
	static final Duration RETENTION = Duration.ofMinutes(2);

	private static final int MAX_PEERS = 1024;

	private final LongSupplier nanoTime;

	private final ReadableMemberList view;

	private final AddressBook addresses;

	/** When this node last sent a packet to each peer by TCP. */
	private final Map<InetSocketAddress, Long> sentByTcp = new BoundedMap<>(MAX_PEERS);

	/** When a PING by UDP to each peer last timed out. */
	private final Map<InetSocketAddress, Long> timedOut = new BoundedMap<>(MAX_PEERS);

	public TcpDemandTracker(LongSupplier nanoTime, ReadableMemberList view, AddressBook addresses) {
		this.nanoTime = nanoTime;
		this.view = view;
		this.addresses = addresses;
	}

	void sentByTcp(InetSocketAddress peer) {
		this.sentByTcp.put(peer, this.nanoTime.getAsLong());
	}

	void udpTimedOut(InetSocketAddress peer) {
		this.timedOut.put(peer, this.nanoTime.getAsLong());
	}

	/**
	 * Records that a peer answered by UDP, and returns whether TCP was needed for that
	 * peer until now.
	 */
	boolean udpAnswered(InetSocketAddress peer) {
		boolean wasSentByTcp = this.sentByTcp.remove(peer) != null;
		return this.timedOut.remove(peer) != null || wasSentByTcp;
	}

	void clear() {
		this.sentByTcp.clear();
		this.timedOut.clear();
	}

	/**
	 * Returns whether the TCP port is certainly needed. That is so if this node has sent
	 * a packet by TCP and awaits the answer. It is also so if the node cannot reach
	 * itself by UDP, because it would then suspect itself.
	 */
	boolean isCertain() {
		long now = this.nanoTime.getAsLong();
		this.sentByTcp.values().removeIf((nanos) -> now - nanos >= RETENTION.toNanos());
		this.timedOut.values().removeIf((nanos) -> now - nanos >= RETENTION.toNanos());
		InetSocketAddress own = this.addresses.cachedAddress(this.view.self().uri());
		return !this.sentByTcp.isEmpty() || (own != null && this.timedOut.containsKey(own));
	}

	/**
	 * Returns whether the TCP port is certainly or probably needed. It is probably needed
	 * if a live member does not answer by UDP, because that member may be trying to
	 * connect. If both nodes bound their ports only when certain, neither could connect
	 * first. A silent seed or dead member is usually just down, so it counts only while
	 * this node is alone.
	 */
	boolean isLikely() {
		return isCertain() || this.timedOut.keySet().stream().anyMatch(this::hasLiveMember)
				|| (!this.timedOut.isEmpty() && isAlone());
	}

	private boolean hasLiveMember(InetSocketAddress peer) {
		return this.addresses.allUrisAt(peer).stream().anyMatch((uri) -> isLive(this.view.get(uri)));
	}

	private boolean isAlone() {
		MemberUri self = this.view.self().uri();
		return this.view.snapshot()
			.values()
			.stream()
			.noneMatch((member) -> isLive(member) && !member.uri().equals(self));
	}

	private static boolean isLive(@Nullable Member member) {
		return member != null && (member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.SUSPECT);
	}

}
