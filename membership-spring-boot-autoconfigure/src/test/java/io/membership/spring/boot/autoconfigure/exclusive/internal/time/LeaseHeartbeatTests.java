package io.membership.spring.boot.autoconfigure.exclusive.internal.time;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link LeaseHeartbeat}. */
class LeaseHeartbeatTests {

	@Test
	void heartbeatContinuesAfterAnError() throws InterruptedException {
		LeaseHeartbeat heartbeat = new LeaseHeartbeat(() -> 0);
		CountDownLatch heartbeats = new CountDownLatch(2);
		heartbeat.start(() -> {
			heartbeats.countDown();
			throw new OutOfMemoryError("on purpose");
		}, () -> {
		});
		boolean hasContinued = heartbeats.await(30, TimeUnit.SECONDS);
		heartbeat.stop(30_000);
		assertThat(hasContinued).isTrue();
	}

}
