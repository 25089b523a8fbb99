package io.membership.swim;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipObserver;
import io.membership.message.Message;
import io.membership.message.Rumor;

/**
 * Hands each message to the part of the protocol that it concerns. Its rumors count
 * first, whatever it is, so that the answer already knows of them.
 */
final class Inbox extends Part {

	private final Hearsay hearsay;

	private final Rumors rumors;

	private final Probes probes;

	private final Relay relay;

	private final Reconciliation views;

	private final Underlay.Overlay overlay;

	private final Freshness freshness;

	private final Self self;

	private final Recollection recollection;

	Inbox(Context context, Hearsay hearsay, Rumors rumors, Probes probes, Relay relay, Reconciliation views,
			Underlay.Overlay overlay, Freshness freshness, Self self, Recollection recollection) {
		super(context);
		this.hearsay = hearsay;
		this.rumors = rumors;
		this.probes = probes;
		this.relay = relay;
		this.views = views;
		this.overlay = overlay;
		this.freshness = freshness;
		this.self = self;
		this.recollection = recollection;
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
			this.rumors.start(uri, MemberStatus.NON_DECRYPTABLE, known.incarnation(), null,
					Evidence.own(Cause.UNREADABLE_DATAGRAM));
		}
	}

	void receive(Message message) {
		if (this.recollection.isDeaf()) {
			return;
		}
		if (this.hearsay.isOfAnotherMesh(message)) {
			return;
		}
		if (!this.table.isSelf(message.sender())) {
			this.health.heard();
		}
		this.self.lookForTwin(message);
		Evidence evidence = Evidence.reported(Cause.RUMOR, message.sender());
		for (Rumor rumor : message.rumors()) {
			this.rumors.hear(rumor,
					isGoodbye(rumor, message) ? Evidence.reported(Cause.LEAVE, message.sender()) : evidence);
		}
		if (this.freshness.hear(message) && message.sender() != null) {
			this.overlay.proven(message.sender());
		}
		handOver(message);
	}

	/** What belongs to an extension that this node does not use is dropped. */
	private void handOver(Message message) {
		boolean comparing = this.abilities.has(Ability.VIEW_DIGEST);
		if (message instanceof Message.Ping ping) {
			this.relay.receive(ping);
		}
		else if (message instanceof Message.Ack ack) {
			receive(ack);
		}
		else if (message instanceof Message.SyncRequest request) {
			this.views.receive(request);
		}
		else if (message instanceof Message.SyncAck answer) {
			this.views.receive(answer);
		}
		else if (message instanceof Message.Nack nack && this.abilities.has(Ability.NEGATIVE_ACKS)) {
			this.probes.receive(nack);
		}
		else if (message instanceof Message.ShortPing ping && comparing) {
			this.relay.answer(ping);
		}
		else if (message instanceof Message.ShortAck ack && comparing) {
			this.probes.receive(ack);
		}
		else if (message instanceof Message.SyncDigests digests && comparing) {
			this.views.receive(digests);
		}
		else if (message instanceof Message.SyncRange range && comparing) {
			this.views.receive(range);
		}
		else if (message.type() == MembershipObserver.MessageType.EVENTS && message.sender() != null
				&& this.abilities.has(Ability.PUBLICATIONS)) {
			this.overlay.receive(message.sender(), message);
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
			this.probes.receive(ack);
		}
		else {
			this.relay.passOn(ack, source);
		}
	}

	/** A goodbye is said in the name of who left; all else in a LEAVE is gossip. */
	private static boolean isGoodbye(Rumor rumor, Message message) {
		return message instanceof Message.Leave && rumor.status() == MemberStatus.LEFT
				&& rumor.uri().equals(message.sender());
	}

}
