package io.membership.swim;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;

import io.membership.InvalidPayloadException;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Payload;
import io.membership.message.Publication;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import io.membership.message.WireFormat;

/**
 * Takes published events to members that understand them, in datagrams without rumors: no
 * rumor has less room because of an event.
 */
final class EventMail extends Part {

	/** What the header of an array of more than 15 elements takes beyond the shortest. */
	private static final int LONGER_HEADER = 2;

	private final EventMemory memory;

	EventMail(Context context, EventMemory memory) {
		super(context);
		this.memory = memory;
	}

	void checkFits(Payload content) {
		checkFits(content, this.table.selfUri(), this.environment.format(), options());
	}

	/** Draws members that are not known to be gone. */
	List<MemberUri> draw(int most) {
		return draw(most, (member) -> {
		});
	}

	/**
	 * The same.
	 * @param unknown takes those who were passed over because nobody told what they
	 * understand
	 */
	List<MemberUri> draw(int most, Consumer<MemberUri> unknown) {
		List<MemberUri> drawn = new ArrayList<>();
		Sample<Rumor> members = this.table.sample();
		while (members.hasNext() && drawn.size() < most) {
			Rumor member = members.next();
			if (!this.table.isSelf(member.uri()) && member.status().compareTo(MemberStatus.DEAD) < 0
					&& this.abilities.can(member.uri(), Ability.EVENTS)) {
				drawn.add(member.uri());
			}
			else if (member.isAlive() && !this.table.isSelf(member.uri())
					&& this.table.abilities(member.uri()) == Supplement.UNKNOWN) {
				unknown.accept(member.uri());
			}
		}
		return drawn;
	}

	/**
	 * Sends events, as many as fit one datagram.
	 * @param ids those of the events; what was sent, or cannot be, is taken out
	 * @return how many were sent
	 */
	int send(List<MemberUri> recipients, Queue<Long> ids) {
		List<Publication> published = take(ids, inOnePiece(recipients));
		if (!published.isEmpty()) {
			sendToEach(recipients, (sender) -> new Message.Published(sender, published, List.of()));
		}
		return published.size();
	}

	void sendToEach(List<MemberUri> recipients, Function<MemberUri, Message> message) {
		Message sent = message.apply(this.table.selfUri());
		recipients.forEach((recipient) -> this.table.addresses().send(recipient, sent));
	}

	/**
	 * Returns for how many elements a message has room.
	 * @param empty the message without elements
	 * @param bytes the length of an element
	 */
	int room(List<MemberUri> recipients, Message empty, int bytes) {
		int left = inOnePiece(recipients) - this.environment.format().sizeOf(empty) - LONGER_HEADER;
		return Math.max(0, left / bytes);
	}

	/** Returns how much fits a datagram that each of them gets in one piece. */
	private int inOnePiece(List<MemberUri> recipients) {
		int largest = options().maxPacketSize();
		int smallest = recipients.stream()
			.mapToInt((recipient) -> this.environment.inOnePiece(recipient, largest))
			.min()
			.orElse(largest);
		return this.environment.format().capacity(smallest);
	}

	private List<Publication> take(Queue<Long> ids, int inOnePiece) {
		int empty = sizeOf(this.table.selfUri(), List.of());
		int size = empty;
		List<Publication> taken = new ArrayList<>();
		while (!ids.isEmpty()) {
			Publication event = this.memory.get(ids.element());
			int grown = (event != null) ? size + sizeOf(this.table.selfUri(), List.of(event)) - empty : 0;
			if (!taken.isEmpty() && grown > inOnePiece - LONGER_HEADER) {
				return taken;
			}
			this.memory.told(ids.remove());
			if (event != null && grown <= capacity()) {
				taken.add(event);
				size = grown;
			}
		}
		return taken;
	}

	private int sizeOf(MemberUri sender, List<Publication> published) {
		return this.environment.format().sizeOf(new Message.Published(sender, published, List.of()));
	}

	private int capacity() {
		return this.environment.format().capacity(options().maxPacketSize());
	}

	/**
	 * Checks that a datagram can hold an event, also if a member with a longer name
	 * passes it on, and whichever event it is.
	 * @throws InvalidPayloadException if it is too large
	 */
	static void checkFits(Payload content, MemberUri self, WireFormat format, MembershipOptions options) {
		MemberUri sender = (self.length() > SelfDescription.LONG_URI.length()) ? self : SelfDescription.LONG_URI;
		Publication event = new Publication(self, Supplement.MAX_BOOT_ID, Integer.MAX_VALUE,
				EventMemory.KEPT.toMillis(), content);
		int size = format.sizeOf(new Message.Published(sender, List.of(event), List.of()));
		int most = format.capacity(options.maxPacketSize());
		if (size > most) {
			throw new InvalidPayloadException("The event " + content.toMap().keySet() + " is " + (size - most)
					+ " bytes too large: a datagram with it needs " + size + " bytes, and no more than " + most
					+ " fit the largest packet size of " + options.maxPacketSize() + " bytes");
		}
	}

}
