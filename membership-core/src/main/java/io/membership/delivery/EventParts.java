package io.membership.delivery;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

import io.membership.Binary;
import io.membership.PublishedEvent;
import io.membership.events.EventNames;
import io.membership.packet.Payload;
import io.membership.packet.Publication;
import io.membership.support.BoundedMap;
import io.membership.wire.PacketCodec;
import org.jspecify.annotations.Nullable;

/**
 * Splits an event that exceeds a packet into events that gossip can carry, and joins them
 * again. Only a member without TCP needs that.
 */
final class EventParts {

	private static final int MAX_INCOMPLETE_EVENTS = 32;

	private static final int MIN_PART_BYTES = 32;

	private static final int MAX_PARTS = 2048;

	/** How much the header of a MessagePack binary can grow. */
	private static final int BINARY_HEADER_BYTES = 1;

	private final Map<Long, Incomplete> incomplete = new BoundedMap<>(MAX_INCOMPLETE_EVENTS);

	/**
	 * Returns the parts of an event, or none if packets are too small for any.
	 * @param room returns the free bytes of a packet with the given content
	 */
	static List<Payload> split(Publication event, ToIntFunction<Payload> room) {
		byte[] bytes = PacketCodec.bytesOf(event.content());
		int size = room.applyAsInt(part(event, MAX_PARTS, MAX_PARTS, new byte[0])) - BINARY_HEADER_BYTES;
		int count = (size >= MIN_PART_BYTES) ? Math.ceilDiv(bytes.length, size) : 0;
		List<Payload> parts = new ArrayList<>();
		for (int index = 0; index < count; index++) {
			parts.add(part(event, index, count,
					Arrays.copyOfRange(bytes, index * size, Math.min(bytes.length, (index + 1) * size))));
		}
		return parts;
	}

	private static Payload part(Publication event, int index, int count, byte[] bytes) {
		return PacketCodec.encodeEvent(EventNames.PART,
				List.of(event.bootId(), event.number(), index, count, Binary.of(bytes)));
	}

	/** Adds a part, and returns its event if that is now complete. */
	@Nullable Publication add(PublishedEvent part, Payload content) {
		if (!(part.value() instanceof List<?> fields && fields.size() == 5 && fields.get(0) instanceof Long series
				&& fields.get(1) instanceof Long number && EventNumber.isOrdered(number)
				&& fields.get(2) instanceof Long index && fields.get(3) instanceof Long count
				&& fields.get(4) instanceof Binary bytes && index >= 0 && index < count && count <= MAX_PARTS)) {
			return null;
		}
		long id = new Publication(part.origin(), series, number, 0, content).id();
		Incomplete event = this.incomplete.getOrDefault(id, new Incomplete());
		this.incomplete.put(id, event);
		event.add(index, bytes);
		if (event.parts.size() < count && event.bytes <= EventBacklog.MAX_EVENT_BYTES) {
			return null;
		}
		this.incomplete.remove(id);
		Payload joined = PacketCodec.eventOf(event.join());
		return (joined != null) ? new Publication(part.origin(), series, number, 0, joined) : null;
	}

	private static final class Incomplete {

		private final Map<Long, Binary> parts = new TreeMap<>();

		private int bytes;

		void add(long index, Binary part) {
			if (this.parts.putIfAbsent(index, part) == null) {
				this.bytes += part.length();
			}
		}

		byte[] join() {
			ByteArrayOutputStream joined = new ByteArrayOutputStream(this.bytes);
			this.parts.values().forEach((part) -> joined.writeBytes(part.toByteArray()));
			return joined.toByteArray();
		}

	}

}
