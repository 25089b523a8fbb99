package io.membership.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link OwnThreads}.
 */
@SuppressWarnings("deprecation") // deprecated API must keep working
class OwnThreadsTests {

	@Test
	void taskRunsOnItsOwnDaemonThreadAfterTheDelay() {
		Duration delay = Duration.ofMillis(20);
		long begin = System.nanoTime();
		Thread thread = CompletableFuture.supplyAsync(Thread::currentThread, OwnThreads.after(delay, "membership-test"))
			.join();
		assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(delay.toNanos());
		assertThat(thread.getName()).isEqualTo("membership-test");
		assertThat(thread.isDaemon()).isTrue();
	}

}
