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

	private static final long RESERVE_BYTES = 16 << 20;

	private final long maxBytes;

	private final Deque<StreamItem<T>> items = new ArrayDeque<>();

	private long bytes;

	private boolean startsWithGap;

	private long reserve;

	/** Whether messages were dropped since the subscriber last took all items. */
	private boolean isBehind;

	/** Whether the subscriber has taken all items since the reserve was last granted. */
	private boolean hasCaughtUp;

	/** Whether the subscriber has taken any item since then. */
	private boolean hasTaken;

	StreamBuffer(long maxBytes) {
		this.maxBytes = maxBytes;
	}

	/** Adds an item, and returns the number of messages that were dropped for it. */
	synchronized int add(StreamItem<T> item) {
		if ((item instanceof StreamItem.Heartbeat && !this.items.isEmpty())
				|| (item instanceof StreamItem.Gap && this.items.peekLast() instanceof StreamItem.Gap)) {
			return 0;
		}
		this.items.add(item);
		this.bytes += cost(item);
		// Only messages displace others, so that the newest message is always kept
		return (item instanceof DecodedMessage) ? trim() : 0;
	}

	/**
	 * Enlarges the buffer if an item does not fit, unless the subscriber is already
	 * losing messages. Returns whether the caller must close the reserve later.
	 */
	synchronized boolean openReserveFor(StreamItem<T> item) {
		if (this.reserve > 0 || this.isBehind || this.bytes + cost(item) <= this.maxBytes) {
			return false;
		}
		this.reserve = RESERVE_BYTES;
		this.hasCaughtUp = false;
		this.hasTaken = false;
		return true;
	}

	/** Returns the number of messages that no longer fit. */
	synchronized int closeReserve() {
		this.reserve = 0;
		return trim();
	}

	/**
	 * Returns whether the reserve holds a later burst than it was granted for, or one
	 * that the subscriber takes without a loss.
	 * @param hasDemand whether the subscriber waits for the writing thread, and not for
	 * its client
	 */
	synchronized boolean renewReserve(boolean hasDemand) {
		boolean keepsUp = hasDemand && this.hasTaken && !this.isBehind;
		boolean isRenewed = (this.hasCaughtUp || keepsUp) && this.bytes > this.maxBytes;
		this.hasCaughtUp = false;
		this.hasTaken = false;
		return isRenewed;
	}

	private int trim() {
		int dropped = 0;
		int kept = (this.items.peekLast() instanceof DecodedMessage) ? 1 : 2;
		while (this.items.size() > kept && this.bytes - this.reserve > this.maxBytes) {
			StreamItem<T> oldest = removeFirst();
			this.startsWithGap |= !(oldest instanceof StreamItem.Heartbeat);
			dropped += (oldest instanceof DecodedMessage) ? 1 : 0;
		}
		this.isBehind |= dropped > 0;
		return dropped;
	}

	synchronized @Nullable StreamItem<T> poll() {
		if (this.startsWithGap) {
			this.startsWithGap = false;
			return new StreamItem.Gap<>();
		}
		if (this.items.isEmpty()) {
			return null;
		}
		this.hasTaken = true;
		return removeFirst();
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
		if (this.items.isEmpty()) {
			this.isBehind = false;
			this.hasCaughtUp = true;
		}
		return item;
	}

	private long cost(StreamItem<T> item) {
		return ITEM_OVERHEAD + ((item instanceof DecodedMessage<T> message) ? (long) message.size() : 0);
	}

}
