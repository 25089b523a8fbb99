package io.membership.swim;

import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Rumor;

/**
 * The entry point for all received messages. It drops messages from other clusters and
 * those that were queued during a long pause. It applies the rumors of every other
 * message before the {@link MessageDispatcher} handles the message, so that the reply
 * already reflects them.
 */
public final class Inbox {

	private final Scheduler scheduler;

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final AddressValidation addresses;

	private final RunState runState;

	private final Recollection recollection;

	private final Hearsay hearsay;

	private final DuplicateUriDetector duplicates;

	private final Rumors rumors;

	private final MessageDispatcher dispatcher;

	Inbox(Scheduler scheduler, Transport transport, Supplier<MembershipOptions> options, LocalHealth health,
			MemberTable table, AddressValidation addresses, RunState runState, Recollection recollection,
			Hearsay hearsay, DuplicateUriDetector duplicates, Rumors rumors, MessageDispatcher dispatcher) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.options = options;
		this.health = health;
		this.table = table;
		this.addresses = addresses;
		this.runState = runState;
		this.recollection = recollection;
		this.hearsay = hearsay;
		this.duplicates = duplicates;
		this.rumors = rumors;
		this.dispatcher = dispatcher;
	}

	/**
	 * Tells whether a datagram is too long to be read. The reference reads no more than
	 * it sends; its default is read in any case, so that a mesh can lower the size member
	 * by member.
	 * @param length the datagram's bytes
	 * @return whether to drop it
	 */
	public boolean isOversized(int length) {
		return this.table.isReference()
				&& length > Math.max(this.options.get().maxPacketSize(), MembershipOptions.REFERENCE.maxPacketSize());
	}

	/**
	 * Takes in how long the datagram of the next message is: its sender may be sent a
	 * small multiple of that, even if it never answered.
	 * @param sender in whose name it came, if in anybody's
	 * @param length its bytes
	 */
	public void credit(@Nullable MemberUri sender, int length) {
		if (sender != null) {
			this.addresses.received(sender, length);
		}
	}

	/**
	 * A dead member that sends what cannot be read lives, with another key. Where
	 * datagrams are authenticated, an outsider must not be able to say so.
	 */
	void receiveUnreadable(MemberUri uri) {
		if (this.transport.format().isAuthentic()) {
			return;
		}
		Rumor known = this.table.get(uri);
		this.table.gone().prolong(uri);
		this.table.note(uri, (notes) -> notes.setUnreadableNanos(this.scheduler.nanoTime()));
		if (known != null && known.status() == MemberStatus.DEAD) {
			this.rumors.start(uri, MemberStatus.NON_DECRYPTABLE, known.incarnation(), null,
					Evidence.own(Cause.UNREADABLE_DATAGRAM));
		}
	}

	/** Takes in a message, if this node runs. */
	public void receive(Message message) {
		if (!this.runState.enter() || this.recollection.isDeaf() || this.hearsay.isOfAnotherMesh(message)) {
			return;
		}
		if (!this.table.isSelf(message.sender())) {
			this.health.heard();
		}
		this.duplicates.lookForTwin(message);
		Evidence evidence = Evidence.reported(Cause.RUMOR, message.sender());
		for (Rumor rumor : message.rumors()) {
			this.rumors.hear(rumor,
					isGoodbye(rumor, message) ? Evidence.reported(Cause.LEAVE, message.sender()) : evidence);
		}
		this.dispatcher.dispatch(message);
	}

	/** A goodbye is said in the name of who left; all else in a LEAVE is gossip. */
	private static boolean isGoodbye(Rumor rumor, Message message) {
		return message instanceof Message.Leave && rumor.status() == MemberStatus.LEFT
				&& rumor.uri().equals(message.sender());
	}

}
