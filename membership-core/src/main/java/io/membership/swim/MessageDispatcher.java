package io.membership.swim;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Message.Ability;

/**
 * Passes each received message to the handler for its type.
 */
final class MessageDispatcher {

	private final EventSink events;

	private final MemberTable table;

	private final Abilities abilities;

	private final Relay relay;

	private final AckHandler acks;

	private final Reconciliation views;

	private final Freshness freshness;

	private final Underlay.Overlay publications;

	MessageDispatcher(EventSink events, MemberTable table, Abilities abilities, Relay relay, AckHandler acks,
			Reconciliation views, Freshness freshness, Underlay.Overlay publications) {
		this.events = events;
		this.table = table;
		this.abilities = abilities;
		this.relay = relay;
		this.acks = acks;
		this.views = views;
		this.freshness = freshness;
		this.publications = publications;
	}

	/**
	 * Dispatches a message, or drops it if its type is unknown or disabled on this node.
	 */
	void dispatch(Message message) {
		Ability needed = Ability.neededFor(message);
		if ((needed != null && !this.abilities.has(needed)) || !handOver(message)) {
			this.events.observer().dropped(DropReason.UNKNOWN_TYPE);
		}
	}

	/**
	 * Passes the message to its handler, and returns whether its type is known. LEAVE,
	 * GOSSIP and LIFELINE messages need no handler: their rumors have already been
	 * applied, and the transport handles the lifeline handshake.
	 */
	private boolean handOver(Message message) {
		if (message instanceof Message.Ping ping) {
			this.freshness.challengeUnprovenSource(ping.data());
			this.relay.receive(ping);
		}
		else if (message instanceof Message.Ack ack) {
			receive(ack);
		}
		else if (message instanceof Message.ShortAck ack) {
			this.acks.receive(ack);
		}
		else if (message instanceof Message.SyncRequest request) {
			this.views.receive(request);
		}
		else if (message instanceof Message.SyncAck answer) {
			this.views.receive(answer);
		}
		else if (message instanceof Message.Nack nack) {
			this.acks.receive(nack);
		}
		else if (message instanceof Message.ShortPing ping) {
			this.relay.answer(ping);
		}
		else if (message instanceof Message.SyncDigests digests) {
			this.views.receive(digests);
		}
		else if (message instanceof Message.SyncRange range) {
			this.views.receive(range);
		}
		else if (!(message instanceof Message.Leave || message instanceof Message.Gossip
				|| message instanceof Message.Lifeline)) {
			return message.sender() != null && this.publications.receive(message.sender(), message);
		}
		return true;
	}

	/**
	 * Routes an ACK. If it answers a freshness challenge, this node can now request
	 * missed events from the sender. If it answers a probe of this node, it goes to the
	 * {@link AckHandler}. Otherwise it is forwarded to the source of the probe.
	 */
	private void receive(Message.Ack ack) {
		if (ack.sender() != null && this.freshness.settlesChallenge(ack.sender(), ack.data())) {
			this.publications.askForMissed(ack.sender());
		}
		MemberUri source = ack.data().source();
		if (source == null) {
			this.events.observer().dropped(DropReason.INCOMPLETE);
		}
		else if (this.table.isSelf(source)) {
			this.acks.receive(ack);
		}
		else {
			this.relay.forwardToSource(ack, source);
		}
	}

}
