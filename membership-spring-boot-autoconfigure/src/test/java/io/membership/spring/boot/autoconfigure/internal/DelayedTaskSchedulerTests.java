package io.membership.spring.boot.autoconfigure.internal;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link DelayedTaskScheduler}. */
class DelayedTaskSchedulerTests {

	@Test
	void taskRunsAgainAfterAnError() throws InterruptedException {
		CountDownLatch runs = new CountDownLatch(2);
		try (DelayedTaskScheduler scheduler = new DelayedTaskScheduler()) {
			scheduler.delayedExecutors("task").apply(Duration.ZERO).execute(() -> {
				runs.countDown();
				throw new OutOfMemoryError("on purpose");
			});
			assertThat(runs.await(30, TimeUnit.SECONDS)).isTrue();
		}
	}

}
