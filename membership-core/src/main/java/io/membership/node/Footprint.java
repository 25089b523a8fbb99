package io.membership.node;

import java.util.Collection;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import io.membership.Binary;
import io.membership.message.Payload;

/**
 * Estimates the heap size of a decoded value. The encoded size is a poor measure, because
 * one byte in a packet can decode to a whole object.
 */
final class Footprint {

	/**
	 * The maximum heap size of the received data that is queued for one listener thread.
	 */
	static final long MOST_WAITING = 8 << 20;

	private static final int OBJECT = 32;

	private Footprint() {
	}

	/**
	 * Returns the estimated size in bytes. The decoder limits the nesting depth, which
	 * bounds the recursion.
	 */
	static long of(@Nullable Object value) {
		long bytes = OBJECT;
		if (value instanceof String text) {
			bytes += OBJECT + 2L * text.length();
		}
		else if (value instanceof Binary binary) {
			bytes += OBJECT + binary.length();
		}
		else if (value instanceof Collection<?> elements) {
			bytes += 2 * OBJECT;
			for (Object element : elements) {
				bytes += of(element);
			}
		}
		else if (value instanceof Payload.Content encoded) {
			bytes += 4 * OBJECT + encoded.bytes();
		}
		else if (value instanceof Map<?, ?> map) {
			bytes += 5 * OBJECT;
			for (Map.Entry<?, ?> entry : map.entrySet()) {
				bytes += OBJECT + of(entry.getKey()) + of(entry.getValue());
			}
		}
		return bytes;
	}

}
