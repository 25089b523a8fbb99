package io.membership.message;

import java.util.ArrayList;
import java.util.List;

import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver.MessageType;
import io.membership.MembershipOptions;
import org.jspecify.annotations.Nullable;

/**
 * What one datagram says. The sender is its advertised URI, not where the datagram came
 * from; it is {@code null} in a received message whose sender field is not a URI. The
 * rumors count whatever the message is.
 */
public sealed interface Message {

	/**
	 * Returns who sent the message.
	 * @return its advertised URI
	 */
	@Nullable MemberUri sender();

	/**
	 * Returns the rumors that ride along.
	 * @return an immutable list
	 */
	List<Rumor> rumors();

	/**
	 * Returns what this message is counted as; several kinds share a type.
	 * @return the type
	 */
	MessageType type();

	/**
	 * Returns this message after it has waited to be sent.
	 * @param millis for how long
	 * @return the same, with all ages in it higher by that
	 */
	default Message olderBy(long millis) {
		return this;
	}

	/**
	 * Tells whether this is a probe or an answer to one, which must not wait for address
	 * validation.
	 * @return whether it is sent at once, with fewer rumors if necessary
	 */
	default boolean isUrgent() {
		return false;
	}

	/**
	 * Returns a copy with other rumors.
	 * @param others the rumors of the copy
	 * @return the copy
	 */
	Message withRumors(List<Rumor> others);

	/**
	 * Returns the push-pull entries.
	 * @return an immutable list, which is empty unless this is a push-pull message
	 */
	default List<Rumor> entries() {
		return List.of();
	}

	/**
	 * Returns a copy with other push-pull entries.
	 * @param others the entries of the copy
	 * @return the copy, or this message if it is not a push-pull message
	 */
	default Message withEntries(List<Rumor> others) {
		return this;
	}

	/**
	 * A probe of {@code data.target}, which may be somebody else than the recipient.
	 *
	 * @param sender who sent it
	 * @param data what the target returns
	 * @param rumors the rumors that ride along
	 */
	record Ping(@Nullable MemberUri sender, ProbeData data, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new Ping(this.sender, this.data, others);
		}

		@Override
		public boolean isUrgent() {
			return true;
		}

