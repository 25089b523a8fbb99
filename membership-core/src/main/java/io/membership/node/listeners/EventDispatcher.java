package io.membership.node.listeners;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import io.membership.Member;
import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberRemovedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.MembershipObserver;
import io.membership.Subscription;
import io.membership.concurrent.ErrorReporter;
import io.membership.node.listeners.ListenerThread.Backlog;
import io.membership.node.listeners.ListenerThread.Delivery;
import io.membership.node.listeners.ListenerThread.Termination;
import org.jspecify.annotations.Nullable;

/**
 * Delivers membership events to listeners on a dedicated thread, one at a time and in
 * order. The queue is bounded: when it is full, further events for the same member are
 * merged. Thread-safe.
 */
final class EventDispatcher {

	/** The queue length at which events for the same member start to be merged. */
	static final int MAX_BACKLOG = 10_000;

	private final MembershipObserver observer;

	private final int maxBacklog;

	private final @Nullable EventDispatcher predecessor;

	private final EventQueue eventQueue = new EventQueue();

	private final ListenerThread thread;

	private volatile List<Subscriber> subscribers = List.of();

	private volatile boolean skipsApplicationListeners;

	/** The total number of events that were published. */
	private final AtomicLong publishedCount = new AtomicLong();

	/**
	 * Creates a dispatcher that is not started yet.
	 * @param executorFactory creates a single-thread executor from a thread factory
	 * @param predecessor a dispatcher that must deliver each event before this one does,
	 * or {@code null}
	 */
	EventDispatcher(MembershipObserver observer, ErrorReporter errors,
			Function<ThreadFactory, ExecutorService> executorFactory, @Nullable EventDispatcher predecessor) {
		this(observer, errors, executorFactory, predecessor, MAX_BACKLOG);
	}

	EventDispatcher(MembershipObserver observer, ErrorReporter errors,
			Function<ThreadFactory, ExecutorService> executorFactory, @Nullable EventDispatcher predecessor,
			int maxBacklog) {
		this.predecessor = predecessor;
		this.observer = observer;
		this.maxBacklog = maxBacklog;
		this.thread = new ListenerThread(this.eventQueue, observer, errors, executorFactory);
	}

	void start(String threadName) {
		this.skipsApplicationListeners = false;
		this.thread.start(threadName);
	}

	Termination shutdown() {
		return this.thread.shutdown();
	}

	Termination shutdown(Consumer<ListenerThread.AbandonedCall> onAbandoned) {
		return this.thread.shutdown(onAbandoned);
	}

	/** Calls only {@link InternalListener}s until the next start. */
	void skipApplicationListeners() {
		this.skipsApplicationListeners = true;
	}

	synchronized Subscription subscribe(MembershipListener listener, Map<MemberUri, Member> snapshot) {
		Subscriber subscriber = new Subscriber(listener, snapshot);
		this.subscribers = Stream.concat(this.subscribers.stream(), Stream.of(subscriber)).toList();
		return subscriber;
	}

	private synchronized void unsubscribe(Subscriber subscriber) {
		this.subscribers = this.subscribers.stream().filter((other) -> other != subscriber).toList();
	}

	/** Queues an event. An idle listener thread is not woken until {@link #flush()}. */
	void publish(MembershipEvent event) {
		List<Subscriber> recipients = this.subscribers;
		if (!recipients.isEmpty()) {
			this.thread.addWithoutWaking(() -> this.eventQueue.add(event, recipients));
		}
	}

	void flush() {
		this.thread.wakeIfNeeded();
	}

	int backlog() {
		return this.thread.delayedCount();
	}

	void checkProgress(long nowNanos) {
		this.thread.checkProgress(nowNanos);
	}

	/** Waits until the total number of delivered events reaches the given number. */
	private void awaitDelivered(long number) {
		this.thread.await((unfinished) -> this.publishedCount.get() - unfinished >= number);
	}

	/**
	 * The events that await delivery. Events normally go into a bounded queue. When the
	 * queue is full, further events go into an overflow map, which merges them into one
	 * entry for each member. The overflow entries are delivered once the queue is empty.
	 */
	private final class EventQueue implements Backlog {

		private Queue<QueuedEvent> queue = new ArrayDeque<>();

		private long bytes;

		private final Map<MemberUri, Overflow> overflow = new LinkedHashMap<>();

