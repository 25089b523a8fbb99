package io.membership.swim;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipObserver;
import io.membership.message.Ability;
import io.membership.message.Message;
import io.membership.message.Rumor;

/**
 * Hands each message to the part of the protocol that it concerns. Its rumors count
 * first, whatever it is, so that the answer already knows of them.
 */
final class Inbox extends Part {

	private final Parts parts;

	Inbox(Context context, Parts parts) {
		super(context);
		this.parts = parts;
	}

	/**
	 * A dead member that sends what cannot be read lives, with another key. Where
	 * datagrams are authenticated, an outsider must not be able to say so.
	 */
	void receiveUnreadable(MemberUri uri) {
		if (this.environment.format().isAuthentic()) {
			return;
		}
		Rumor known = this.table.get(uri);
		this.table.gone().prolong(uri);
		this.table.note(uri, (notes) -> notes.unreadableNanos = this.environment.nanoTime());
		if (known != null && known.status() == MemberStatus.DEAD) {
			this.parts.rumors.start(uri, MemberStatus.NON_DECRYPTABLE, known.incarnation(), null,
					Evidence.own(Cause.UNREADABLE_DATAGRAM));
		}
	}

	void receive(Message message) {
		if (this.parts.recollection.isDeaf()) {
			return;
		}
		if (this.parts.hearsay.isOfAnotherMesh(message)) {
			return;
		}
		if (!this.table.isSelf(message.sender())) {
			this.health.heard();
		}
		this.parts.self.lookForTwin(message);
		Evidence evidence = Evidence.reported(Cause.RUMOR, message.sender());
		for (Rumor rumor : message.rumors()) {
			this.parts.rumors.hear(rumor,
					isGoodbye(rumor, message) ? Evidence.reported(Cause.LEAVE, message.sender()) : evidence);
		}
		if (this.parts.freshness.hear(message) && message.sender() != null) {
			this.parts.overlay.proven(message.sender());
		}
		handOver(message);
	}

	/** What belongs to an extension that this node does not use is dropped. */
	private void handOver(Message message) {
		boolean comparing = this.abilities.has(Ability.VIEW_DIGEST);
		if (message instanceof Message.Ping ping) {
			this.parts.relay.receive(ping);
		}
		else if (message instanceof Message.Ack ack) {
			receive(ack);
		}
		else if (message instanceof Message.SyncRequest request) {
			this.parts.views.receive(request);
		}
		else if (message instanceof Message.SyncAck answer) {
			this.parts.views.receive(answer);
		}
		else if (message instanceof Message.Nack nack && this.abilities.has(Ability.NEGATIVE_ACKS)) {
			this.parts.probes.receive(nack);
		}
		else if (message instanceof Message.ShortPing ping && comparing) {
			this.parts.relay.answer(ping);
		}
		else if (message instanceof Message.ShortAck ack && comparing) {
			this.parts.probes.receive(ack);
		}
		else if (message instanceof Message.SyncDigests digests && comparing) {
			this.parts.views.receive(digests);
		}
		else if (message instanceof Message.SyncRange range && comparing) {
			this.parts.views.receive(range);
		}
		else if (message.type() == MembershipObserver.MessageType.EVENTS && message.sender() != null
				&& this.abilities.has(Ability.PUBLICATIONS)) {
			this.parts.overlay.receive(message.sender(), message);
		}
		else if (!hasOnlyRumors(message)) {
			this.environment.observer().dropped(DropReason.UNKNOWN_TYPE);
		}
	}

	private boolean hasOnlyRumors(Message message) {
		return message instanceof Message.Leave || message instanceof Message.Lifeline
				|| (message instanceof Message.Gossip && this.abilities.has(Ability.GOSSIP));
	}

	/** The answer to a probe of this node, or to one that it passed on. */
	private void receive(Message.Ack ack) {
		MemberUri source = ack.data().source();
		if (source == null) {
			this.environment.observer().dropped(DropReason.INCOMPLETE);
		}
		else if (this.table.isSelf(source)) {
			this.parts.probes.receive(ack);
		}
		else {
			this.parts.relay.passOn(ack, source);
		}
	}

	/** A goodbye is said in the name of who left; all else in a LEAVE is gossip. */
	private static boolean isGoodbye(Rumor rumor, Message message) {
		return message instanceof Message.Leave && rumor.status() == MemberStatus.LEFT
				&& rumor.uri().equals(message.sender());
	}

}
