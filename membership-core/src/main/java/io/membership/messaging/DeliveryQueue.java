package io.membership.messaging;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * Orders the deliveries of one topic. They run in the order of their arrival, except that
 * a delivery with a closed {@link Gate} is held, together with the later ones of the same
 * sender. Guarded by the {@link TopicInbox}.
 */
final class DeliveryQueue {

	private final Runnable onGateOpened;

	private final Queue<Delivery> arrived = new ArrayDeque<>();

	/** The held deliveries of each sender. Barriers have no sender. */
	private final Map<@Nullable MemberUri, Queue<Delivery>> held = new LinkedHashMap<>();

	private long lastNumber;

	/**
	 * Creates a queue.
	 * @param onGateOpened runs on any thread when a held delivery may have become ready
	 */
	DeliveryQueue(Runnable onGateOpened) {
		this.onGateOpened = onGateOpened;
	}

	void add(@Nullable MemberUri sender, Gate gate, Runnable action) {
		this.arrived.add(new Delivery(++this.lastNumber, sender, gate, action));
	}

	/** Adds an action that runs after all earlier deliveries, including the held ones. */
	void addBarrier(Runnable action) {
		long last = this.lastNumber;
		add(null, (onOpened) -> this.held.values().stream().allMatch((queue) -> queue.element().number() > last),
				action);
	}

	boolean hasHeld() {
		return !this.held.isEmpty();
	}

	/** Removes the next delivery, or returns {@code null} if none is ready. */
	@Nullable Runnable poll() {
		for (Queue<Delivery> queue : this.held.values()) {
			if (queue.element().gate().isOpen(this.onGateOpened)) {
				return takeTurn(queue).action();
			}
		}
		for (Delivery next = this.arrived.poll(); next != null; next = this.arrived.poll()) {
			if (!this.held.containsKey(next.sender()) && next.gate().isOpen(this.onGateOpened)) {
				return next.action();
			}
			this.held.computeIfAbsent(next.sender(), (sender) -> new ArrayDeque<>()).add(next);
		}
		return null;
	}

	/** Removes a sender's first delivery, and moves the sender behind the others. */
	private Delivery takeTurn(Queue<Delivery> queue) {
		Delivery first = queue.remove();
		this.held.remove(first.sender());
		if (!queue.isEmpty()) {
			this.held.put(first.sender(), queue);
		}
		return first;
	}

	/** Decides whether a delivery may run now. */
	@FunctionalInterface
	interface Gate {

		Gate OPEN = (onOpened) -> true;

		/**
		 * Returns whether the delivery may run.
		 * @param onOpened runs later if it may not
		 */
		boolean isOpen(Runnable onOpened);

	}

	private record Delivery(long number, @Nullable MemberUri sender, Gate gate, Runnable action) {
	}

}
