package io.membership.node.listeners;

import java.util.Collection;
import java.util.Map;

import io.membership.Binary;
import io.membership.packet.Payload;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap size of a decoded value. The encoded size is a poor measure, because
 * one byte in a packet can decode to a whole object.
 */
final class HeapSizeEstimator {

	/**
	 * The maximum heap size of the received data that is queued for one listener thread.
	 */
	static final long MAX_QUEUED_BYTES = 8 << 20;

	private static final int OBJECT_BYTES = 32;

	private HeapSizeEstimator() {
	}

	/**
	 * Returns the estimated size in bytes. The decoder limits the nesting depth, which
	 * bounds the recursion.
	 */
	static long estimate(@Nullable Object value) {
		long bytes = OBJECT_BYTES;
		if (value instanceof String text) {
			bytes += OBJECT_BYTES + 2L * text.length();
		}
		else if (value instanceof Binary binary) {
			bytes += OBJECT_BYTES + binary.length();
		}
		else if (value instanceof Collection<?> elements) {
			bytes += 2 * OBJECT_BYTES;
			for (Object element : elements) {
				bytes += estimate(element);
			}
		}
		else if (value instanceof Payload.EncodedMap encoded) {
			bytes += 4 * OBJECT_BYTES + encoded.bytes();
		}
		else if (value instanceof Map<?, ?> map) {
			bytes += 5 * OBJECT_BYTES;
			for (Map.Entry<?, ?> entry : map.entrySet()) {
				bytes += OBJECT_BYTES + estimate(entry.getKey()) + estimate(entry.getValue());
			}
		}
		return bytes;
	}

}
