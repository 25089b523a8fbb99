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
 * Sends many datagrams one after the other, so that they find room in the recipients'
 * receive buffers: to each recipient one at a time, with a pause after each. Who asks
 * when too many others are being served asks somebody else, or again.
 * <p>
 * What waits is what this node knew a moment ago. It expires by itself when the process
 * or its machine stands still, so nobody has to take it back.
 */
final class PacedMail {

	/** How many recipients are served at the same time. */
	static final int RECIPIENTS = 32;

	/**
	 * How many datagrams may wait for one recipient: what 10,000 members take, twice.
	 */
	static final int LONGEST_QUEUE = 1024;

	/** While so many wait for all together, 12 MB, no more are taken. */
	static final int MOST_WAITING = 8192;

	/** 140 kB/s to each recipient, in datagrams of the usual size. */
	static final Duration PAUSE = Duration.ofMillis(10);

	/** When nothing was sent for so long, all that waits is old. */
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

	/** Whether there is still something to send to somebody. */
	boolean isBusyWith(MemberUri recipient) {
		expire();
		return this.waiting.containsKey(recipient);
	}

	/**
	 * Sends messages in their order, beginning now unless others are still waiting.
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

	/** Who has nothing left stays until the pause after its last one is over. */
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

	/** Sends nothing of what still waits. */
	void stop() {
		this.waiting.clear();
		this.next.cancel();
	}

}
