package io.membership.node;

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

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.Stranger;
import io.membership.support.Latest;

/**
 * Tracks the most recent senders whose packets were rejected, because they could not be
 * decoded or came from another cluster. Thread-safe.
 */
final class Strangers {

	/**
	 * More senders than this indicate a flood, for which a longer list would not help.
	 */
	static final int MOST = 50;

	/**
	 * How long a silent sender stays listed. A node with a wrong key keeps retrying, so
	 * it stays in the list.
	 */
	static final Duration MEMORY = Duration.ofHours(1);

	private final Supplier<Instant> clock;

	private final Map<MemberUri, Stranger> strangers = new Latest<>(MOST);

	Strangers(Supplier<Instant> clock) {
		this.clock = clock;
	}

	/** Records a packet that could not be decrypted or decoded. */
	void unreadable(InetSocketAddress from, DropReason reason) {
		heard(MemberUri.of(from), reason, null);
	}

	/**
	 * Records a packet from a member of another cluster.
	 * @param mesh the name of that cluster, if known
	 */
	void foreign(MemberUri uri, @Nullable String mesh) {
		heard(uri, DropReason.OTHER_CLUSTER, mesh);
	}

	/** Records a valid packet, which shows that its sender now has the right key. */
	synchronized void understood(InetSocketAddress from) {
		if (!this.strangers.isEmpty()) {
			forget(MemberUri.of(from), (stranger) -> stranger.reason() != DropReason.OTHER_CLUSTER);
		}
	}

	/**
	 * Removes an alive member from the list, by its URI and by its resolved address.
	 */
	synchronized void joined(MemberUri member, Function<MemberUri, @Nullable InetSocketAddress> addresses) {
		if (!this.strangers.isEmpty()) {
			forget(member, (stranger) -> true);
			InetSocketAddress address = addresses.apply(member);
			if (address != null) {
				understood(address);
			}
		}
	}

	/**
	 * Removes a sender, and all senders on its host that sent a single packet. A member
	 * that gets no ACK retries from a new port each time, which creates such entries.
	 */
	private void forget(MemberUri uri, Predicate<Stranger> condition) {
		Stranger former = this.strangers.get(uri);
		if (former != null && condition.test(former)) {
			this.strangers.remove(uri);
			this.strangers.values()
				.removeIf((other) -> other.datagrams() == 1 && other.reason() != DropReason.OTHER_CLUSTER
						&& other.uri().host().equals(uri.host()));
		}
	}

	private synchronized void heard(MemberUri uri, DropReason reason, @Nullable String mesh) {
		Stranger before = this.strangers.remove(uri);
		long datagrams = (before != null) ? before.datagrams() + 1 : 1;
		this.strangers.put(uri, new Stranger(uri, reason, mesh, datagrams, this.clock.get()));
	}

	/** Returns the rejected senders of the last hour, most recent first. */
	synchronized List<Stranger> all() {
		Instant begin = this.clock.get().minus(MEMORY);
		this.strangers.values().removeIf((stranger) -> stranger.lastHeard().isBefore(begin));
		List<Stranger> all = new ArrayList<>(this.strangers.values());
		Collections.reverse(all);
		return List.copyOf(all);
	}

}
