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
 * Calls of listeners that ask for themselves how things stand, such as who owns what, so
 * the same call never waits twice. Public for the Spring side, whose listeners have the
 * same kind of thread. Not for programs. Thread-safe.
 */
public final class ListenerCalls implements Backlog {

	private final String subject;

	private final ListenerThread thread;

	private final Set<Runnable> waiting = new LinkedHashSet<>();

	/**
	 * Creates a dispatcher without a thread.
	 * @param threads makes an executor of one thread that the factory creates
	 */
	ListenerCalls(String subject, MembershipObserver observer, Failures failures,
			Function<ThreadFactory, ExecutorService> threads) {
		this.subject = subject;
		this.thread = new ListenerThread(this, observer, failures, threads);
	}

	/**
	 * Returns a thread outside of a node, with the class loader of the caller.
	 * @param name the name of the thread
	 * @param threads makes an executor of one thread that the factory creates
	 * @return who takes its calls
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
	 * Calls a listener soon, unless an equal call waits already.
	 * @param call what to run
	 * @return {@code false} if there is no thread for it
	 */
	public boolean call(Runnable call) {
		return this.thread.addIfStarted(() -> this.waiting.add(call));
	}

	/** Lets the thread end after the calls that wait, and does not wait for that. */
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
