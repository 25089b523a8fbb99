package io.membership.swim.gossip;

import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.swim.gossip.RumorDisseminator.OutgoingPacket;
import io.membership.swim.gossip.RumorDisseminator.QueuedRumor;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.SendResult;

/**
 * Sends PINGs and ACKs with piggybacked rumors. As in Tarantool's {@code send_message}, a
 * packet is filled in this order:
 * <ol>
 * <li>the state of the recipient, so that the recipient can refute it;</li>
 * <li>the state of this node;</li>
 * <li>queued rumors;</li>
 * <li>the states of random members, called <em>filler</em>, in any remaining space.</li>
 * </ol>
 */
public final class PiggybackSender {

	private final LocalHealth health;

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final AmplificationLimiter limiter;

	private final RumorDisseminator disseminator;

	public PiggybackSender(LocalHealth health, MemberTable table, CapabilityNegotiator capabilities,
			AmplificationLimiter limiter, RumorDisseminator disseminator) {
		this.health = health;
		this.table = table;
		this.capabilities = capabilities;
		this.limiter = limiter;
		this.disseminator = disseminator;
	}

	public SendResult ping(MemberUri to, ProbeData data) {
		return send(startPacket(to, pingOf(data), true), needsFiller(to));
	}

	public SendResult ack(MemberUri to, ProbeData data) {
		return send(startPacket(to, ackOf(data), true), needsFiller(to));
	}

	public SendResult forwardPing(MemberUri to, ProbeData data) {
		return send(to, pingOf(data), true);
	}

	public SendResult forwardAck(MemberUri to, ProbeData data) {
		return send(to, ackOf(data), true);
	}

	/**
	 * Sends a PING to the member that a rumor describes. The PING carries that rumor
	 * first, so that the member can refute it.
	 */
	public SendResult pingWithRumor(Rumor rumor, ProbeData data) {
		OutgoingPacket packet = this.disseminator.newPacket(rumor.uri(), pingOf(data));
		packet.builder().forceAdd(this.disseminator.piggybackCopyOf(rumor).withoutPayload());
		addLocalState(packet, true);
		return this.disseminator.send(packet);
	}

	/**
	 * Sends a PING without queued rumors. Each rumor is sent only a limited number of
	 * times, and those transmissions should not be wasted on a member that is probably
	 * unreachable.
	 */
	public void pingWithoutGossip(MemberUri to, ProbeData data) {
		this.limiter.send(to, startPacket(to, pingOf(data), true).message());
	}

	/** Sends a PING that carries not even the states of this node and the recipient. */
	public void pingWithoutRumors(MemberUri to, ProbeData data) {
		this.limiter.send(to, pingOf(data).apply(List.of()));
	}

	/**
	 * Resends a PING without queued rumors, to detect a refusal.
	 */
	public void resendPing(MemberUri to, ProbeData data, Runnable onRefused) {
		this.limiter.probeRefusal(to, startPacket(to, pingOf(data), true).message(), onRefused);
	}

	/**
	 * Resends an ACK without queued rumors. The ACK is sent from a second UDP port, in
	 * case packets from the main port do not reach the recipient.
	 */
	public void resendAck(MemberUri to, ProbeData data) {
		this.limiter.probeRefusal(to, startPacket(to, ackOf(data), true).message(), () -> {
		});
	}

	private Function<List<Rumor>, Message> pingOf(ProbeData data) {
		return (rumors) -> new Message.Ping(this.table.selfUri(), data, rumors);
	}

	private Function<List<Rumor>, Message> ackOf(ProbeData data) {
		return (rumors) -> new Message.Ack(this.table.selfUri(), data, rumors);
	}

	/**
	 * Sends a message with queued rumors and without filler.
	 * @param includeStates whether to include the states of the recipient and of this
	 * node even if they have not changed
	 */
	public SendResult send(MemberUri to, Function<List<Rumor>, Message> messageFactory, boolean includeStates) {
		// In a stable cluster there is nothing to piggyback, so skip the size calculation
		boolean hasNothingToPiggyback = !includeStates && this.disseminator.size() == 0
				&& this.table.aliveCount() == this.table.size() && !this.table.isUnknown(to);
		return hasNothingToPiggyback ? this.limiter.send(to, messageFactory.apply(List.of()))
				: send(startPacket(to, messageFactory, includeStates), false);
	}

