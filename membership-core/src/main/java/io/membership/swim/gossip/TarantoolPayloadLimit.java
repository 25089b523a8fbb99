package io.membership.swim.gossip;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Payload;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.packet.WireFormat;
import io.membership.support.LogThrottle;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Withholds the payloads that a Tarantool node could not gossip. Such a node puts its own
 * state into every packet. It never drops an update that does not fit beside that state,
 * and sends nothing that is queued behind the update.
 */
public final class TarantoolPayloadLimit {

	/**
	 * The size of a Cartridge instance's state. A smaller state may be unknown yet, or
	 * still grow.
	 */
	private static final int TYPICAL_STATE_BYTES = 256;

	private static final Logger logger = LoggerFactory.getLogger(TarantoolPayloadLimit.class);

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final LogThrottle.Once warning = LogThrottle.once(logger);

	public TarantoolPayloadLimit(Transport transport, Supplier<MembershipOptions> options, MemberTable table,
			CapabilityNegotiator capabilities) {
		this.transport = transport;
		this.options = options;
		this.table = table;
		this.capabilities = capabilities;
	}

	/** Returns the rumors without the payloads that are too large for the recipient. */
	public List<Rumor> apply(MemberUri to, List<Rumor> rumors) {
		if (!applies() || this.capabilities.hasExtensions(to)
				|| rumors.stream().allMatch((rumor) -> rumor.payload() == null)) {
			return rumors;
		}
		int room = room(to);
		List<Rumor> limited = new ArrayList<>(rumors.size());
		for (Rumor rumor : rumors) {
			int excess = sizeOf(rumor) - room;
			if (excess > 0 && this.capabilities.isConfirmedTarantoolNode(to) && this.table.isSelf(rumor.uri())) {
				warnOnce(to, excess);
			}
			limited.add((excess > 0) ? rumor.withoutPayload() : rumor);
		}
		return limited;
	}

	/**
	 * Removes the payload from a received rumor if a Tarantool node cannot know the
	 * current one. The node then relays an earlier payload with the current incarnation.
	 */
	Rumor withoutOutdatedPayload(Rumor rumor, @Nullable MemberUri reporter) {
		if (rumor.payload() == null || rumor.bootId() != RumorExtensionFields.UNKNOWN || reporter == null
				|| reporter.equals(rumor.uri()) || !applies() || !this.capabilities.isTarantoolNode(reporter)) {
			return rumor;
		}
		Rumor known = this.table.get(rumor.uri());
		if (known == null || known.bootId() == RumorExtensionFields.UNKNOWN) {
			return rumor;
		}
		// A payload that seems unchanged may have been replaced by one that is withheld
		boolean mayBeWithheld = Payload.hashOf(known.payload()) == Payload.hashOf(rumor.payload())
				|| sizeOf(known) > room(reporter);
		return mayBeWithheld ? rumor.withoutPayload() : rumor;
	}

	/** Tarantool does not support authenticated encryption. */
	private boolean applies() {
		return this.capabilities.recognizesTarantoolNodes() && !this.transport.format().isAuthenticated();
	}

	/**
	 * Returns the bytes that are left in the largest ACK between two Tarantool nodes. All
	 * nodes count, because they pass an update on to each other.
	 */
	private int room(MemberUri peer) {
		MemberUri longest = this.table.selfUri();
		int stateBytes = TYPICAL_STATE_BYTES;
		for (Rumor node : this.table.all()
			.filter((member) -> member.uri().equals(peer) || this.capabilities.isConfirmedTarantoolNode(member.uri()))
			.toList()) {
			longest = (node.uri().length() > longest.length()) ? node.uri() : longest;
			stateBytes = Math.max(stateBytes, sizeOf(node));
		}
		ProbeData data = ProbeData.of(longest, longest, Long.MAX_VALUE).withAnsweredAt(Long.MAX_VALUE);
		Rumor recipient = new Rumor(longest, MemberStatus.ALIVE, Integer.MAX_VALUE, null, 1);
		WireFormat format = this.transport.format();
		return format.capacity(this.options.get().maxPacketSize())
				- format.sizeOf(new Message.Ack(longest, data, List.of(recipient))) - stateBytes;
	}

	/** Returns the size of a rumor as a Tarantool node gossips it. */
	private int sizeOf(Rumor rumor) {
		return this.transport.format()
			.sizeOfRumor(new Rumor(rumor.uri(), rumor.status(), rumor.incarnation(), rumor.payload(), 1));
	}

	private void warnOnce(MemberUri node, int excess) {
		this.warning
			.warn("Tarantool nodes such as {} do not receive this member's metadata, because it does not fit into "
					+ "their packets beside their own. Java members with extensions still receive it. Shorten "
					+ "membership.payload by {} bytes if the Tarantool nodes need it", node, excess);
	}

}
