package io.membership.spring.boot.autoconfigure.sharding;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedCollection;
import java.util.concurrent.atomic.AtomicInteger;

import io.membership.MemberUri;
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

	/** The number of calls that handlers have sent. */
	private final AtomicInteger nestedCalls = new AtomicInteger();

	OutgoingCalls(int maxGroupSize) {
		this.maxGroupSize = maxGroupSize;
	}

	/** Returns {@code false} if the call does not fit. */
	synchronized boolean add(RoutedCall<?> call) {
		boolean fits = this.queues.add(call);
		if (fits && call.chain().depth() > 0) {
			this.nestedCalls.incrementAndGet();
		}
		return fits;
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
	 * @return whether the key has calls that are not postponed
	 */
	synchronized boolean end(Transmission transmission, int answered) {
		transmission.calls.forEach(RoutedCall::requeue);
		SequencedCollection<RoutedCall<?>> queue = this.queues.of(transmission.key);
		if (this.transmissions.remove(transmission.key, transmission) && !queue.isEmpty()) {
			queue.getFirst()
				.setGroupLimit((answered < transmission.calls.size()) ? Math.max(1, answered) : 2 * transmission.limit);
		}
		return !queue.isEmpty() && !queue.getFirst().isPostponed();
	}

	/**
	 * Returns what to tell a key's owner if a call waits here that is deeper than those
	 * it has. Without that, the owner's limit could hold back what its handlers wait for.
	 */
	@Nullable Promotion takePromotion(String key) {
		return (this.nestedCalls.get() > 0) ? findPromotion(key) : null;
	}

	private synchronized @Nullable Promotion findPromotion(String key) {
		Transmission current = this.transmissions.get(key);
		MemberUri receiver = (current != null) ? current.receiver : null;
		if (current == null || receiver == null || depthOf(this.queues.of(key)) <= current.depth) {
			return null;
		}
		current.depth = depthOf(this.queues.of(key));
		return new Promotion(receiver, current.depth);
	}

	private static int depthOf(Collection<RoutedCall<?>> calls) {
		int depth = 0;
		for (RoutedCall<?> call : calls) {
			depth = Math.max(depth, call.chain().depth());
		}
		return depth;
	}

	/** Removes a call that has ended. */
	synchronized void remove(RoutedCall<?> call) {
		this.queues.remove(call);
		if (call.chain().depth() > 0) {
			this.nestedCalls.decrementAndGet();
		}
	}

	/**
	 * Forgets a transmission to this instance whose calls have all timed out. Its handler
	 * may never return, whereas a request to another instance has its own timeout.
	 */
	synchronized void abandonIfLocal(String key, MemberUri self) {
		Transmission current = this.transmissions.get(key);
		if (current != null && self.equals(current.receiver) && current.calls.stream().allMatch(RoutedCall::hasEnded)) {
			this.transmissions.remove(key);
		}
	}

	synchronized List<RoutedCall<?>> all() {
		return this.queues.entries();
	}

	synchronized int size() {
		return this.queues.size();
	}

	record Promotion(MemberUri owner, int depth) {

	}

	/** Consecutive calls of one key that travel together. */
	static final class Transmission {

		private final String key;

		private final List<RoutedCall<?>> calls;

		private final int limit;

		private int depth;

		/** Is set after the calls were passed on, so that a promotion follows them. */
		private volatile @Nullable MemberUri receiver;

		private Transmission(String key, List<RoutedCall<?>> calls, int limit) {
			this.key = key;
			this.calls = calls;
			this.limit = limit;
			this.depth = depthOf(calls);
		}

		String key() {
			return this.key;
		}

		List<RoutedCall<?>> calls() {
			return this.calls;
		}

		List<KeyRequest> toRequests(long nowNanos) {
			List<KeyRequest> requests = new ArrayList<>(this.calls.size());
			for (RoutedCall<?> call : this.calls) {
				requests.add(call.toRequest(nowNanos));
			}
			return requests;
		}

		void markSentTo(MemberUri member) {
			this.receiver = member;
		}

	}

}
