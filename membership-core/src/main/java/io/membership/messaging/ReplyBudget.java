package io.membership.messaging;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The memory of all {@link ReplyQueue reply queues} of a node, and the requests that wait
 * for it. Replies do not share the memory of outgoing requests, because those wait for
 * another member's responder: two members that call each other would deadlock.
 * <p>
 * Thread-safe. This object is the lock of the queues, and conditions are tested under it.
 */
final class ReplyBudget {

	private static final long MAX_OVERFLOW_BYTES = 256 << 20;

	private final ByteBudget bytes = new ByteBudget(TopicOutbox.MAX_QUEUE_BYTES);

	private final Map<BooleanSupplier, Runnable> waiters = new LinkedHashMap<>();

	private final long maxOverflowBytes;

	private long overflowBytes;

	ReplyBudget(long heapBytes) {
		this.maxOverflowBytes = Math.min(MAX_OVERFLOW_BYTES, heapBytes / 4);
	}

	/**
	 * Reserves memory for a reply that does not fit its queue. A slow requester can take
	 * seven eighths of what the others leave.
	 * @param ownBytes what the requester has reserved this way
	 */
	synchronized boolean tryReserveOverflow(long ownBytes, int cost) {
		boolean fits = ownBytes + cost <= 7 * (this.maxOverflowBytes - this.overflowBytes - cost);
		this.overflowBytes += fits ? cost : 0;
		return fits;
	}

	synchronized void releaseOverflow(int cost) {
		this.overflowBytes -= cost;
	}

	synchronized long used() {
		return this.bytes.used() + this.overflowBytes;
	}

	ByteBudget bytes() {
		return this.bytes;
	}

	/** Tests a condition. If it does not hold, the callback runs as soon as it does. */
	synchronized boolean testOrNotify(BooleanSupplier condition, Runnable callback) {
		if (condition.getAsBoolean()) {
			this.waiters.remove(condition);
			return true;
		}
		this.waiters.put(condition, callback);
		return false;
	}

	/** Tests the conditions, oldest first. Must be called without the lock. */
	void notifyWaiters() {
		List<Runnable> callbacks = new ArrayList<>(0);
		synchronized (this) {
			Iterator<Map.Entry<BooleanSupplier, Runnable>> all = this.waiters.entrySet().iterator();
			while (all.hasNext()) {
				Map.Entry<BooleanSupplier, Runnable> waiter = all.next();
				if (waiter.getKey().getAsBoolean()) {
					callbacks.add(waiter.getValue());
					all.remove();
				}
			}
		}
		callbacks.forEach(Runnable::run);
	}

}