	private SendResult send(OutgoingPacket packet, boolean withFiller) {
		this.disseminator.addQueuedRumors(packet);
		if (withFiller) {
			addFiller(packet);
		}
		return this.disseminator.send(packet);
	}

	/**
	 * Starts a packet with two states: the recipient's state, so that it can refute a
	 * suspicion, and this node's state, so that the recipient knows the sender.
	 */
	private OutgoingPacket startPacket(MemberUri to, Function<List<Rumor>, Message> messageFactory,
			boolean includeStates) {
		OutgoingPacket packet = this.disseminator.newPacket(to, messageFactory);
		addRecipientState(packet, includeStates);
		if (!this.table.isSelf(to) || packet.builder().isEmpty()) {
			addLocalState(packet, includeStates);
		}
		return packet;
	}

	/**
	 * Adds the state of the recipient to a packet. The state comes from the queued rumor
	 * about the recipient. If no such rumor is queued, or the rumor is outdated, the
	 * state comes from the member table.
	 * @param always whether to add the state from the member table in every case. If
	 * {@code false}, an ALIVE state from the table is left out, because the recipient has
	 * nothing to refute.
	 */
	private void addRecipientState(OutgoingPacket packet, boolean always) {
		Rumor known = this.table.stateToReportTo(packet.to());
		if (known == null || !(this.health.mayGossip(known) || this.table.isSelf(packet.to()))) {
			return;
		}
		QueuedRumor queued = this.disseminator.queuedRumorAbout(packet.to());
		boolean isAdded = queued != null && !known.supersedes(queued.rumor()) && addRecipientState(packet, queued);
		if (!isAdded && (always || !known.isAlive())) {
			packet.builder().forceAdd(known.withoutPayload());
		}
	}

	/**
	 * Adds a queued rumor about the recipient. The rumor's payload is normally omitted,
	 * because the recipient already knows its own payload.
	 * <p>
	 * Tarantool mode means that all protocol extensions are off. In that mode, the
	 * payload is included if it fits, as Tarantool does.
	 */
	private boolean addRecipientState(OutgoingPacket packet, QueuedRumor queued) {
		boolean withPayload = this.table.isTarantoolMode()
				&& (this.table.isSelf(packet.to()) || packet.builder().hasRoomFor(queued.rumor(), this.table.self()));
		return (withPayload && packet.forceAdd(queued, true)) || packet.forceAdd(queued, false);
	}

	private void addLocalState(OutgoingPacket packet, boolean always) {
		Rumor self = this.table.self();
		QueuedRumor queued = this.disseminator.queuedRumorAbout(self.uri());
		boolean isAdded = queued != null && packet.forceAdd(queued, true);
		if (!isAdded && (always || !self.isAlive()) && !packet.builder().forceAdd(self)) {
			packet.builder().forceAdd(self.withoutPayload());
		}
	}

	/**
	 * Returns whether to fill the spare room in a packet with the states of random
	 * members. Two kinds of recipient do not need them:
	 * <ul>
	 * <li>A member that compares member list digests gets missing states through
	 * anti-entropy.</li>
	 * <li>A reaped member first has to learn that it was declared dead. It gets the
	 * member list after it has rejoined.</li>
	 * </ul>
	 */
	private boolean needsFiller(MemberUri recipient) {
		return !this.capabilities.isSupportedBy(recipient, Capability.VIEW_DIGEST)
				&& !(this.capabilities.has(Capability.VIEW_DIGEST)
						&& this.table.departed().tombstoneOf(recipient) != null);
	}

	private void addFiller(OutgoingPacket packet) {
		Set<MemberUri> included = packet.subjects();
		Iterator<Rumor> members = this.table.fromRandomMember();
		int skipsLeft = this.disseminator.maxSkipped();
		while (skipsLeft > 0 && members.hasNext()) {
			Rumor known = members.next();
			if (!included.contains(known.uri()) && this.table.mayGossipAbout(known.uri())
					&& this.health.mayGossip(known) && !packet.builder().add(this.table.forGossip(known))) {
				skipsLeft--;
			}
		}
	}

}
