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
 * Remembers who knocks in vain: those heard of last. Thread-safe.
 */
final class Strangers {

	/** More would be a flood, of which a list tells nothing. */
	static final int MOST = 50;

	/** Whoever has another key goes on trying. */
	static final Duration MEMORY = Duration.ofHours(1);

	private final Supplier<Instant> clock;

	private final Map<MemberUri, Stranger> strangers = new Latest<>(MOST);

	Strangers(Supplier<Instant> clock) {
		this.clock = clock;
	}

	/** Notes a datagram that cannot be read. */
	void unreadable(InetSocketAddress from, DropReason reason) {
		heard(MemberUri.of(from), reason, null);
	}

	/**
	 * Notes a member of another mesh.
	 * @param mesh the name of that mesh, if it is known
	 */
	void foreign(MemberUri uri, @Nullable String mesh) {
		heard(uri, DropReason.OTHER_CLUSTER, mesh);
	}

	/** Notes a datagram that can be read: whoever is there has the key by now. */
	synchronized void understood(InetSocketAddress from) {
		if (!this.strangers.isEmpty()) {
			forget(MemberUri.of(from), (stranger) -> stranger.reason() != DropReason.OTHER_CLUSTER);
		}
	}

	/**
	 * Notes that somebody is an alive member, by its URI and by the address behind it.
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
	 * A member that gets no answer asks again from a new port each time, so the single
	 * datagrams of its host go with it.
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

	/** Returns the strangers of the last hour, the last one heard of first. */
	synchronized List<Stranger> all() {
		Instant begin = this.clock.get().minus(MEMORY);
		this.strangers.values().removeIf((stranger) -> stranger.lastHeard().isBefore(begin));
		List<Stranger> all = new ArrayList<>(this.strangers.values());
		Collections.reverse(all);
		return List.copyOf(all);
	}

}
