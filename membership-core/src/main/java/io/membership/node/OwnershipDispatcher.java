package io.membership.node;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

import io.membership.MembershipObserver;
import io.membership.node.ListenerThread.Backlog;
import io.membership.node.ListenerThread.Delivery;
import org.jspecify.annotations.Nullable;

/**
 * Tells listeners on a thread of its own that keys may have changed hands. They ask for
 * themselves who owns what, so the same call never waits twice. Thread-safe.
 */
final class OwnershipDispatcher implements Backlog {

	private final ListenerThread thread;

	private final Set<Runnable> waiting = new LinkedHashSet<>();

	/**
	 * Creates a dispatcher without a thread.
	 * @param threads makes an executor of one thread that the factory creates
	 */
	OwnershipDispatcher(MembershipObserver observer, Failures failures,
			Function<ThreadFactory, ExecutorService> threads) {
		this.thread = new ListenerThread(this, observer, failures, threads);
	}

	ListenerThread thread() {
		return this.thread;
	}

	/** Calls a listener soon, unless an equal call waits already. */
	void call(Runnable call) {
		if (this.thread.isStarted()) {
			this.thread.add(() -> this.waiting.add(call));
		}
	}

	@Override
	public @Nullable Delivery<?> poll() {
		Iterator<Runnable> calls = this.waiting.iterator();
		if (!calls.hasNext()) {
			return null;
		}
		OwnersChanged next = new OwnersChanged(List.of(calls.next()));
		calls.remove();
		return next;
	}

	@Override
	public int size() {
		return this.waiting.size();
	}

	@Override
	public void clear() {
		this.waiting.clear();
	}

	private record OwnersChanged(List<Runnable> listeners) implements Delivery<Runnable> {

		@Override
		public void call(Runnable listener) {
			listener.run();
		}

		@Override
		public String subject() {
			return "ownership";
		}

	}

}