		@Override
		public MessageType type() {
			return MessageType.PING;
		}

	}

	/**
	 * The answer to the probe of {@code data.source}, which may be somebody else than the
	 * recipient.
	 *
	 * @param sender who sent it
	 * @param data the probe's data
	 * @param rumors the rumors that ride along
	 */
	record Ack(@Nullable MemberUri sender, ProbeData data, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new Ack(this.sender, this.data, others);
		}

		@Override
		public boolean isUrgent() {
			return true;
		}

		@Override
		public MessageType type() {
			return MessageType.ACK;
		}

	}

	/**
	 * A request for all that the recipient knows better.
	 *
	 * @param sender who sent it
	 * @param entries what the sender knows
	 * @param rumors the rumors that ride along
	 */
	record SyncRequest(@Nullable MemberUri sender, List<Rumor> entries, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new SyncRequest(this.sender, this.entries, others);
		}

		@Override
		public Message withEntries(List<Rumor> others) {
			return new SyncRequest(this.sender, others, this.rumors);
		}

		@Override
		public MessageType type() {
			return MessageType.SYNC_REQ;
		}

	}

	/**
	 * The answer to a {@link SyncRequest}.
	 *
	 * @param sender who sent it
	 * @param entries what the sender knows better
	 * @param rumors the rumors that ride along
	 */
	record SyncAck(@Nullable MemberUri sender, List<Rumor> entries, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new SyncAck(this.sender, this.entries, others);
		}

		@Override
		public Message withEntries(List<Rumor> others) {
			return new SyncAck(this.sender, others, this.rumors);
		}

		@Override
		public MessageType type() {
			return MessageType.SYNC_ACK;
		}

	}

	/**
	 * Nothing but rumors, usually that the sender left.
	 *
	 * @param sender who left, or in whose name somebody says so
	 * @param rumors the rumors
	 */
	record Leave(@Nullable MemberUri sender, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new Leave(this.sender, others);
		}

		@Override
		public MessageType type() {
			return MessageType.LEAVE;
		}

	}

	/**
	 * The short form of a probe of its recipient by its sender. Only for those who
	 * announced that they understand it; never passed on.
	 *
	 * @param sender who probes
	 * @param sequence tells which probe the answer belongs to, 0 to 2<sup>32</sup>−1
	 * @param digest the sender's view in one number
	 * @param rumors the rumors that ride along
	 */
	record ShortPing(@Nullable MemberUri sender, long sequence, long digest, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new ShortPing(this.sender, this.sequence, this.digest, others);
		}

		@Override
		public boolean isUrgent() {
			return true;
		}

		@Override
		public MessageType type() {
			return MessageType.PING;
		}

	}

	/**
	 * The short form of an answer to a {@link ShortPing}.
	 *
	 * @param sender who answers
	 * @param sequence which probe it answers
	 * @param digest the sender's view in one number
	 * @param answeredAt the time by the sender's clock, in microseconds since the epoch
	 * @param rumors the rumors that ride along
	 */
	record ShortAck(@Nullable MemberUri sender, long sequence, long digest, long answeredAt,
			List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new ShortAck(this.sender, this.sequence, this.digest, this.answeredAt, others);
		}

		@Override
		public boolean isUrgent() {
			return true;
		}

		@Override
		public MessageType type() {
			return MessageType.ACK;
		}

	}

	/**
	 * A helper's word to {@code data.source} that it, too, hears nothing from
	 * {@code data.target} (Lifeguard §IV.A).
	 *
	 * @param sender the helper
	 * @param data the data of the probe that the helper was asked for
	 * @param refused whether nothing listens at the target's address
	 * @param rumors the rumors that ride along
	 */
	record Nack(@Nullable MemberUri sender, ProbeData data, boolean refused, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new Nack(this.sender, this.data, this.refused, others);
		}

		@Override
		public boolean isUrgent() {
			return true;
		}

		@Override
		public MessageType type() {
			return MessageType.NACK;
		}

	}

	/**
	 * Nothing but rumors, from one who goes on to be a member.
	 *
	 * @param sender who sent it
	 * @param rumors the rumors
	 */
	record Gossip(@Nullable MemberUri sender, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new Gossip(this.sender, others);
		}

		@Override
		public MessageType type() {
			return MessageType.GOSSIP;
		}

	}

	/**
	 * The sender's view, summed up: the range of all URI hashes is divided into equal
	 * parts, each with the digest of the members in it.
	 *
	 * @param sender who sent it
	 * @param digests one digest for each part, their number a power of two
	 * @param rumors the rumors that ride along
	 */
	record SyncDigests(@Nullable MemberUri sender, List<Long> digests, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new SyncDigests(this.sender, this.digests, others);
		}

		@Override
		public MessageType type() {
			return MessageType.SYNC_DIGESTS;
		}

	}

	/**
	 * What the sender knows of the members whose URI hashes are in a range.
	 *
	 * @param sender who sent it
	 * @param from the lowest hash of the range, unsigned
	 * @param to the highest hash of the range, unsigned
	 * @param complete whether the entries are all that the sender knows in this range, so
	 * that the recipient shall answer with what it knows better
	 * @param entries what the sender knows
	 * @param rumors the rumors that ride along
	 */
	record SyncRange(@Nullable MemberUri sender, long from, long to, boolean complete, List<Rumor> entries,
			List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new SyncRange(this.sender, this.from, this.to, this.complete, this.entries, others);
		}

		@Override
		public Message withEntries(List<Rumor> others) {
			return new SyncRange(this.sender, this.from, this.to, this.complete, others, this.rumors);
		}

		@Override
		public MessageType type() {
			return MessageType.SYNC_RANGE;
		}

	}

	/**
	 * What members published.
	 *
	 * @param sender who passes them on
	 * @param published the publications
	 * @param rumors the rumors that ride along
	 */
	record Published(@Nullable MemberUri sender, List<Publication> published, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new Published(this.sender, this.published, others);
		}

		@Override
		public Message olderBy(long millis) {
			return new Published(this.sender,
					this.published.stream().map((each) -> each.aged(each.ageMillis() + millis)).toList(), this.rumors);
		}

		@Override
		public MessageType type() {
			return MessageType.EVENTS;
		}

	}

	/**
	 * Which publications the sender still has, so that the recipient can ask for those
	 * that it missed.
	 *
	 * @param sender who has them
	 * @param recent for each one its {@linkplain Publication#id() id} and then its age in
	 * milliseconds
	 * @param rumors the rumors that ride along
	 */
	record RecentlyPublished(@Nullable MemberUri sender, List<Long> recent, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new RecentlyPublished(this.sender, this.recent, others);
		}

		@Override
		public Message olderBy(long millis) {
			List<Long> older = new ArrayList<>(this.recent);
			for (int age = 1; age < older.size(); age += 2) {
				older.set(age, older.get(age) + millis);
			}
			return new RecentlyPublished(this.sender, older, this.rumors);
		}

		@Override
		public MessageType type() {
			return MessageType.EVENTS;
		}

	}

	/**
	 * A request for publications.
	 *
	 * @param sender who missed them
	 * @param missed the {@linkplain Publication#id() ids} of the publications
	 * @param rumors the rumors that ride along
	 */
	record MissedPublished(@Nullable MemberUri sender, List<Long> missed, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new MissedPublished(this.sender, this.missed, others);
		}

		@Override
		public MessageType type() {
			return MessageType.EVENTS;
		}

	}

	/**
	 * A question for a lifeline, or the invitation that answers it.
	 *
	 * @param sender who asks or invites
	 * @param number the number of the question
	 * @param port the TCP port at which the sender waits; 0 in a question
	 * @param word what to say there
	 * @param rumors the rumors that ride along
	 */
	record Lifeline(@Nullable MemberUri sender, long number, int port, long word,
			List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new Lifeline(this.sender, this.number, this.port, this.word, others);
		}

		/**
		 * Tells a question from an invitation.
		 * @return whether this is a question
		 */
		public boolean isQuestion() {
			return this.port == 0;
		}

		@Override
		public MessageType type() {
			return MessageType.GOSSIP;
		}

	}

	/**
	 * A message of a type that this version does not know; its rumors count.
	 *
	 * @param sender who sent it
	 * @param rumors the rumors that ride along
	 */
	record Unknown(@Nullable MemberUri sender, List<Rumor> rumors) implements Message {

		@Override
		public Message withRumors(List<Rumor> others) {
			return new Unknown(this.sender, others);
		}

		@Override
		public MessageType type() {
			return MessageType.UNKNOWN;
		}

	}

	/**
	 * What a node understands beyond the reference, with the messages that it drops
	 * otherwise. It is told to others as a number with one bit each, so bits keep their
	 * meaning for ever: 8 is taken by lifelines at a fixed port, which members of an
	 * earlier version announce.
	 */
	enum Ability {

		/** Sends and understands NACK. */
		NEGATIVE_ACKS(1, MembershipExtension.NEGATIVE_ACKS, Nack.class),

		/** Understands GOSSIP. */
		GOSSIP(2, MembershipExtension.GOSSIP, Gossip.class),

		/** Understands short probes, view digests and their exchange. */
		VIEW_DIGEST(4, MembershipExtension.VIEW_DIGEST, ShortPing.class, ShortAck.class, SyncDigests.class,
				SyncRange.class),

		/** Keeps lifelines by invitation. */
		LIFELINES(32, null),

		/** Passes published events on, and asks for those that it missed. */
		PUBLICATIONS(16, MembershipExtension.GOSSIP, Published.class, RecentlyPublished.class, MissedPublished.class);

		private static final Ability[] ALL = values();

		private final int bit;

		private final @Nullable MembershipExtension extension;

		@SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
		private final List<Class<?>> messages;

		Ability(int bit, @Nullable MembershipExtension extension, Class<?>... messages) {
			this.messages = List.of(messages);
			this.extension = extension;
			this.bit = bit;
		}

		/** Returns the one without which a message is dropped, if any. */
		public static @Nullable Ability neededFor(Message message) {
			for (Ability ability : ALL) {
				if (ability.messages.contains(message.getClass())) {
					return ability;
				}
			}
			return null;
		}

		/** Whether the extension is on that it needs, if it needs one. */
		public boolean isAllowedBy(MembershipOptions options) {
			return this.extension == null || options.uses(this.extension);
		}

		public int bit() {
			return this.bit;
		}

		public boolean isIn(int abilities) {
			return abilities != Supplement.UNKNOWN && (abilities & this.bit) != 0;
		}

	}

}
