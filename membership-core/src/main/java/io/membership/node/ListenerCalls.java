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
 * Runs callbacks on a listener thread, and never queues the same callback twice. This
 * suits callbacks that read the current state themselves, such as the owners of keys. The
 * class is public only for the Spring modules, and is not API. Thread-safe.
 */
public final class ListenerCalls implements Backlog {

	private final String subject;

	private final ListenerThread thread;

	private final Set<Runnable> waiting = new LinkedHashSet<>();

	/**
	 * Creates a queue whose thread is not started yet.
	 * @param threads creates a single-thread executor from a thread factory
	 */
	ListenerCalls(String subject, MembershipObserver observer, Failures failures,
			Function<ThreadFactory, ExecutorService> threads) {
		this.subject = subject;
		this.thread = new ListenerThread(this, observer, failures, threads);
	}

	/**
	 * Starts a queue that does not belong to a node. Its thread uses the caller's context
	 * class loader.
	 * @param name the thread name
	 * @param threads creates a single-thread executor from a thread factory
	 * @return the started queue
	 */
	public static ListenerCalls start(String name, Function<ThreadFactory, ExecutorService> threads) {
		ClassLoader application = Thread.currentThread().getContextClassLoader();
		MembershipObserver nobody = new MembershipObserver() {
		};
		ListenerCalls calls = new ListenerCalls(name, nobody, new Failures(nobody::protocolFailed),
				(factory) -> threads.apply((task) -> {
					Thread created = factory.newThread(task);
					created.setContextClassLoader(application);
					return created;
				}));
		calls.thread.start(name);
		return calls;
	}

	ListenerThread thread() {
		return this.thread;
	}

	/**
	 * Queues a callback, unless an equal one is already queued.
	 * @param call the callback
	 * @return {@code false} if the thread is not running
	 */
	public boolean call(Runnable call) {
		return this.thread.addIfStarted(() -> this.waiting.add(call));
	}

	/** Stops the thread after the queued callbacks have run. Does not block. */
	public void close() {
		this.thread.release();
	}

	@Override
	public @Nullable Delivery<?> poll() {
		Iterator<Runnable> calls = this.waiting.iterator();
		if (!calls.hasNext()) {
			return null;
		}
		Turn next = new Turn(this.subject, List.of(calls.next()));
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

	private record Turn(String subject, List<Runnable> listeners) implements Delivery<Runnable> {

		@Override
		public void call(Runnable listener) {
			listener.run();
		}

	}

}
