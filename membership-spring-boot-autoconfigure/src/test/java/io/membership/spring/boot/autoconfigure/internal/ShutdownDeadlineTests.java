package io.membership.spring.boot.autoconfigure.internal;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ShutdownDeadlineTests {

	@Test
	void laterStepDoesNotRestartTheCountdown() {
		AtomicLong now = new AtomicLong();
		ShutdownDeadline deadline = new ShutdownDeadline(() -> Duration.ofSeconds(30), now::get);
		deadline.begin();
		now.addAndGet(Duration.ofSeconds(20).toNanos());
		deadline.begin();
		assertThat(deadline.remaining()).hasSeconds(10);
	}

	@Test
	void workIsNotReportedBeforeTheDeadlineIfItRunsAgainAfterItsWaitForTheShutdown() {
		ShutdownDeadline deadline = new ShutdownDeadline(() -> Duration.ofSeconds(30), () -> 0);
		AtomicBoolean waitsForShutdown = new AtomicBoolean(true);
		deadline.track(new ShutdownDeadline.Work(() -> "a listener", () -> waitsForShutdown.getAndSet(false)));
		assertThat(deadline.awaitWork()).isEmpty();
	}

}
