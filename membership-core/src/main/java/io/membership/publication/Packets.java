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
 * Groups published events into packets. A packet is <em>small</em> if it fits the minimum
 * MTU of every network ({@link Environment#SAFE_BYTES}), and an event is small if it fits
 * in a small packet. Event recovery uses small packets wherever possible, so it works
 * even if the path MTU is lower than {@code maxPacketSize}.
 */
final class Packets {

	/** The maximum size of a MessagePack array header in a small packet. */
	private static final int ARRAY_HEADER = 3;

	private final Underlay cluster;

	Packets(Underlay cluster) {
		this.cluster = cluster;
	}

	/** Returns how many ids of the given maximum size fit in a small packet. */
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
	 * Starts a packet of events.
	 * @param staysSmall whether the packet must stay small unless it contains a single
	 * large event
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

	/**
	 * A packet that is being filled with events. It never mixes small and large events.
	 */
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

		/** Adds an event if it fits in this packet, and returns whether it was added. */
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
