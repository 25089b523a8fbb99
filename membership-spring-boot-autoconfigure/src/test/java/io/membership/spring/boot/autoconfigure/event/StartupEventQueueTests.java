package io.membership.spring.boot.autoconfigure.event;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

import io.membership.EventRejectedException;
import org.junit.jupiter.api.Test;

import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how {@link StartupEventQueue} handles errors, the rate limit and overflow. */
class StartupEventQueueTests {

	private final GenericApplicationContext context = new GenericApplicationContext();

	private final List<String> outcomes = new ArrayList<>();

	private final Queue<Runnable> retries = new ArrayDeque<>();

	private boolean isNodeRunning;

	private final StartupEventQueue queue = new StartupEventQueue(this.context, () -> this.isNodeRunning,
			this.retries::add);

	@Test
	void errorDiscardsOnlyTheEventThatItStrikes() {
		add(() -> {
			throw new LinkageError("on purpose");
		});
		add(() -> this.outcomes.add("sent"));
		startNode();
		assertThat(this.outcomes).containsExactly("discarded: on purpose", "sent");
	}

	@Test
	void sentEventResetsTheLimitOfRetries() {
		addRejected(50, "first");
		addRejected(50, "second");
		startNode();
		runRetries();
		assertThat(this.outcomes).containsExactly("first", "second");
	}

	@Test
	void eventIsDiscardedAfterFiftyRetries() {
		addRejected(51, "first");
		addRejected(0, "second");
		startNode();
		runRetries();
		assertThat(this.outcomes).containsExactly("discarded: rate limit", "second");
	}

	@Test
	void laterEventsWaitBehindThoseOfTheStartup() {
		addRejected(1, "early");
		startNode();
		assertThat(this.queue.isHoldingEvents()).isTrue();
		addRejected(0, "late");
		runRetries();
		assertThat(this.outcomes).containsExactly("early", "late");
		assertThat(this.queue.isHoldingEvents()).isFalse();
	}

	@Test
	void fullQueueDiscardsTheNewEvent() {
		for (int i = 0; i < StartupEventQueue.CAPACITY; i++) {
			addRejected(0, "queued");
		}
		addRejected(0, "excess");
		assertThat(this.outcomes).containsExactly("discarded: 256 events from the startup are already waiting");
		startNode();
		assertThat(this.outcomes).filteredOn("queued"::equals).hasSize(StartupEventQueue.CAPACITY);
	}

	@Test
	void shutdownWaitsForAnEventThatTheRateLimitHoldsBack() throws InterruptedException {
		addRejected(1, "sent");
		this.context.refresh();
		startNode();
		this.context.close();
		Thread retry = new Thread(this.retries.remove());
		// The retry needs this monitor, so it cannot run before finish() waits
		synchronized (this.queue) {
			retry.start();
			this.queue.finish();
		}
		retry.join();
		assertThat(this.outcomes).containsExactly("sent");
	}

	private void startNode() {
		this.isNodeRunning = true;
		this.queue.onApplicationEvent(new ContextRefreshedEvent(this.context));
	}

	private void runRetries() {
		while (!this.retries.isEmpty()) {
			this.retries.remove().run();
		}
	}

	private void addRejected(int rejections, String name) {
		AtomicInteger attempts = new AtomicInteger();
		add(() -> {
			if (attempts.incrementAndGet() <= rejections) {
				throw new EventRejectedException("rate limit");
			}
			this.outcomes.add(name);
		});
	}

	private void add(Runnable onSend) {
		this.queue.add(new StartupEventQueue.Event() {

			@Override
			public void send() {
				onSend.run();
			}

			@Override
			public void discard(String reason) {
				StartupEventQueueTests.this.outcomes.add("discarded: " + reason);
			}

		});
	}

}
