package io.membership.messaging;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The memory of all {@link ReplyQueue reply queues} of a node, and the callers that wait
 * for it. Replies do not share the memory of outgoing requests, because those wait for
 * another member's responder: two members that call each other would deadlock.
 * <p>
 * Thread-safe. This object is the lock of the queues, and conditions are tested under it.
 */
final class ReplyBudget {

	private final ByteBudget bytes = new ByteBudget(TopicOutbox.MAX_QUEUE_BYTES);

	private final Supplier<CompletableFuture<Boolean>> futures;

	private final Map<BooleanSupplier, Runnable> waiters = new LinkedHashMap<>();

	/**
	 * Creates a budget.
	 * @param futures creates the futures on which threads wait
	 */
	ReplyBudget(Supplier<CompletableFuture<Boolean>> futures) {
		this.futures = futures;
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

	/**
	 * Blocks until a condition has held once, the time is up, or the thread is
	 * interrupted. The condition is not tested afterwards.
	 */
	void await(BooleanSupplier condition, long timeoutNanos) {
		CompletableFuture<Boolean> done = this.futures.get();
		try {
			if (!testOrNotify(condition, () -> done.complete(true))) {
				done.get(Math.max(0, timeoutNanos), TimeUnit.NANOSECONDS);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (ExecutionException | TimeoutException ex) {
			// The caller sees that its condition has not held
		}
		finally {
			synchronized (this) {
				this.waiters.remove(condition);
			}
		}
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
