package io.membership.swim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiConsumer;

import io.membership.MemberUri;
import io.membership.message.Message;

/**
 * Sends a series of packets at a limited rate, one packet per recipient in each interval,
 * so that they do not overflow the recipients' receive buffers. When the queues are full,
 * new packets are dropped, and the requester retries or asks another member.
 * <p>
 * Queued packets contain member states that quickly become stale. They are discarded
 * automatically if the process or its machine was paused.
 */
final class PacedMail {

	/** The maximum number of concurrent recipients. */
	static final int RECIPIENTS = 32;

	/**
	 * The maximum queue length per recipient: twice the packets needed for 10,000
	 * members.
	 */
	static final int LONGEST_QUEUE = 1024;

	/**
	 * The total number of queued packets, about 12 MB, at which new packets are dropped.
	 */
	static final int MOST_WAITING = 8192;

	/**
	 * The interval between packets, which gives 140 kB/s per recipient at the default
	 * size.
	 */
	static final Duration PAUSE = Duration.ofMillis(10);

	/** The gap in sending after which all queued packets count as stale. */
	static final Duration STANDSTILL = Duration.ofSeconds(1);

	private final Clock clock;

	private final BiConsumer<MemberUri, Message> post;

	private final Map<MemberUri, Queue<Message>> waiting = new LinkedHashMap<>();

	private final Clock.Timer next;

	private long pausedNanos;

	PacedMail(Clock clock, BiConsumer<MemberUri, Message> post) {
		this.clock = clock;
		this.post = post;
		this.next = clock.timer();
	}

	/** Returns whether a series of packets to the recipient is still in progress. */
	boolean isBusyWith(MemberUri recipient) {
		expire();
		return this.waiting.containsKey(recipient);
	}

	/**
	 * Queues messages for sending in order. The first is sent immediately unless the
	 * recipient already has a queue.
	 */
	void send(MemberUri recipient, List<? extends Message> messages) {
		expire();
		if (messages.isEmpty() || this.waiting.values().stream().mapToInt(Queue::size).sum() >= MOST_WAITING) {
			return;
		}
		Queue<Message> queue = this.waiting.get(recipient);
		if (queue == null && this.waiting.size() < RECIPIENTS) {
			this.waiting.put(recipient, new ArrayDeque<>(messages.subList(1, messages.size())));
			pause();
			this.post.accept(recipient, messages.get(0));
		}
		else if (queue != null && queue.size() + messages.size() <= LONGEST_QUEUE) {
			queue.addAll(messages);
		}
	}

	private void pause() {
		if (!this.next.isWaiting() && !this.waiting.isEmpty()) {
			this.pausedNanos = this.clock.nanoTime();
			this.next.in(PAUSE, this::sendOneToEach);
		}
	}

	/**
	 * Sends the next packet to each recipient. An empty queue is removed one interval
	 * after its last packet, so that a new series cannot exceed the rate.
	 */
	private void sendOneToEach() {
		expire();
		this.waiting.values().removeIf(Queue::isEmpty);
		pause();
		this.waiting.forEach((recipient, queue) -> this.post.accept(recipient, queue.remove()));
	}

	private void expire() {
		if (this.clock.nanoTime() - this.pausedNanos > STANDSTILL.toNanos()) {
			stop();
		}
	}

	/** Discards all queued packets. */
	void stop() {
		this.waiting.clear();
		this.next.cancel();
	}

}
