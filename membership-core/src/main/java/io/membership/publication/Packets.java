package io.membership.publication;

import java.util.List;
import java.util.function.Function;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Publication;
import io.membership.message.WireFormat;
import io.membership.swim.Environment;
import io.membership.swim.Parcel;
import io.membership.swim.Underlay;

/**
 * Decides what shares a packet. A packet is <em>small</em> if every network carries it
 * ({@link Environment#SAFE_BYTES}), and an event is small if it fits a small packet.
 * Repair uses small packets wherever it can, so it works when the path MTU is lower than
 * {@code maxPacketSize}.
 */
final class Packets {

	/** The longest header of a MessagePack array that fits a small packet. */
	private static final int ARRAY_HEADER = 3;

	private final Underlay cluster;

	Packets(Underlay cluster) {
		this.cluster = cluster;
	}

	/** Returns how many ids, each of at most the given size, fit a small packet. */
	int roomFor(List<MemberUri> recipients, Function<List<Long>, Message> envelope, int bytesOfEach) {
		int free = smallCapacity() - format().sizeOf(envelope.apply(List.of())) - ARRAY_HEADER;
		return Math.max(1,
				Math.min(free / bytesOfEach, this.cluster.parcel(recipients, envelope).roomFor(bytesOfEach)));
	}

	boolean isLarge(Publication event) {
		return sizeOf(event) > smallCapacity();
	}

	/** Returns the size of a message that contains only this event. */
	int sizeOf(Publication event) {
		return format().sizeOf(message(List.of(event)));
	}

	/**
	 * Begins a packet of events.
	 * @param staysSmall whether only a single event may make the packet large
	 */
	Batch batch(List<MemberUri> recipients, boolean staysSmall) {
		return new Batch(recipients, staysSmall);
	}

	private Message message(List<Publication> events) {
		return new Message.Published(this.cluster.self().uri(), events, List.of());
	}

	private int smallCapacity() {
		return format().capacity(Environment.SAFE_BYTES);
	}

	private WireFormat format() {
		return this.cluster.environment().format();
	}

	/** A packet that is being filled. Small events never share it with large ones. */
	final class Batch {

		private final List<MemberUri> recipients;

		private final boolean staysSmall;

		private final Parcel<Publication> parcel;

		private final int envelopeBytes = format().sizeOf(message(List.of()));

		private int eventBytes;

		private boolean hasLargeEvents;

		private Batch(List<MemberUri> recipients, boolean staysSmall) {
			this.recipients = recipients;
			this.staysSmall = staysSmall;
			this.parcel = Packets.this.cluster.parcel(recipients, Packets.this::message);
		}

		/** Adds an event if it may join this packet, and returns whether it did. */
		boolean add(Publication event) {
			int size = sizeOf(event);
			boolean isLarge = size > smallCapacity();
			boolean outgrows = this.staysSmall && this.eventBytes + size + ARRAY_HEADER > smallCapacity();
			if ((!isEmpty() && (outgrows || isLarge != this.hasLargeEvents)) || !this.parcel.add(event)) {
				return false;
			}
			this.eventBytes += size - this.envelopeBytes;
			this.hasLargeEvents = isLarge;
			return true;
		}

		boolean isEmpty() {
			return this.parcel.isEmpty();
		}

		/** Sends the packet unless it is empty. */
		void send() {
			if (!isEmpty()) {
				Packets.this.cluster.send(this.recipients, message(this.parcel.items()));
			}
		}

	}

}
