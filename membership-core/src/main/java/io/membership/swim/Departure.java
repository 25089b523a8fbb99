package io.membership.swim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Payload;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;

/**
 * Saying goodbye: a LEAVE to every member, which believes it at once (reference:
 * {@code leave}, {@code mark_left}). Nobody asks for it again, so it goes to those as
 * well that are silent at the moment, and to the seeds that were greeted and may know
 * this node by now. Those who hear it tell the others; where they are few, each is told
 * several times, because any datagram may be lost. The reference tells only the alive,
 * once.
 * <p>
 * The LEAVE carries the member's payload, as in release 2.5.4 of Tarantool's module.
 * Otherwise a recipient that learns of the member or of its last incarnation only from
 * the LEAVE would keep an empty or outdated payload for that incarnation.
 */
final class Departure {

	/** So many datagrams are not all lost. */
	private static final int FEWEST_DATAGRAMS = 8;

	/** The UDP payload that practically every path carries (RFC 9000 §14). */
	private static final int SAFE_PACKET_SIZE = 1200;

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final Abilities abilities;

	private final Rumors rumors;

	private final Joining joining;

	Departure(Transport transport, Supplier<MembershipOptions> options, MemberTable table, Abilities abilities,
			Rumors rumors, Joining joining) {
		this.transport = transport;
		this.options = options;
		this.table = table;
		this.abilities = abilities;
		this.rumors = rumors;
		this.joining = joining;
	}

	/** Says goodbye for this node. */
	void leave() {
		Rumor self = this.table.self();
		announce(self);
		this.table.adopt(new Rumor(self.uri(), MemberStatus.LEFT, self.incarnation(), null, 0),
				Evidence.own(Cause.LEAVE));
	}

	/**
	 * Says goodbye in the name of another member.
	 * @return whether there is such a member that has not left
	 */
	boolean markLeft(MemberUri uri) {
		Rumor known = this.table.get(uri);
		if (known == null || known.status() == MemberStatus.LEFT || this.table.isSelf(uri)) {
			return false;
		}
		this.rumors.spread(announce(known), Evidence.own(Cause.REQUESTED));
		return true;
	}

	/**
	 * Sends a LEAVE in the name of the leaving member to the other members.
	 * @return the rumor without a payload
	 */
	private Rumor announce(Rumor leaver) {
		Rumor left = new Rumor(leaver.uri(), MemberStatus.LEFT, leaver.incarnation(), null, this.table.size() - 1);
		List<Message> messages = messages(left, currentPayload(leaver));
		for (MemberUri recipient : recipients(leaver.uri())) {
			messages.forEach((message) -> this.transport.send(recipient, message));
		}
		return left;
	}

	/** A recipient would keep an earlier incarnation's payload as the current one. */
	private @Nullable Payload currentPayload(Rumor leaver) {
		return this.table.notes(leaver.uri()).isPayloadUntold() ? null : leaver.payload();
	}

	/**
	 * Returns the messages for one recipient. The payload must never stop the LEAVE: it
	 * is omitted if it exceeds the packet size, and with extensions a message that a path
	 * may drop for its size is followed by one without the payload.
	 */
	private List<Message> messages(Rumor left, @Nullable Payload payload) {
		Message bare = new Message.Leave(left.uri(), List.of(left));
		Message full = new Message.Leave(left.uri(), List.of(left.withPayload(payload)));
		WireFormat format = this.transport.format();
		int size = format.sizeOf(full);
		if (payload == null || size > format.capacity(this.options.get().maxPacketSize())) {
			return List.of(bare);
		}
		return (this.table.isReference() || size <= format.capacity(SAFE_PACKET_SIZE)) ? List.of(full)
				: List.of(full, bare);
	}

	/**
	 * Returns the recipient of each packet. Tarantool nodes come first: a Java member
	 * relays the rumor without the payload, and Tarantool ignores the payload of a LEAVE
	 * that this copy has overtaken.
	 */
	private List<MemberUri> recipients(MemberUri leaver) {
		if (this.table.isReference()) {
			return this.table.shuffled((other) -> other.isAlive() && !other.uri().equals(leaver));
		}
		List<MemberUri> recipients = new ArrayList<>(
				this.table.shuffled((other) -> other.status() != MemberStatus.LEFT));
		this.joining.seeds().stream().filter((seed) -> this.table.get(seed) == null).forEach(recipients::add);
		recipients.removeIf((uri) -> uri.equals(leaver) || this.table.isSelf(uri));
		recipients.sort(Comparator.comparing(this.abilities::hasExtensions));
		int copies = Math.max(1, FEWEST_DATAGRAMS / Math.max(1, recipients.size()));
		return Collections.nCopies(copies, recipients).stream().flatMap(List::stream).toList();
	}

}
