package io.membership.messaging;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedList;
import java.util.List;
import java.util.Queue;
import java.util.function.ToIntFunction;

import io.membership.messaging.ByteBudget.SharedContent;
import org.jspecify.annotations.Nullable;

/**
 * Queues the outgoing messages and requests of one topic for one member, and turns them
 * into frames.
 * <p>
 * Each message gets the next sequence number, even if it is dropped later, so the
 * receiver can count what it has missed. Requests get none, because the requester notices
 * their loss. Sending pauses while the receiver has {@link #WINDOW_BYTES} of unfinished
 * messages, so a slow listener does not block the connection. Guarded by the
 * {@link MemberOutbox}.
 */
final class TopicOutbox {

	static final int WINDOW_BYTES = 1 << 20;

	static final long MAX_QUEUE_BYTES = 16 << 20;

	private final String topic;

	private final ByteBudget budget;

	/** Unlike an {@code ArrayDeque}, this queue stays intact if it cannot grow. */
	@SuppressWarnings("JdkObsolete")
	private final Queue<Entry> queue = new LinkedList<>();

	private long queuedBytes;

	private long nextSequence;

	/** The receiver has confirmed all earlier numbers, or was not meant to get them. */
	private long settled;

	/** The receiver has been told of all earlier numbers on the current connection. */
	private long announced;

	/** The number up to which messages were in transit when a connection broke. */
	private long interrupted;

	/**
	 * The messages that a dead member was not sent. They count as lost only if it
	 * returns.
	 */
	private long withheld;

	private long unfinishedBytes;

	/** The number of bytes of the first entry that have been sent, or -1. */
	private int offset = -1;

	TopicOutbox(String topic, long firstSequence, ByteBudget budget) {
		this.topic = topic;
		this.budget = budget;
		this.nextSequence = firstSequence;
		this.settled = firstSequence;
		this.announced = firstSequence;
	}

	/** Queues a message or request, and returns whether it fits. */
	boolean offer(SharedContent content, boolean isPublished, PendingRequests.@Nullable Request request) {
		if (!this.budget.tryReserve(this.queuedBytes, content)) {
			return false;
		}
		try {
			this.queue.add(new Entry(content, this.nextSequence, isPublished, request));
		}
		catch (OutOfMemoryError ex) {
			this.budget.release(content);
			throw ex;
		}
		this.queuedBytes += ByteBudget.costOf(content.bytes().length);
		this.nextSequence += (request == null) ? 1 : 0;
		return true;
	}

	/** Uses up a sequence number for a message that was dropped. */
	void skip() {
		this.nextSequence++;
	}

	void skipForDeadMember() {
		skip();
		this.withheld++;
	}

	void skipPublished() {
		while (this.offset < 0 && !this.queue.isEmpty() && this.queue.element().isPublished()) {
			removeFirst();
			this.withheld++;
		}
	}

	/**
	 * Returns the next frame, or {@code null} if nothing can be sent now.
	 * @param hasListener whether the receiver wants published messages of this topic
	 * @param onRequestSent returns the milliseconds that are left for a request
	 */
	@Nullable Frame nextFrame(int maxChunkBytes, boolean hasListener, ToIntFunction<PendingRequests.Request> onRequestSent) {
		if (this.offset >= 0) {
			return new Frame.Continuation(this.topic, nextChunk(maxChunkBytes));
		}
		Entry entry = firstWantedEntry(hasListener);
		if (entry == null) {
			return (this.announced < this.nextSequence) ? announcePosition() : null;
		}
		if (this.unfinishedBytes >= WINDOW_BYTES) {
			return null;
		}
		int length = entry.content().bytes().length;
		this.unfinishedBytes += ByteBudget.costOf(length);
		this.offset = 0;
		if (entry.request() != null) {
			return new Frame.Request(this.topic, entry.request().id(), onRequestSent.applyAsInt(entry.request()),
					length, nextChunk(maxChunkBytes));
		}
		this.announced = entry.sequence() + 1;
		return new Frame.Data(this.topic, this.settled, entry.sequence(), length, nextChunk(maxChunkBytes));
	}

	private @Nullable Entry firstWantedEntry(boolean hasListener) {
		for (Entry entry = this.queue.peek(); entry != null; entry = this.queue.peek()) {
			if (entry.isPublished() && !hasListener) {
				this.settled = entry.sequence() + 1;
				this.announced = this.settled;
			}
			else if (entry.request() == null || !entry.request().isDone()) {
				return entry;
			}
			removeFirst();
		}
		return null;
	}

	private Frame announcePosition() {
		this.announced = this.nextSequence;
		return new Frame.Position(this.topic, this.settled, this.nextSequence);
	}

	private ByteBuffer nextChunk(int maxChunkBytes) {
		byte[] bytes = this.queue.element().content().bytes();
		ByteBuffer chunk = ByteBuffer.wrap(bytes, this.offset, Math.min(maxChunkBytes, bytes.length - this.offset));
		this.offset += chunk.remaining();
		if (this.offset == bytes.length) {
			removeFirst();
		}
		return chunk;
	}

	private Entry removeFirst() {
		Entry entry = this.queue.remove();
		this.offset = -1;
		this.queuedBytes -= ByteBudget.costOf(entry.content().bytes().length);
		this.budget.release(entry.content());
		return entry;
	}

	/**
	 * Returns the number of lost messages. The first credit after a reconnect says where
	 * the receiver's gap begins.
	 */
	long onCredit(Frame.Credit credit) {
		long lost = this.withheld + Math.max(0, this.interrupted - Math.max(this.settled, credit.next()));
		this.withheld = 0;
		this.interrupted = 0;
		this.unfinishedBytes = Math.max(0, this.unfinishedBytes - credit.bytes());
		this.settled = Math.max(this.settled, Math.min(credit.next(), this.announced));
		return lost;
	}

	/**
	 * Drops a partly sent message, and prepares to reveal any loss after reconnecting.
	 */
	void onDisconnected() {
		if (this.offset >= 0) {
			removeFirst();
		}
		this.unfinishedBytes = 0;
		this.interrupted = Math.max(this.interrupted, this.announced);
		this.announced = this.settled;
	}

	/** Hides earlier losses, because those messages were meant for a previous process. */
	void onReceiverRestarted() {
		this.withheld = 0;
		Entry first = this.queue.peek();
		this.settled = (first != null) ? first.sequence() : this.nextSequence;
		this.announced = this.settled;
	}

	/**
	 * Empties the queue.
	 * @param requests collects the requests that were queued
	 * @param countsPublished whether the receiver is still owed published messages
	 * @return the number of messages that are lost
	 */
	long discard(List<PendingRequests.Request> requests, boolean countsPublished) {
		long messages = 0;
		while (!this.queue.isEmpty()) {
			Entry entry = removeFirst();
			if (entry.request() != null) {
				requests.add(entry.request());
			}
			else if (countsPublished || !entry.isPublished()) {
				messages++;
			}
		}
		return messages;
	}

	/** Returns whether everything has been passed to the connection. */
	boolean isFlushed() {
		return this.queue.isEmpty() && this.announced == this.nextSequence;
	}

	/** Returns whether the receiver has finished and confirmed everything. */
	boolean isSettled() {
		return this.queue.isEmpty() && this.settled == this.nextSequence && this.unfinishedBytes == 0;
	}

	String topic() {
		return this.topic;
	}

	private record Entry(SharedContent content, long sequence, boolean isPublished,
			PendingRequests.@Nullable Request request) {
	}

}
