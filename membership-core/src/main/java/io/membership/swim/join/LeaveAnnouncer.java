package io.membership.swim.join;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Payload;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;
import io.membership.swim.gossip.GossipHandler;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Announces a graceful leave by sending a LEAVE message, which recipients apply
 * immediately ({@code leave} and {@code mark_left} in Tarantool).
 * <p>
 * A LEAVE is not acknowledged. Tarantool sends it once, to alive members only. With
 * extensions, this node also sends it to suspect and dead members, and to seeds that may
 * have learned of this node. Recipients gossip the leave. In a small cluster each
 * recipient gets several copies, in case packets are lost.
 * <p>
 * The LEAVE carries the member's payload, as in release 2.5.4 of Tarantool's module.
 * Otherwise a recipient that learns of the member or of its last incarnation only from
 * the LEAVE would keep an empty or outdated payload for that incarnation.
 */
public final class LeaveAnnouncer {

	/**
	 * The number of packets to aim for in a small cluster, so that losing all is
	 * unlikely.
	 */
	private static final int TARGET_PACKET_COUNT = 8;

	/**
	 * The UDP payload size that practically every network path carries (RFC 9000 §14).
	 */
	private static final int SAFE_PACKET_SIZE = 1200;

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final Capabilities capabilities;

	private final GossipHandler gossip;

	private final ClusterJoiner joiner;

	public LeaveAnnouncer(Transport transport, Supplier<MembershipOptions> options, MemberTable table,
			Capabilities capabilities, GossipHandler gossip, ClusterJoiner joiner) {
		this.transport = transport;
		this.options = options;
		this.table = table;
		this.capabilities = capabilities;
		this.gossip = gossip;
		this.joiner = joiner;
	}

	/** Announces that this node is leaving. */
	public void leave() {
		Rumor self = this.table.self();
		announce(self);
		this.table.apply(new Rumor(self.uri(), MemberStatus.LEFT, self.incarnation(), null, 0),
				Evidence.own(Cause.LEAVE));
	}

	/**
	 * Announces on behalf of another member that it has left.
	 * @return {@code false} if the member is unknown, has already left, or is this node
	 */
	public boolean markLeft(MemberUri uri) {
		Rumor known = this.table.get(uri);
		if (known == null || known.status() == MemberStatus.LEFT || this.table.isSelf(uri)) {
			return false;
		}
		this.gossip.applyAndGossip(announce(known), Evidence.own(Cause.REQUESTED));
		return true;
	}

	/**
	 * Sends a LEAVE on behalf of the leaving member to the other members.
	 * @return the LEFT rumor, without a payload
	 */
	private Rumor announce(Rumor leaver) {
		Rumor left = new Rumor(leaver.uri(), MemberStatus.LEFT, leaver.incarnation(), null, this.table.size() - 1);
		List<Message> messages = messages(left, currentPayload(leaver));
		for (MemberUri recipient : recipients(leaver.uri())) {
			messages.forEach((message) -> this.transport.send(recipient, message));
		}
		return left;
	}

	/**
	 * Returns the member's payload, or {@code null} if only the payload of an earlier
	 * incarnation is known. Recipients would mistake that for the current payload.
	 */
	private @Nullable Payload currentPayload(Rumor leaver) {
		return this.table.flags(leaver.uri()).isPayloadOutdated() ? null : leaver.payload();
	}

	/**
	 * Returns the messages for one recipient. The payload must never prevent delivery of
	 * the LEAVE, so it is omitted if it exceeds the packet size. With extensions, a
	 * message that some paths may drop because of its size is followed by a copy without
	 * the payload.
	 */
	private List<Message> messages(Rumor left, @Nullable Payload payload) {
		Message bare = new Message.Leave(left.uri(), List.of(left));
		Message full = new Message.Leave(left.uri(), List.of(left.withPayload(payload)));
		WireFormat format = this.transport.format();
		int size = format.sizeOf(full);
		if (payload == null || size > format.capacity(this.options.get().maxPacketSize())) {
			return List.of(bare);
		}
		return (this.table.isTarantoolMode() || size <= format.capacity(SAFE_PACKET_SIZE)) ? List.of(full)
				: List.of(full, bare);
	}

	/**
	 * Returns the recipient of each packet. Tarantool nodes come first, because a Java
	 * member gossips the rumor without the payload. If that copy arrives first, Tarantool
	 * ignores the payload of the LEAVE.
	 */
	private List<MemberUri> recipients(MemberUri leaver) {
		if (this.table.isTarantoolMode()) {
			return this.table.shuffled((other) -> other.isAlive() && !other.uri().equals(leaver));
		}
		List<MemberUri> recipients = new ArrayList<>(
				this.table.shuffled((other) -> other.status() != MemberStatus.LEFT));
		this.joiner.seeds().stream().filter((seed) -> this.table.get(seed) == null).forEach(recipients::add);
		recipients.removeIf((uri) -> uri.equals(leaver) || this.table.isSelf(uri));
		recipients.sort(Comparator.comparing(this.capabilities::hasExtensions));
		int copies = Math.max(1, TARGET_PACKET_COUNT / Math.max(1, recipients.size()));
		return Collections.nCopies(copies, recipients).stream().flatMap(List::stream).toList();
	}

}
