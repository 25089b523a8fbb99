package io.membership.publication;

import java.util.List;
import java.util.function.Function;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Publication;
import io.membership.message.WireFormat;
import io.membership.swim.PublicationBridge;
import io.membership.swim.gossip.PacketBuilder;
import io.membership.swim.state.Environment;

/**
 * Groups published events into packets. A packet is <em>small</em> if it fits the minimum
 * MTU of every network ({@link Environment#SAFE_BYTES}), and an event is small if it fits
 * in a small packet. Event recovery uses small packets wherever possible, so it works
 * even if the path MTU is lower than {@code maxPacketSize}.
 */
final class EventBatcher {

	/** The maximum size of a MessagePack array header in a small packet. */
	private static final int ARRAY_HEADER = 3;

	private final PublicationBridge cluster;

	EventBatcher(PublicationBridge cluster) {
		this.cluster = cluster;
	}

	/** Returns how many ids of the given maximum size fit in a small packet. */
	int idsPerSmallPacket(List<MemberUri> recipients, Function<List<Long>, Message> envelope, int bytesPerId) {
		int free = smallCapacity() - format().sizeOf(envelope.apply(List.of())) - ARRAY_HEADER;
		return Math.max(1,
				Math.min(free / bytesPerId, this.cluster.newPacketBuilder(recipients, envelope).roomFor(bytesPerId)));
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
	Batch newBatch(List<MemberUri> recipients, boolean staysSmall) {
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

		private final PacketBuilder<Publication> packet;

		private final int envelopeBytes = format().sizeOf(message(List.of()));

		private int eventBytes;

		private boolean hasLargeEvents;

		private Batch(List<MemberUri> recipients, boolean staysSmall) {
			this.recipients = recipients;
			this.staysSmall = staysSmall;
			this.packet = EventBatcher.this.cluster.newPacketBuilder(recipients, EventBatcher.this::message);
		}

		/** Adds an event if it fits in this packet, and returns whether it was added. */
		boolean add(Publication event) {
			int size = sizeOf(event);
			boolean isLarge = size > smallCapacity();
			boolean exceedsSmallPacket = this.staysSmall && this.eventBytes + size + ARRAY_HEADER > smallCapacity();
			if ((!isEmpty() && (exceedsSmallPacket || isLarge != this.hasLargeEvents)) || !this.packet.add(event)) {
				return false;
			}
			this.eventBytes += size - this.envelopeBytes;
			this.hasLargeEvents = isLarge;
			return true;
		}

		boolean isEmpty() {
			return this.packet.isEmpty();
		}

		/** Sends the packet unless it is empty. */
		void send() {
			if (!isEmpty()) {
				EventBatcher.this.cluster.send(this.recipients, message(this.packet.items()));
			}
		}

	}

}
