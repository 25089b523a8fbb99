package io.membership.node;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.MembershipObserver;
import io.membership.Subscription;
import io.membership.node.ListenerThread.Ending;
import io.membership.ownership.SharedWork;

/**
 * Holds all listeners of a node and the dispatchers that notify them.
 * {@linkplain MembershipListener#isPrompt() Prompt} listeners receive each event first,
 * on their own thread, so that slow listeners cannot delay them. Thread-safe.
 */
final class Listeners {

	/**
	 * The maximum number of events that are batched before the listener threads are
	 * woken.
	 */
	private static final int BATCH = 64;

	private final EventDispatcher prompt;

	private final EventDispatcher others;

	private final PublishedEventDispatcher published;

	private final ListenerCalls ownership;

	private final Consumer<Runnable> ownershipCaller;

	private final SharedWork work;

	private int unflushed;

	/**
	 * Creates an empty registry whose threads are not started yet.
	 * @param threads creates a single-thread executor from a thread factory
	 * @param work the key ownership, which is notified first and on the publishing thread
	 */
	Listeners(MembershipObserver observer, Failures failures, Function<ThreadFactory, ExecutorService> threads,
			SharedWork work) {
		this.work = work;
		this.prompt = new EventDispatcher(observer, failures, threads, null);
		this.others = new EventDispatcher(observer, failures, threads, this.prompt);
		this.published = new PublishedEventDispatcher(observer, failures, threads, Footprint.MOST_WAITING);
		this.ownership = new ListenerCalls("ownership", observer, failures, threads);
		this.ownershipCaller = this.ownership::call;
	}

	void start(String threadName) {
		this.prompt.start(threadName + "-notes");
		this.others.start(threadName + "-events");
		this.published.start(threadName + "-published");
		this.ownership.thread().start(threadName + "-ownership");
	}

	/** Stops all listener threads. See {@link ListenerThread#release}. */
	Ending release() {
		return Ending.of(List.of(this.prompt.release(), this.others.release(), this.published.release(),
				this.ownership.thread().release()));
	}

	Subscription subscribe(MembershipListener listener, Map<MemberUri, Member> snapshot) {
		return (listener.isPrompt() ? this.prompt : this.others).subscribe(listener, snapshot);
	}

	/** Returns the dispatcher for the events that other members publish. */
	PublishedEventDispatcher published() {
		return this.published;
	}

	/**
	 * Queues an event for all listeners until the next {@link #flush()}. The two methods
	 * must not be called concurrently.
	 */
	void publish(MembershipEvent event) {
		this.work.changed(event);
		this.prompt.publish(event);
		this.others.publish(event);
		if (++this.unflushed >= BATCH) {
			flush();
		}
	}

	/**
	 * Wakes the listener threads. Waking costs more than queuing, so it happens once for
	 * each iteration of the event loop.
	 */
	void flush() {
		if (this.unflushed > 0) {
			this.unflushed = 0;
			this.prompt.flush();
			this.others.flush();
		}
	}

	/** Returns the length of the longest event queue. */
	int backlog() {
		return Math.max(Math.max(this.prompt.backlog(), this.others.backlog()), this.published.backlog());
	}

	/** Must be called periodically. See {@link ListenerThread#checkProgress}. */
	void checkProgress() {
		this.prompt.checkProgress();
		this.others.checkProgress();
		this.published.checkProgress();
		this.ownership.thread().checkProgress();
	}

	/**
	 * Notifies the ownership listeners if the owners of keys may have changed since the
	 * last call. Must be called after anything that can affect ownership, including the
	 * passing of time.
	 * @return whether the owners may have changed
	 */
	boolean checkOwners() {
		return this.work.checkOwners(this.ownershipCaller);
	}

}
