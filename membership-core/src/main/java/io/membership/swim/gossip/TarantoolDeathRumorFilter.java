package io.membership.swim.gossip;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.MemberTable;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node from telling a Tarantool member that another Tarantool member is dead.
 * <p>
 * A rumor is a gossiped member state. A <em>verdict</em> is a rumor with the status DEAD
 * or NON_DECRYPTABLE. The latter status means that the member's packets cannot be
 * decrypted. If an outgoing verdict is about a Tarantool member and goes to a Tarantool
 * member, this filter downgrades the verdict to a suspicion.
 * <p>
 * A Tarantool node accepts a verdict immediately, and Tarantool's cluster manager
 * (Cartridge) then fails over. This node's suspect timeout would thus override the
 * timeout that the database's operator chose. After a suspicion, the recipient instead
 * waits for its own timeout. The suspicion is still worth sending, because in a large
 * cluster the recipient rarely probes the failed member itself.
 * <p>
 * If this node {@linkplain CapabilityNegotiator#usesBootIds can distinguish Java members
 * from Tarantool nodes}, the suspicion is not sent at once. The
 * {@link TarantoolSuspicionVerifier} must first rule out a network partition.
 * <p>
 * If the member died long ago, the filter drops the verdict instead of downgrading it.
 * The recipient may have reaped that member, and a suspicion would add the member again.
 * <p>
 * Every member counts as a Tarantool member unless it is
 * {@linkplain CapabilityNegotiator#hasExtensions known to have protocol extensions}. The
 * filter changes only outgoing messages, never this node's member list. The filter does
 * nothing if all of this node's protocol extensions are off.
 */
public final class TarantoolDeathRumorFilter {

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final TarantoolSuspicionVerifier verifier;

	private final BiConsumer<MemberUri, Message> send;

	/**
	 * Creates the filter of one node.
	 * @param send sends a suspicion that was withheld, once it is verified
	 */
	public TarantoolDeathRumorFilter(MemberTable table, CapabilityNegotiator capabilities,
			TarantoolSuspicionVerifier verifier, BiConsumer<MemberUri, Message> send) {
		this.table = table;
		this.capabilities = capabilities;
		this.verifier = verifier;
		this.send = send;
	}

	/**
	 * Returns the filtered message for a recipient. The result is never longer than the
	 * original, and is the same object if nothing changes.
	 */
	@SuppressWarnings("ReferenceEquality") // The filter returns the same list instance if
											// it changes nothing
	public Message apply(MemberUri to, Message message) {
		if (this.table.isTarantoolMode() || (message.rumors().isEmpty() && message.entries().isEmpty())
				|| mayReceiveDeathRumors(to)) {
			return message;
		}
		List<Rumor> rumors = filter(to, message.rumors(), true);
		List<Rumor> entries = filter(to, message.entries(), false);
		Message filtered = (rumors != message.rumors()) ? message.withRumors(rumors) : message;
		return (entries != message.entries()) ? filtered.withEntries(entries) : filtered;
	}

	/**
	 * Returns whether a recipient may receive verdicts unfiltered. The recipient must be
	 * a Java member with protocol extensions. It must also be alive, because a Tarantool
	 * node may have taken over the address of a member that is not alive.
	 */
	private boolean mayReceiveDeathRumors(MemberUri to) {
		return this.table.hasStatus(to, MemberStatus.ALIVE) && this.capabilities.hasExtensions(to);
	}

	/**
	 * Filters a list of rumors, and copies the list only if a rumor changes.
	 * @param isRefutable whether the recipient would refute a wrong rumor about itself in
	 * this list. Pass {@code false} for push-pull entries. A Tarantool node does not
	 * refute a push-pull entry that reports its own death. The node accepts the entry and
	 * gossips it
	 */
	@SuppressWarnings("ReferenceEquality") // The filter returns the same rumor instance
											// if it changes nothing
	private List<Rumor> filter(MemberUri to, List<Rumor> rumors, boolean isRefutable) {
		List<Rumor> copy = null;
		for (int i = 0; i < rumors.size(); i++) {
			Rumor rumor = rumors.get(i);
			Rumor filtered = filter(to, rumor, isRefutable && rumor.uri().equals(to));
			if (copy == null && filtered != rumor) {
				copy = new ArrayList<>(rumors.subList(0, i));
			}
			if (copy != null && filtered != null) {
				copy.add(filtered);
			}
		}
		return (copy != null) ? List.copyOf(copy) : rumors;
	}

	/** Returns the rumor to send, or {@code null} to withhold it. */
	private @Nullable Rumor filter(MemberUri to, Rumor rumor, boolean isRefutedByRecipient) {
		if (rumor.isAlive() || rumor.status() == MemberStatus.LEFT || this.capabilities.hasExtensions(rumor.uri())) {
			return rumor;
		}
		if (!isRefutedByRecipient && this.table.mayBeReaped(rumor.uri())) {
			return null;
		}
		if (isRefutedByRecipient || !this.capabilities.usesBootIds() || this.verifier.isVerified(rumor)) {
			return asSuspicion(rumor);
		}
		if (this.table.hasStatus(to, MemberStatus.ALIVE) && this.verifier.canVerify(rumor.uri())) {
			this.verifier.verify(rumor, to, () -> report(to, rumor));
		}
		return null;
	}

	/**
	 * Sends a verified suspicion to the recipient in a message of its own. Gossip alone
	 * might not deliver the suspicion, because the rumor may have left the gossip queue
	 * during the verification.
	 */
	private void report(MemberUri to, Rumor verified) {
		Rumor known = this.table.get(verified.uri());
		if (known != null && known.incarnation() == verified.incarnation() && known.status() != MemberStatus.LEFT) {
			Rumor suspicion = verified.as(MemberStatus.SUSPECT)
				.withTimeToLive(RumorDisseminator.initialTimeToLive(this.table.size()));
			this.send.accept(to, new Message.Leave(this.table.selfUri(), List.of(suspicion)));
		}
	}

	private static Rumor asSuspicion(Rumor rumor) {
		return (rumor.status() == MemberStatus.SUSPECT) ? rumor : new Rumor(rumor.uri(), MemberStatus.SUSPECT,
				rumor.incarnation(), rumor.payload(), rumor.timeToLive(), rumor.supplement(), rumor.separateBootId());
	}

}
