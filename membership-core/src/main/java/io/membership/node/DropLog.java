package io.membership.node;

import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.MembershipObserver;
import io.membership.support.Latest;

/**
 * Counts received datagrams that came to nothing, and says now and then from whom one
 * was. Who has another key greets for ever, so each source is named once and then seldom
 * again; a member of another mesh is named once. To be used on the protocol's thread.
 */
final class DropLog {

	private static final Logger logger = LoggerFactory.getLogger(DropLog.class);

	/** Between any two lines, whoever it was. */
	static final long PAUSE = TimeUnit.SECONDS.toNanos(10);

	/** Between two lines about the same. */
	static final long LONG_PAUSE = TimeUnit.HOURS.toNanos(1);

	/** A flood from more sources than that is not worth remembering. */
	private static final int MOST_SOURCES = 256;

	/** A log line each for more of them would tell no more. */
	private static final int MOST_FOREIGNERS = 100;

	private final String clusterName;

	private final LongFunction<@Nullable String> clusterNames;

	private final MembershipObserver observer;

	private final LongSupplier nanoTime;

	private final Map<Source, Long> named = new Latest<>(MOST_SOURCES);

	private final Set<MemberUri> foreigners = new HashSet<>();

	private long lastNanos;

	/**
	 * Creates a log without lines.
	 * @param clusterName the name of this mesh
	 * @param clusterNames finds the name that belongs to a tag, where it is known
	 */
	DropLog(String clusterName, LongFunction<@Nullable String> clusterNames, MembershipObserver observer,
			LongSupplier nanoTime) {
		this.clusterName = clusterName;
		this.clusterNames = clusterNames;
		this.observer = observer;
		this.nanoTime = nanoTime;
		this.lastNanos = nanoTime.getAsLong() - PAUSE;
	}

	void dropped(DropReason reason, InetSocketAddress from) {
		this.observer.dropped(reason);
		long now = this.nanoTime.getAsLong();
		if (now - this.lastNanos < PAUSE) {
			return;
		}
		Source source = new Source(reason, from);
		Long before = this.named.get(source);
		if (before == null || now - before >= LONG_PAUSE) {
			this.named.put(source, now);
			this.lastNanos = now;
			logger.atWarn()
				.addKeyValue("membership.source", from::toString)
				.addKeyValue("membership.reason", reason::displayName)
				.log("datagram from={} dropped reason={} (logged once an hour for each source)", from, reason);
		}
	}

	/**
	 * Notes that a member of another mesh spoke to this node.
	 * @param peer who it was, where it said so
	 * @param cluster the tag of its mesh
	 */
	void foreign(@Nullable MemberUri peer, long cluster) {
		this.observer.dropped(DropReason.OTHER_CLUSTER);
		if (peer == null || this.foreigners.size() >= MOST_FOREIGNERS || !this.foreigners.add(peer)) {
			return;
		}
		String other = this.clusterNames.apply(cluster);
		logger.atWarn()
			.addKeyValue("membership.uri", peer::toString)
			.addKeyValue("membership.reason", DropReason.OTHER_CLUSTER::displayName)
			.addKeyValue("membership.mesh", this.clusterName)
			.addKeyValue("membership.other-mesh", (other != null) ? other : "unknown")
			.log("{} is a member of another mesh, and stays that: {}, this node is one of {}. Is it a seed here, or"
					+ " this node one there, or has it another 'membership.cluster-name' by mistake? While a mesh gets"
					+ " another name, all members need both: see 'membership.accept-cluster-names'", peer,
					(other != null) ? "it is one of " + quoted(other) : "its name says nothing to this node",
					quoted(this.clusterName));
	}

	/** Blanks and line breaks at the ends of a name are what nobody sees. */
	private static String quoted(String name) {
		return "'" + name.replace("\r", "\\r").replace("\n", "\\n").replace("\t", "\\t") + "'";
	}

	private record Source(DropReason reason, InetSocketAddress address) {

	}

}
