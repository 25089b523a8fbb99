package io.membership.node;

import java.util.Collection;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import io.membership.Binary;
import io.membership.message.Payload;

/**
 * What a decoded value takes of the heap, roughly. Its size in a datagram says little:
 * one byte there may be an object here.
 */
final class Footprint {

	/** How many bytes of what others have said may wait for one thread of listeners. */
	static final long MOST_WAITING = 8 << 20;

	private static final int OBJECT = 32;

	private Footprint() {
	}

	/** Returns the bytes of a value. The decoder limits its depth. */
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
