package io.membership.swim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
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

	/** How many datagrams may wait for one recipient: what 10,000 members take, twice. */
	static final int LONGEST_QUEUE = 1024;

	/** While so many wait for all together, 12 MB, no more are taken. */
	static final int MOST_WAITING = 8192;

	/** 140 kB/s to each recipient, in datagrams of the usual size. */
	static final Duration PAUSE = Duration.ofMillis(10);

	/** When nothing was sent for so long, by either clock, all that waits is old. */
	static final Duration STANDSTILL = Duration.ofSeconds(1);

	private final Environment environment;

	private final BiConsumer<MemberUri, Message> post;

	private final Map<MemberUri, Queue<Message>> waiting = new LinkedHashMap<>();

	private final Clock.Timer next;

	private long lookedNanos;

	private long lookedMicros;

	PacedMail(Environment environment, Clock clock, BiConsumer<MemberUri, Message> post) {
		this.post = post;
		this.environment = environment;
		this.next = clock.timer();
	}

	/** Whether there is still something to send to somebody. */
	boolean isBusyWith(MemberUri recipient) {
		expire();
		return this.waiting.containsKey(recipient);
	}

	/** Sends messages in their order, beginning now unless others are still waiting. */
	void send(MemberUri recipient, Collection<? extends Message> messages) {
		expire();
		try {
			begin(recipient, messages);
		}
		finally {
			if (!this.next.isWaiting() && !this.waiting.isEmpty()) {
				this.next.in(PAUSE, this::sendNext);
			}
		}
	}

	private void begin(MemberUri recipient, Collection<? extends Message> messages) {
		if (this.waiting.values().stream().mapToInt(Queue::size).sum() >= MOST_WAITING) {
			return;
		}
		Queue<Message> queue = this.waiting.get(recipient);
		if (queue == null) {
			if (this.waiting.size() == RECIPIENTS || messages.isEmpty()) {
				return;
			}
			queue = new ArrayDeque<>();
			this.waiting.put(recipient, queue);
			queue.addAll(messages);
			this.post.accept(recipient, queue.remove());
		}
		else if (queue.size() + messages.size() <= LONGEST_QUEUE) {
			queue.addAll(messages);
		}
	}

	/** Sends one to each. Who has nothing left stays until the pause after it is over. */
	private void sendNext() {
		expire();
		try {
			sendOneToEach();
		}
		finally {
			if (!this.waiting.isEmpty()) {
				this.next.in(PAUSE, this::sendNext);
			}
		}
	}

	private void sendOneToEach() {
		Iterator<Map.Entry<MemberUri, Queue<Message>>> recipients = this.waiting.entrySet().iterator();
		while (recipients.hasNext()) {
			Map.Entry<MemberUri, Queue<Message>> recipient = recipients.next();
			Message message = recipient.getValue().poll();
			if (message == null) {
				recipients.remove();
			}
			else {
				this.post.accept(recipient.getKey(), message);
			}
		}
	}

	private void expire() {
		long nanos = this.environment.nanoTime();
		long micros = this.environment.nowMicros();
		if (Math.max(nanos - this.lookedNanos, TimeUnit.MICROSECONDS.toNanos(micros - this.lookedMicros)) > STANDSTILL
			.toNanos()) {
			this.waiting.clear();
		}
		this.lookedNanos = nanos;
		this.lookedMicros = micros;
	}

	/** Sends nothing of what still waits. */
	void stop() {
		this.waiting.clear();
		this.next.cancel();
	}

}
