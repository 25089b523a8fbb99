package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.membership.net.Platform;
import org.junit.jupiter.api.Test;

import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link NodeTimer}. */
class NodeTimerTests {

	@Test
	void taskRunsAgainAfterAnError() throws InterruptedException {
		NodeTimer timer = new NodeTimer(Platform.REAL, new GenericApplicationContext());
		CountDownLatch runs = new CountDownLatch(2);
		timer.schedule(Duration.ZERO, () -> {
			runs.countDown();
			throw new OutOfMemoryError("on purpose");
		});
		boolean isRepeated = runs.await(30, TimeUnit.SECONDS);
		timer.stop();
		assertThat(isRepeated).isTrue();
	}

}
