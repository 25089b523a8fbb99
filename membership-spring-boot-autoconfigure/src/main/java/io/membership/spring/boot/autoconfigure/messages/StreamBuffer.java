package io.membership.spring.boot.autoconfigure.messages;

import java.util.ArrayDeque;
import java.util.Deque;

import org.jspecify.annotations.Nullable;

/**
 * Holds the items that wait for one subscriber. It is bounded in bytes, and replaces its
 * oldest messages with a gap when it is full. Thread-safe.
 */
final class StreamBuffer<T> {

	/** Approximates the objects around an item, so that tiny items are bounded too. */
	private static final int ITEM_OVERHEAD = 128;

	private final long maxBytes;

	private final Deque<StreamItem<T>> items = new ArrayDeque<>();

	private long bytes;

	private boolean startsWithGap;

	StreamBuffer(long maxBytes) {
		this.maxBytes = maxBytes;
	}

	/** Adds an item, and returns the number of messages that were dropped for it. */
	synchronized int add(StreamItem<T> item) {
		if ((item instanceof StreamItem.Heartbeat && !this.items.isEmpty())
				|| (item instanceof StreamItem.Gap && this.items.peekLast() instanceof StreamItem.Gap)) {
			return 0;
		}
		int dropped = 0;
		// Only messages displace others, so that the newest message is always kept
		while (item instanceof DecodedMessage && !this.items.isEmpty() && this.bytes + cost(item) > this.maxBytes) {
			StreamItem<T> oldest = removeFirst();
			this.startsWithGap |= !(oldest instanceof StreamItem.Heartbeat);
			dropped += (oldest instanceof DecodedMessage) ? 1 : 0;
		}
		this.items.add(item);
		this.bytes += cost(item);
		return dropped;
	}

	synchronized @Nullable StreamItem<T> poll() {
		if (this.startsWithGap) {
			this.startsWithGap = false;
			return new StreamItem.Gap<>();
		}
		return this.items.isEmpty() ? null : removeFirst();
	}

	synchronized boolean isEmpty() {
		return this.items.isEmpty() && !this.startsWithGap;
	}

	/** Removes all items, and returns the number of messages among them. */
	synchronized int clear() {
		int messages = (int) this.items.stream().filter(DecodedMessage.class::isInstance).count();
		this.items.clear();
		this.bytes = 0;
		this.startsWithGap = false;
		return messages;
	}

	private StreamItem<T> removeFirst() {
		StreamItem<T> item = this.items.removeFirst();
		this.bytes -= cost(item);
		return item;
	}

	private long cost(StreamItem<T> item) {
		return ITEM_OVERHEAD + ((item instanceof DecodedMessage<T> message) ? (long) message.size() : 0);
	}

}
