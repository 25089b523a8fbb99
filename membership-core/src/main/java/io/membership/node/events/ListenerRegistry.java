package io.membership.node.events;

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
import io.membership.node.events.ListenerThread.Termination;
import io.membership.node.state.ErrorReporter;
import io.membership.ownership.OwnershipRegistry;

/**
 * Holds all listeners of a node and the dispatchers that notify them. A
 * {@linkplain MembershipListener#isPrompt() prompt} listener is one that promises to
 * return quickly. Prompt listeners receive each event first and on a separate thread, so
 * that slow listeners cannot delay them. Thread-safe.
 */
public final class ListenerRegistry {

	/**
	 * The maximum number of events that are batched before the listener threads are
	 * woken.
	 */
	private static final int MAX_BATCH_SIZE = 64;

	private final EventDispatcher prompt;

	private final EventDispatcher regular;

	private final PublishedEventDispatcher published;

	private final CoalescingCallbackQueue ownership;

	private final Consumer<Runnable> ownershipExecutor;

	private final OwnershipRegistry ownershipRegistry;

	private int unflushed;

	/**
	 * Creates an empty registry whose threads are not started yet.
	 * @param executorFactory creates a single-thread executor from a thread factory
	 * @param ownershipRegistry computes the owners of keys. It receives each event before
	 * any listener does, directly on the thread that reports the event.
	 */
	public ListenerRegistry(MembershipObserver observer, ErrorReporter failures,
			Function<ThreadFactory, ExecutorService> executorFactory, OwnershipRegistry ownershipRegistry) {
		this.ownershipRegistry = ownershipRegistry;
		this.prompt = new EventDispatcher(observer, failures, executorFactory, null);
		this.regular = new EventDispatcher(observer, failures, executorFactory, this.prompt);
		this.published = new PublishedEventDispatcher(observer, failures, executorFactory,
				HeapSizeEstimator.MAX_QUEUED_BYTES);
		this.ownership = new CoalescingCallbackQueue("ownership", observer, failures, executorFactory);
		this.ownershipExecutor = this.ownership::call;
	}

	public void start(String threadName) {
		this.prompt.start(threadName + "-notes");
		this.regular.start(threadName + "-events");
		this.published.start(threadName + "-published");
		this.ownership.thread().start(threadName + "-ownership");
	}

	/** Stops all listener threads. See {@link ListenerThread#shutdown}. */
	public Termination shutdown() {
		return Termination.of(List.of(this.prompt.release(), this.regular.release(), this.published.shutdown(),
				this.ownership.thread().shutdown()));
	}

	public Subscription subscribe(MembershipListener listener, Map<MemberUri, Member> snapshot) {
		return (listener.isPrompt() ? this.prompt : this.regular).subscribe(listener, snapshot);
	}

	/** Returns the dispatcher for the events that other members publish. */
	public PublishedEventDispatcher published() {
		return this.published;
	}

	/**
	 * Queues an event for all listeners. They may not receive it until {@link #flush()}
	 * is called. This method and {@code flush()} must not be called concurrently.
	 */
	public void publish(MembershipEvent event) {
		this.ownershipRegistry.onMembershipEvent(event);
		this.prompt.publish(event);
		this.regular.publish(event);
		if (++this.unflushed >= MAX_BATCH_SIZE) {
			flush();
		}
	}

	/**
	 * Wakes the listener threads. Waking costs more than queuing, so it happens once for
	 * each iteration of the event loop.
	 */
	public void flush() {
		if (this.unflushed > 0) {
			this.unflushed = 0;
			this.prompt.flush();
			this.regular.flush();
		}
	}

	/** Returns the length of the longest event queue. */
	public int backlog() {
		return Math.max(Math.max(this.prompt.backlog(), this.regular.backlog()), this.published.backlog());
	}

	/** Logs listeners that are slow. Must be called periodically. */
	public void checkProgress() {
		this.prompt.checkProgress();
		this.regular.checkProgress();
		this.published.checkProgress();
		this.ownership.thread().checkProgress();
	}

	/**
	 * Notifies the ownership listeners if keys of a job may have moved to other members
	 * since the last call. A key can move when the membership changes, or when a delay
	 * expires. This method must therefore be called after each membership change and
	 * after each expired delay.
	 * @return whether the owners may have changed
	 */
	public boolean checkOwners() {
		return this.ownershipRegistry.checkOwners(this.ownershipExecutor);
	}

}
