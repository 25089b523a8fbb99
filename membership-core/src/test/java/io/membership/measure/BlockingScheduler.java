package io.membership.measure;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Runs scheduled actions on the calling thread.
 */
final class BlockingScheduler {

	private final Queue<Item> items = new PriorityQueue<>(Comparator.comparingLong(Item::nanos));

	private final long begin = System.nanoTime();

	/** Returns the time since this scheduler was created. */
	Duration elapsed() {
		return Duration.ofNanos(System.nanoTime() - this.begin);
	}

	/** Schedules an action after a delay. */
	void schedule(Duration delay, Action action) {
		this.items.add(new Item(elapsed().plus(delay).toNanos(), action));
	}

	/** Schedules a repeating action with a fixed delay. */
	void scheduleWithFixedDelay(Duration interval, Action action) {
		schedule(interval, () -> {
			action.run();
			scheduleWithFixedDelay(interval, action);
		});
	}

	/** Runs all actions that are due up to the given elapsed time. */
	void runUntil(Duration end) throws Exception {
		while (!this.items.isEmpty() && this.items.element().nanos() <= end.toNanos()) {
			Item next = this.items.remove();
			// Wait until the item is due in real time
			TimeUnit.NANOSECONDS.sleep(next.nanos() - elapsed().toNanos());
			next.action().run();
		}
	}

	/** A scheduled action. */
	@FunctionalInterface
	interface Action {

		void run() throws Exception;

	}

	private record Item(long nanos, Action action) {

	}

}
