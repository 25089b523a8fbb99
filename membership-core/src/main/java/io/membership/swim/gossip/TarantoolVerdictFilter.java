package io.membership.swim.gossip;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.MemberTable;
import org.jspecify.annotations.Nullable;

/**
 * Downgrades outgoing <em>verdicts</em> (DEAD or non-decryptable rumors) to suspicions
 * when both the subject and the recipient are Tarantool members.
 * <p>
 * A Tarantool node accepts a verdict immediately. This node's suspect timeout would then
 * override the timeout that the database's operator chose, and Cartridge would fail over.
 * A suspicion only starts the recipient's own timeout. The suspicion is still sent,
 * because in a large cluster a Tarantool node rarely probes the subject itself.
 * <p>
 * A node that {@linkplain Capabilities#usesBootIds can distinguish Java members from
 * Tarantool nodes} withholds the suspicion until the {@link SuspicionVerifier} has ruled
 * out a partition. An old verdict is never sent, because as a suspicion it would revive
 * the subject on every recipient that has reaped it.
 * <p>
 * Every member counts as a Tarantool member unless it is
 * {@linkplain Capabilities#hasExtensions known to have extensions}. The filter changes
 * only outgoing messages, never this node's member list, and does nothing in Tarantool
 * mode.
 */
public final class TarantoolVerdictFilter {

	private final MemberTable table;

	private final Capabilities capabilities;

	private final SuspicionVerifier verifier;

	private final BiConsumer<MemberUri, Message> send;

	/**
	 * Creates the filter of one node.
	 * @param send sends a suspicion that was withheld, once it is verified
	 */
	public TarantoolVerdictFilter(MemberTable table, Capabilities capabilities, SuspicionVerifier verifier,
			BiConsumer<MemberUri, Message> send) {
		this.table = table;
		this.capabilities = capabilities;
		this.verifier = verifier;
		this.send = send;
	}

	/**
	 * Returns the filtered message for a recipient. The result is never longer than the
	 * original, and is the same object if nothing changes.
	 */
	@SuppressWarnings("ReferenceEquality") // An unchanged list is the same object
	public Message apply(MemberUri to, Message message) {
		if (this.table.isTarantoolMode() || (message.rumors().isEmpty() && message.entries().isEmpty())
				|| receivesVerdicts(to)) {
			return message;
		}
		List<Rumor> rumors = filter(to, message.rumors(), true);
		List<Rumor> entries = filter(to, message.entries(), false);
		Message filtered = (rumors != message.rumors()) ? message.withRumors(rumors) : message;
		return (entries != message.entries()) ? filtered.withEntries(entries) : filtered;
	}

	/**
	 * Returns whether a recipient may receive unfiltered verdicts. The recipient must be
	 * alive, because otherwise a Tarantool node may have started at its address.
	 */
	private boolean receivesVerdicts(MemberUri to) {
		return this.table.hasStatus(to, MemberStatus.ALIVE) && this.capabilities.hasExtensions(to);
	}

	/**
	 * Filters a list, and copies it only if it changes.
	 * @param isRefutable whether the recipient refutes an item about itself; a Tarantool
	 * node accepts and gossips a push-pull entry about itself instead
	 */
	@SuppressWarnings("ReferenceEquality") // An unchanged rumor is the same object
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
	 * Sends a verified suspicion directly, because the rumor may have left the gossip
	 * queue during the check.
	 */
	private void report(MemberUri to, Rumor verified) {
		Rumor known = this.table.get(verified.uri());
		if (known != null && known.incarnation() == verified.incarnation() && known.status() != MemberStatus.LEFT) {
			Rumor suspicion = verified.as(MemberStatus.SUSPECT)
				.withTimeToLive(Dissemination.initialTimeToLive(this.table.size()));
			this.send.accept(to, new Message.Leave(this.table.selfUri(), List.of(suspicion)));
		}
	}

	private static Rumor asSuspicion(Rumor rumor) {
		return (rumor.status() == MemberStatus.SUSPECT) ? rumor : new Rumor(rumor.uri(), MemberStatus.SUSPECT,
				rumor.incarnation(), rumor.payload(), rumor.timeToLive(), rumor.supplement(), rumor.separateBootId());
	}

}
