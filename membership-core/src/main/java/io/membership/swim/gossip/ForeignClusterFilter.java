package io.membership.swim.gossip;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.CapabilityAnnouncement;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.support.Backoff;
import io.membership.support.BoundedMap;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.EventSink;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Keeps clusters with different names separate when they share a member. A member without
 * extensions ignores cluster names, so it can belong to several clusters and gossip the
 * members of each cluster to the others.
 * <p>
 * A non-member that only such a member reports is therefore pinged first. It is added
 * when it responds, which only nodes of this cluster do. The same applies to a sender
 * that reports itself alive in a message without a cluster tag; only PINGs and ACKs carry
 * the tag. Rumors from members with extensions are trusted, because those members apply
 * the same check.
 * <p>
 * A cluster with the default name starts filtering when it first encounters another
 * cluster. Authenticated packets always identify their cluster, so they need no extra
 * pings.
 */
public final class ForeignClusterFilter {

	/**
	 * The maximum number of tracked URIs. A URI that is dropped is reported or pinged
	 * again later.
	 */
	static final int MAX_TRACKED = 1024;

	private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

	private final Scheduler scheduler;

	private final Transport transport;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final Capabilities capabilities;

	private final Dissemination dissemination;

	private final PingQueue pingQueue;

	private final Set<MemberUri> foreignUris = new LinkedHashSet<>(0);

	/**
	 * The ping backoff for each unverified URI. A node of another cluster never responds.
	 */
	private final Map<MemberUri, Backoff> pingBackoffs = new BoundedMap<>(MAX_TRACKED);

	/**
	 * The sender of the current message, if that message is a PING or an ACK that passed
	 * the cluster check.
	 */
	private @Nullable MemberUri verifiedSender;

	/**
	 * Creates the filter of one node.
	 * @param ping pings a URI
	 */
	public ForeignClusterFilter(Scheduler scheduler, Transport transport, EventSink events,
			Supplier<MembershipOptions> options, PauseAwareClock clock, MemberTable table, Capabilities capabilities,
			Dissemination dissemination, Consumer<MemberUri> ping) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.events = events;
		this.options = options;
		this.table = table;
		this.capabilities = capabilities;
		this.dissemination = dissemination;
		this.pingQueue = new PingQueue(scheduler, options, clock, PingQueue.Pace.BATCHED, table::isUnknown, ping);
	}

	/**
	 * Checks the cluster of a message's sender. Must be called before the message's
	 * rumors are processed.
	 * @return whether to drop the message, because it has a foreign cluster tag, or
	 * because it cannot carry a tag and the sender's last tag was foreign
	 */
	public boolean isFromAnotherCluster(Message message) {
		MemberUri sender = message.sender();
		this.verifiedSender = null;
		if (message instanceof Message.Ping ping) {
			return isFromAnotherCluster(CapabilityAnnouncement.ofSource(ping.data()), ping.data().source(), sender);
		}
		if (message instanceof Message.Ack ack) {
			return isFromAnotherCluster(CapabilityAnnouncement.ofTarget(ack.data()), ack.data().target(), sender);
		}
		boolean isForeign = this.table.flags(sender).isForeign() || this.foreignUris.contains(sender);
		if (isForeign) {
			this.events.observer().dropped(DropReason.OTHER_CLUSTER);
		}
		return isForeign;
	}

	/**
	 * Checks the cluster tag of an introduction. In a relayed probe, the introduction
	 * describes a member other than the sender.
	 */
	private boolean isFromAnotherCluster(@Nullable CapabilityAnnouncement introduction, @Nullable MemberUri subject,
			@Nullable MemberUri sender) {
		if (introduction != null && this.capabilities.sendsClusterTag()
				&& !this.transport.clusters().contains(introduction.cluster())) {
			MemberUri foreignUri = (subject != null) ? subject : sender;
			this.events.onForeignCluster(foreignUri, introduction.cluster());
			if (foreignUri != null && !this.table.isSelf(foreignUri)) {
				markForeign(foreignUri);
			}
			return true;
		}
		if (sender != null && this.table.flags(sender).isForeign()) {
			this.table.updateFlags(sender, (notes) -> notes.setForeign(false));
		}
		this.foreignUris.remove(sender);
		this.verifiedSender = sender;
		return false;
	}

	/**
	 * Handles a URI that has sent a foreign cluster tag. If a known member with
	 * extensions has that URI, the foreign node may only share it. The member's
	 * capabilities are then cleared, so that it gets full PINGs, which carry the tag. It
	 * either responds as a member of this cluster or is declared dead. Any other member
	 * with that URI was added only through gossip from a shared member, and is removed.
	 */
	private void markForeign(MemberUri foreignUri) {
		if (this.capabilities.isCapable(foreignUri) || this.table.flags(foreignUri).isForeign()) {
			this.table.recordPeerData(foreignUri, 0);
			this.table.updateFlags(foreignUri, (notes) -> notes.setForeign(true));
			return;
		}
		if (this.foreignUris.size() < MAX_TRACKED) {
			this.foreignUris.add(foreignUri);
		}
		if (this.table.remove(foreignUri, Evidence.own(Cause.NOT_ALLOWED))) {
			this.dissemination.remove(this.dissemination.pendingAbout(foreignUri));
		}
	}

	/**
	 * Returns whether to ignore a rumor because its subject is a non-member that may
	 * belong to another cluster. A subject that is reported alive is pinged.
	 * @param reporter the sender of the rumor, or {@code null} if unknown
	 */
	boolean isUnverified(Rumor rumor, @Nullable MemberUri reporter) {
		boolean isNamed = this.transport.cluster() != 0 && !this.transport.format().isAuthenticated();
		if ((!isNamed && this.foreignUris.isEmpty()) || this.table.get(rumor.uri()) != null) {
			return false;
		}
		if (reporter != null && reporter.equals(rumor.uri()) && reporter.equals(this.verifiedSender)
				&& rumor.isAlive()) {
			this.pingBackoffs.remove(reporter);
			return false;
		}
		if (reporter != null && this.capabilities.isCapable(reporter) && !this.foreignUris.contains(rumor.uri())) {
			return false;
		}
		if (rumor.isAlive() && this.pingBackoffs
			.computeIfAbsent(rumor.uri(),
					(uri) -> new Backoff(this.scheduler::nanoTime, () -> this.options.get().protocolPeriod(),
							() -> MAX_BACKOFF))
			.isDue()) {
			this.pingQueue.enqueue(rumor.uri());
		}
		return true;
	}

}
