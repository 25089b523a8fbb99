package io.membership.swim.gossip;

import java.util.ArrayList;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.MemberTable;

/**
 * Removes every rumor about a Tarantool node from the messages to other Tarantool nodes.
 * <p>
 * A restarted Tarantool node begins with a low incarnation and has no boot id. Whatever
 * this node remembers of the former process would therefore override the current state,
 * and Cartridge fails over when it sees a master as dead or left. The
 * {@link TarantoolIntroducer} instead makes the nodes ask each other.
 * <p>
 * A member counts as a Tarantool node unless it is
 * {@linkplain CapabilityNegotiator#hasExtensions known to have protocol extensions}.
 */
public final class TarantoolRumorFilter {

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final TarantoolPayloadLimit payloadLimit;

	public TarantoolRumorFilter(MemberTable table, CapabilityNegotiator capabilities,
			TarantoolPayloadLimit payloadLimit) {
		this.table = table;
		this.capabilities = capabilities;
		this.payloadLimit = payloadLimit;
	}

	/** Returns the part of a message that the recipient may receive. */
	public Message apply(MemberUri to, Message message) {
		// A Tarantool node may have taken over the address of a Java member that is not
		// alive
		boolean isJavaMember = this.table.hasStatus(to, MemberStatus.ALIVE) && this.capabilities.hasExtensions(to);
		if (isJavaMember || this.table.isTarantoolMode()) {
			return message;
		}
		Message filtered = message;
		if (!message.rumors().isEmpty()) {
			List<Rumor> allowed = filter(to, message.rumors(), true);
			filtered = message
				.withRumors(answersJavaNode(to, message) ? allowed : this.payloadLimit.apply(to, allowed));
		}
		return message.entries().isEmpty() ? filtered
				: filtered.withEntries(this.payloadLimit.apply(to, filter(to, message.entries(), false)));
	}

	/**
	 * Returns whether a message answers a ping in which the recipient has announced its
	 * extensions. A node with a full member list may know nothing else of the recipient.
	 */
	private static boolean answersJavaNode(MemberUri to, Message message) {
		return message instanceof Message.Ack ack && to.equals(ack.data().source())
				&& ack.data().extra().containsKey(ProbeData.SOURCE_ANNOUNCEMENT);
	}

	/**
	 * Returns the rumors that may be sent.
	 * @param isRefutable whether the recipient refutes a wrong rumor about itself. A
	 * Tarantool node does not refute push-pull entries, but accepts and gossips them
	 */
	private List<Rumor> filter(MemberUri to, List<Rumor> rumors, boolean isRefutable) {
		// If this node's extensions leave no trace in its packets, its Java peers look
		// like Tarantool nodes too. Such a cluster would not gossip at all.
		boolean isAnonymous = !this.capabilities.recognizesTarantoolNodes();
		List<Rumor> allowed = new ArrayList<>(rumors.size());
		for (Rumor rumor : rumors) {
			if (this.capabilities.hasExtensions(rumor.uri()) || (isAnonymous && !rumor.isGone())) {
				allowed.add(rumor);
			}
			else if (isRefutable && rumor.uri().equals(to)) {
				allowed.add(rumor.isGone() ? rumor.as(MemberStatus.SUSPECT).withTimeToLive(rumor.timeToLive()) : rumor);
			}
		}
		return allowed;
	}

}
