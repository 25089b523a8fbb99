package io.membership.node.transport;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.Stranger;
import io.membership.support.BoundedMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the most recent senders whose packets were rejected, because they could not be
 * decoded or came from another cluster. Thread-safe.
 */
public final class RejectedSenderTracker {

	/**
	 * The maximum number of senders in the list. More senders than this indicate a flood,
	 * and a longer list would not help to diagnose one.
	 */
	static final int MAX_SENDERS = 50;

	/**
	 * How long a silent sender stays listed. A node with a wrong key keeps retrying, so
	 * it stays in the list.
	 */
	static final Duration RETENTION = Duration.ofHours(1);

	/**
	 * How long a member counts as running with another key after its last packet. A node
	 * that is alone contacts its seeds more often than this.
	 */
	static final Duration OTHER_KEY_RETENTION = Duration.ofMinutes(1);

	private static final int MAX_MEMBERS_WITH_OTHER_KEY = 1000;

	private final Supplier<Instant> clock;

	private final Map<MemberUri, Stranger> senders = new BoundedMap<>(MAX_SENDERS);

	/** Kept apart from the senders, so that non-members cannot displace a member. */
	private final Map<InetSocketAddress, OtherKey> otherKeys = new BoundedMap<>(MAX_MEMBERS_WITH_OTHER_KEY);

	public RejectedSenderTracker(Supplier<Instant> clock) {
		this.clock = clock;
	}

	/** Records a packet that could not be decrypted or decoded. */
	void recordUnreadable(InetSocketAddress from, DropReason reason) {
		add(MemberUri.of(from), reason, null);
	}

	/**
	 * Records a packet that none of this node's keys decrypts.
	 * @param members the members that have the packet's source address
	 */
	synchronized void recordOtherKey(InetSocketAddress from, List<MemberUri> members) {
		if (!members.isEmpty()) {
			this.otherKeys.put(from, new OtherKey(members, this.clock.get()));
		}
	}

	/**
	 * Records a packet from a member of another cluster.
	 * @param clusterName the name of that cluster, if known
	 */
	void recordOtherCluster(MemberUri uri, @Nullable String clusterName) {
		add(uri, DropReason.OTHER_CLUSTER, clusterName);
	}

	/** Records a valid packet, which shows that its sender now has the right key. */
	synchronized void recordValid(InetSocketAddress from) {
		if (!this.otherKeys.isEmpty()) {
			this.otherKeys.remove(from);
		}
		if (!this.senders.isEmpty()) {
			forget(MemberUri.of(from), (sender) -> sender.reason() != DropReason.OTHER_CLUSTER);
		}
	}

	/**
	 * Removes a member from the list, because the member is now alive. The list may
	 * contain the member under its URI or under its IP address, so both are checked.
	 */
	public synchronized void recordAlive(MemberUri member, Function<MemberUri, @Nullable InetSocketAddress> addresses) {
		if (!this.senders.isEmpty() || !this.otherKeys.isEmpty()) {
			forget(member, (sender) -> true);
			InetSocketAddress address = addresses.apply(member);
			if (address != null) {
				recordValid(address);
			}
		}
	}

	/**
	 * Removes a sender from the list if the sender matches the condition.
	 * <p>
	 * In that case, this method also removes each entry for the same host that counts
	 * only one unreadable packet. Such entries usually come from the same member. A
	 * member that gets no ACK repeats its PING from a new port each time, and the list
	 * has one entry for each port.
	 */
	private void forget(MemberUri uri, Predicate<Stranger> condition) {
		Stranger existing = this.senders.get(uri);
		if (existing != null && condition.test(existing)) {
			this.senders.remove(uri);
			this.senders.values()
				.removeIf((other) -> other.datagrams() == 1 && other.reason() != DropReason.OTHER_CLUSTER
						&& other.uri().host().equals(uri.host()));
		}
	}

	private synchronized void add(MemberUri uri, DropReason reason, @Nullable String clusterName) {
		Stranger previous = this.senders.remove(uri);
		long packets = (previous != null) ? previous.datagrams() + 1 : 1;
		this.senders.put(uri, new Stranger(uri, reason, clusterName, packets, this.clock.get()));
	}

	/** Returns the rejected senders of the last hour, most recent first. */
	public synchronized List<Stranger> all() {
		Instant cutoff = this.clock.get().minus(RETENTION);
		this.senders.values().removeIf((sender) -> sender.lastHeard().isBefore(cutoff));
		List<Stranger> all = new ArrayList<>(this.senders.values());
		Collections.reverse(all);
		return List.copyOf(all);
	}

	/** Returns the members from whose addresses packets with another key are arriving. */
	public synchronized List<MemberUri> membersWithOtherKey() {
		Instant cutoff = this.clock.get().minus(OTHER_KEY_RETENTION);
		this.otherKeys.values().removeIf((sender) -> sender.lastHeard().isBefore(cutoff));
		return this.otherKeys.values().stream().flatMap((sender) -> sender.members().stream()).toList();
	}

	private record OtherKey(List<MemberUri> members, Instant lastHeard) {

	}

}
