package io.membership.node;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.stream.Stream;

import io.membership.MembershipObserver;
import io.membership.PublishedEvent;
import io.membership.PublishedEventListener;
import io.membership.node.ListenerThread.Backlog;
import io.membership.node.ListenerThread.Delivery;
import io.membership.node.ListenerThread.Ending;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the events that other members publish to listeners, each on the
 * {@linkplain PublishedEventListener#threadName() thread} that it names. The queue of
 * each thread is limited in bytes. Events that exceed the limit are dropped and counted.
 * Thread-safe.
 */
final class PublishedEventDispatcher {

	private static final Logger logger = LoggerFactory.getLogger(PublishedEventDispatcher.class);

	/** The heap size of the objects that hold an event's name, origin, age and value. */
	private static final int ENVELOPE = 128;

	/** Event names are untrusted input, so the log truncates them. */
	private static final int LONGEST_NAME_IN_LOG = 100;

	private final MembershipObserver observer;

	private final Function<Backlog, ListenerThread> threads;

	private final long mostBytes;

	private final List<Lane> lanes = new CopyOnWriteArrayList<>();

	/**
	 * The thread name for listeners that do not name one, or {@code null} while the node
	 * is stopped.
	 */
	private @Nullable String commonName;

	/**
	 * Creates a dispatcher that is not started yet.
	 * @param threads creates a single-thread executor from a thread factory
	 * @param mostBytes the queue limit for each thread
	 */
	PublishedEventDispatcher(MembershipObserver observer, Failures failures,
			Function<ThreadFactory, ExecutorService> threads, long mostBytes) {
		this.observer = observer;
		this.threads = (backlog) -> new ListenerThread(backlog, observer, failures, threads);
		this.mostBytes = mostBytes;
	}

	synchronized void add(PublishedEventListener listener) {
		if (this.lanes.stream().noneMatch((lane) -> lane.listeners.contains(listener))) {
			Lane lane = lane(listener.threadName());
			lane.listeners = Stream.concat(lane.listeners.stream(), Stream.of(listener)).toList();
		}
	}

	private Lane lane(@Nullable String name) {
		for (Lane lane : this.lanes) {
			if (Objects.equals(lane.name, name)) {
				return lane;
			}
		}
		Lane lane = new Lane(name);
		this.lanes.add(lane);
		if (this.commonName != null) {
			start(this.commonName);
		}
		return lane;
	}

	synchronized void remove(PublishedEventListener listener) {
		for (Lane lane : this.lanes) {
			lane.listeners = lane.listeners.stream().filter((other) -> !other.equals(listener)).toList();
		}
	}

	/**
	 * Starts the listener threads that are not started yet. Each thread is created for
	 * its first event.
	 */
	synchronized void start(String threadName) {
		this.commonName = threadName;
		this.lanes.forEach((lane) -> lane.thread.start((lane.name != null) ? lane.name : threadName));
	}

	/**
	 * Queues an event for all current listeners. Their threads run {@link Heard#call}.
	 */
	void enqueue(PublishedEvent event) {
		long bytes = bytes(event);
		for (Lane lane : this.lanes) {
			if (!lane.listeners.isEmpty() && lane.thread.isStarted()) {
				lane.thread.add(() -> lane.add(event, bytes));
			}
		}
	}

	static long bytes(PublishedEvent event) {
		return ENVELOPE + Footprint.of(event.name()) + Footprint.of(event.origin().host())
				+ Footprint.of(event.value());
	}

	/** Returns the length of the longest event queue. */
	int backlog() {
		return this.lanes.stream().mapToInt((lane) -> lane.thread.waiting()).max().orElse(0);
	}

	void checkProgress() {
		this.lanes.forEach((lane) -> lane.thread.checkProgress());
	}

	/** Stops the threads after they have delivered the pending events. */
	synchronized Ending release() {
		this.commonName = null;
		return Ending.of(this.lanes.stream().map((lane) -> lane.thread.release()).toList());
	}

	/** The listeners that share one thread, and their event queue. */
	private final class Lane implements Backlog {

		private final @Nullable String name;

		private final ListenerThread thread;

		private final Queue<Heard> queue = new ArrayDeque<>();

		private volatile List<PublishedEventListener> listeners = List.of();

		private long bytes;

		private boolean isLosing;

		Lane(@Nullable String name) {
			this.name = name;
			this.thread = PublishedEventDispatcher.this.threads.apply(this);
		}

		void add(PublishedEvent event, long size) {
			if (this.queue.isEmpty()) {
				this.isLosing = false;
			}
			else if (this.bytes + size > PublishedEventDispatcher.this.mostBytes) {
				lose();
				return;
			}
			this.queue.add(new Heard(event, size, this, this.listeners));
			this.bytes += size;
		}

		/** Counts a dropped event. Logs only once until the queue is empty again. */
		private void lose() {
			PublishedEventDispatcher.this.observer.eventRefused();
			if (!this.isLosing) {
				this.isLosing = true;
				logger.warn(
						"Dropping published events because the listener queue is full: thread={} waiting={} bytes={}."
								+ " They are counted as refused. Move long-running work to an executor.",
						(this.name != null) ? this.name : "published", size(), this.bytes);
			}
		}

		@Override
		public @Nullable Delivery<?> poll() {
			Heard next = this.queue.poll();
			this.bytes -= (next != null) ? next.bytes : 0;
			return next;
		}

		@Override
		public int size() {
			return this.queue.size();
		}

		@Override
		public void clear() {
			this.queue.clear();
			this.bytes = 0;
		}

	}

	private record Heard(PublishedEvent event, long bytes, Lane lane,
			List<PublishedEventListener> listeners) implements Delivery<PublishedEventListener> {

		@Override
		public void call(PublishedEventListener listener) {
			if (this.lane.listeners.contains(listener)) {
				listener.onPublished(this.event);
			}
		}

		@Override
		public String subject() {
			String name = this.event.name();
			return name.substring(0, Math.min(name.length(), LONGEST_NAME_IN_LOG)).replaceAll("\\p{C}", "?")
					+ " origin=" + this.event.origin();
		}

	}

}
