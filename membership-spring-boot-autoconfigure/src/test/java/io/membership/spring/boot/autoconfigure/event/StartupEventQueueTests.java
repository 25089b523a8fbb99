package io.membership.spring.boot.autoconfigure.event;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how {@link StartupEventQueue} handles errors. */
class StartupEventQueueTests {

	private final GenericApplicationContext context = new GenericApplicationContext();

	private final List<String> outcomes = new ArrayList<>();

	private boolean isNodeRunning;

	private final StartupEventQueue queue = new StartupEventQueue(this.context, () -> this.isNodeRunning);

	@Test
	void errorDiscardsOnlyTheEventThatItStrikes() {
		add(() -> {
			throw new LinkageError("on purpose");
		});
		add(() -> this.outcomes.add("sent"));
		this.isNodeRunning = true;
		this.queue.onApplicationEvent(new ContextRefreshedEvent(this.context));
		assertThat(this.outcomes).containsExactly("discarded: on purpose", "sent");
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