		void add(MembershipEvent event, List<Subscriber> recipients) {
			EventDispatcher.this.publishedCount.incrementAndGet();
			if (!this.overflow.isEmpty() || this.queue.size() >= EventDispatcher.this.maxBacklog
					|| this.bytes >= HeapSizeEstimator.MAX_QUEUED_BYTES) {
				merge(event, recipients);
				return;
			}
			EventDispatcher first = EventDispatcher.this.predecessor;
			long size = this.queue.isEmpty() ? 0 : retainedBytes(event);
			this.queue
				.add(new QueuedEvent(event, recipients, size, first, (first != null) ? first.publishedCount.get() : 0));
			this.bytes += size;
		}

		/**
		 * Returns the heap size of the metadata (payload) that this event alone keeps in
		 * memory. That is the old payload of a payload change, or the payload of a
		 * removed member.
		 */
		private static long retainedBytes(MembershipEvent event) {
			if (event instanceof MemberPayloadChangedEvent change) {
				return HeapSizeEstimator.estimate(change.previous());
			}
			return (event instanceof MemberRemovedEvent) ? HeapSizeEstimator.estimate(event.member().payload()) : 0;
		}

		private void merge(MembershipEvent event, List<Subscriber> recipients) {
			Overflow pending = this.overflow.get(event.member().uri());
			if (pending == null) {
				this.overflow.put(event.member().uri(), new Overflow(new MergedMemberChange(event), recipients));
			}
			else {
				pending.change.add(event);
				this.overflow.put(event.member().uri(), new Overflow(pending.change, recipients));
				if (pending.change.wasAddedAndRemoved()) {
					this.overflow.remove(event.member().uri());
				}
				EventDispatcher.this.observer.eventsCoalesced();
			}
		}

		@Override
		public @Nullable Delivery<?> poll() {
			while (this.queue.isEmpty() && !this.overflow.isEmpty()) {
				takeMerged();
			}
			QueuedEvent next = this.queue.poll();
			this.bytes -= (next != null) ? next.bytes : 0;
			return next;
		}

		/**
		 * Moves the oldest merged change from the overflow map into the queue. The queue
		 * must be empty. The change is queued first and removed from the map afterwards.
		 * With this order, an {@code OutOfMemoryError} between the two steps cannot lose
		 * the change.
		 */
		private void takeMerged() {
			Iterator<Overflow> merged = this.overflow.values().iterator();
			Overflow first = merged.next();
			this.queue = new ArrayDeque<>(first.change.events()
				.stream()
				.map((event) -> new QueuedEvent(event, first.recipients, 0, null, 0))
				.toList());
			merged.remove();
		}

		@Override
		public int size() {
			return this.queue.size() + this.overflow.size();
		}

		@Override
		public void clear() {
			this.queue.clear();
			this.overflow.clear();
			this.bytes = 0;
		}

	}

	/**
	 * The merged events of one member, and the listeners that were subscribed when the
	 * last of those events occurred.
	 */
	private record Overflow(MergedMemberChange change, List<Subscriber> recipients) {

	}

	/**
	 * An event in the queue.
	 *
	 * @param predecessor the dispatcher that must deliver this event first, or {@code
	 * null}
	 * @param predecessorCount the total number of events that the predecessor must have
	 * delivered before this event is delivered
	 */
	private record QueuedEvent(MembershipEvent event, List<Subscriber> listeners, long bytes,
			@Nullable EventDispatcher predecessor, long predecessorCount) implements Delivery<Subscriber> {

		@Override
		public void awaitPredecessor() {
			if (this.predecessor != null && this.predecessorCount > 0) {
				this.predecessor.awaitDelivered(this.predecessorCount);
			}
		}

		@Override
		public void call(Subscriber listener) {
			listener.receive(this.event);
		}

		@Override
		public String subject() {
			Member member = this.event.member();
			return this.event.getClass().getSimpleName() + " member=" + member.uri() + " status=" + member.status()
					+ " incarnation=" + member.incarnation();
		}

	}

	private final class Subscriber implements Subscription {

		private final MembershipListener listener;

		private final Map<MemberUri, Member> snapshot;

		private volatile boolean closed;

		Subscriber(MembershipListener listener, Map<MemberUri, Member> snapshot) {
			this.listener = listener;
			this.snapshot = snapshot;
		}

		void receive(MembershipEvent event) {
			boolean isSkipped = EventDispatcher.this.skipsApplicationListeners
					&& !(this.listener instanceof InternalListener);
			if (!this.closed && !isSkipped) {
				this.listener.onEvent(event);
			}
		}

		@Override
		public Map<MemberUri, Member> snapshot() {
			return this.snapshot;
		}

		@Override
		public void close() {
			this.closed = true;
			unsubscribe(this);
		}

		@Override
		public String toString() {
			return this.listener.toString();
		}

	}

}
