package io.membership.spring.boot.autoconfigure.sharding;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedCollection;

import org.jspecify.annotations.Nullable;

/**
 * The calls of one job that this instance has accepted, in a queue for each key. A key
 * has at most one {@link Transmission} under way, so a repetition cannot change the order
 * of its calls. Thread-safe.
 */
final class OutgoingCalls {

	private final KeyQueues<RoutedCall<?>> queues = new KeyQueues<>();

	private final Map<String, Transmission> transmissions = new HashMap<>();

	private final int maxGroupSize;

	OutgoingCalls(int maxGroupSize) {
		this.maxGroupSize = maxGroupSize;
	}

	/** Returns {@code false} if the call does not fit. */
	synchronized boolean add(RoutedCall<?> call) {
		return this.queues.add(call);
	}

	/** Marks a key's first calls as sent, or returns {@code null} if they must wait. */
	synchronized @Nullable Transmission begin(String key, long nowNanos) {
		SequencedCollection<RoutedCall<?>> queue = this.queues.of(key);
		if (queue.isEmpty() || this.transmissions.containsKey(key)) {
			return null;
		}
		int limit = Math.min(queue.getFirst().groupLimit(), this.maxGroupSize);
		List<RoutedCall<?>> group = new ArrayList<>(Math.min(limit, queue.size()));
		int bytes = 0;
		for (RoutedCall<?> call : queue) {
			bytes += call.size();
			boolean fits = group.isEmpty() || (group.size() < limit && bytes <= CallGroups.MAX_BYTES);
			if (!fits || !call.trySend(nowNanos)) {
				break;
			}
			group.add(call);
		}
		if (group.isEmpty()) {
			return null;
		}
		Transmission transmission = new Transmission(key, group, limit);
		this.transmissions.put(key, transmission);
		return transmission;
	}

	/**
	 * Lets the key's next calls be sent, including those of the transmission that have
	 * not run. The next group is no larger than what the owner has answered, so that slow
	 * handlers do not cause their calls to be sent many times.
	 */
	synchronized void end(Transmission transmission, int answered) {
		transmission.calls.forEach(RoutedCall::requeue);
		SequencedCollection<RoutedCall<?>> queue = this.queues.of(transmission.key);
		if (this.transmissions.remove(transmission.key, transmission) && !queue.isEmpty()) {
			queue.getFirst()
				.setGroupLimit((answered < transmission.calls.size()) ? Math.max(1, answered) : 2 * transmission.limit);
		}
	}

	/** Removes a call that has ended. */
	synchronized void remove(RoutedCall<?> call) {
		this.queues.remove(call);
	}

	/**
	 * Forgets a transmission to this instance whose calls have all timed out. Its handler
	 * may never return, whereas a request to another instance has its own timeout.
	 */
	synchronized void abandonIfLocal(String key) {
		Transmission current = this.transmissions.get(key);
		if (current != null && current.isLocal && current.calls.stream().allMatch(RoutedCall::hasEnded)) {
			this.transmissions.remove(key);
		}
	}

	synchronized List<RoutedCall<?>> all() {
		return this.queues.entries();
	}

	synchronized boolean isEmpty() {
		return this.queues.isEmpty();
	}

	/** Consecutive calls of one key that travel together. */
	static final class Transmission {

		private final String key;

		private final List<RoutedCall<?>> calls;

		private final int limit;

		private volatile boolean isLocal;

		private Transmission(String key, List<RoutedCall<?>> calls, int limit) {
			this.key = key;
			this.calls = calls;
			this.limit = limit;
		}

		String key() {
			return this.key;
		}

		List<RoutedCall<?>> calls() {
			return this.calls;
		}

		void markLocal() {
			this.isLocal = true;
		}

	}

}
