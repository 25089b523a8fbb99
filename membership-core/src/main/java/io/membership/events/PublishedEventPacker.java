package io.membership.events;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.Publication;
import io.membership.packet.WireFormat;
import io.membership.swim.EventProtocolBridge;
import io.membership.swim.gossip.PacketBuilder;
import io.membership.swim.state.ProtocolEnvironment;

/**
 * Packs the events that applications publish into packets.
 * <p>
 * Some networks silently drop large packets, so this class distinguishes two sizes. A
 * <em>small</em> packet has up to {@link ProtocolEnvironment#SAFE_BYTES} bytes. Every
 * network delivers small packets. A <em>large</em> event is an event that does not fit in
 * a small packet.
 * <p>
 * If a member has missed events, the events are resent in small packets wherever
 * possible. The events then arrive even if {@code maxPacketSize} is too high for the
 * network.
 */
final class PublishedEventPacker {

	/** The maximum size of a MessagePack array header in a small packet. */
	private static final int ARRAY_HEADER = 3;

	private final EventProtocolBridge bridge;

	PublishedEventPacker(EventProtocolBridge bridge) {
		this.bridge = bridge;
	}

	/**
	 * Returns how many event ids fit in a small packet.
	 * @param envelope builds the message that contains the ids
	 * @param bytesPerId the maximum encoded size of one id
	 */
	int idsPerSmallPacket(List<MemberUri> recipients, Function<List<Long>, Message> envelope, int bytesPerId) {
		int free = smallCapacity() - format().sizeOf(envelope.apply(List.of())) - ARRAY_HEADER;
		return Math.max(1,
				Math.min(free / bytesPerId, this.bridge.newPacketBuilder(recipients, envelope).roomFor(bytesPerId)));
	}

	boolean isLarge(Publication event) {
		return sizeOf(event) > smallCapacity();
	}

	/** Returns the size of a message that contains only this event. */
	int sizeOf(Publication event) {
		return format().sizeOf(message(List.of(event)));
	}

	/**
	 * Starts an empty packet of events.
	 * @param limitToSmallPacket whether to limit the packet to the size of a small
	 * packet. The limit does not apply to the first event, so that a large event can be
	 * sent alone.
	 */
	Batch newBatch(List<MemberUri> recipients, boolean limitToSmallPacket) {
		return new Batch(recipients, limitToSmallPacket);
	}

	private Message message(List<Publication> events) {
		return new Message.Published(this.bridge.self().uri(), events, List.of());
	}

	private int smallCapacity() {
		return format().capacity(ProtocolEnvironment.SAFE_BYTES);
	}

	private WireFormat format() {
		return this.bridge.environment().format();
	}

	/**
	 * A packet that is being filled with events. It never mixes small and large events.
	 */
	final class Batch {

		private final List<MemberUri> recipients;

		private final boolean limitToSmallPacket;

		private final PacketBuilder<Publication> packet;

		private final List<Publication> events = new ArrayList<>();

		private final int envelopeBytes = format().sizeOf(message(List.of()));

		private int eventBytes;

		private boolean hasLargeEvents;

		private Batch(List<MemberUri> recipients, boolean limitToSmallPacket) {
			this.recipients = recipients;
			this.limitToSmallPacket = limitToSmallPacket;
			this.packet = PublishedEventPacker.this.bridge.newPacketBuilder(recipients,
					PublishedEventPacker.this::message);
		}

		/** Adds an event if it fits in this packet, and returns whether it was added. */
		boolean add(Publication event) {
			int size = sizeOf(event);
			boolean isLarge = size > smallCapacity();
			boolean exceedsSmallPacket = this.limitToSmallPacket
					&& this.eventBytes + size + ARRAY_HEADER > smallCapacity();
			// The ages grow, and may take more bytes, while the packet waits for a
			// recipient
			Publication oldest = event.withAge(EventRetransmissionBuffer.MAX_AGE.toMillis());
			if ((!isEmpty() && (exceedsSmallPacket || isLarge != this.hasLargeEvents)) || !this.packet.add(oldest)) {
				return false;
			}
			this.events.add(event);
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
				PublishedEventPacker.this.bridge.send(this.recipients, message(this.events));
			}
		}

	}

}
