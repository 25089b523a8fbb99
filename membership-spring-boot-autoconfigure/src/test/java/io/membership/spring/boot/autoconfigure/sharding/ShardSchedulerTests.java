package io.membership.spring.boot.autoconfigure.sharding;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.membership.net.Platform;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the threads of sharded jobs. */
class ShardSchedulerTests {

	private final ClassLoader loader = new ClassLoader() {
	};

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void onlyHandlersFollowTheSettingForVirtualThreadsAndAllHaveTheContextsClassLoader(boolean isVirtual) {
		try (ShardScheduler scheduler = new ShardScheduler(Platform.REAL, Runnable::run, this.loader, isVirtual)) {
			assertThat(describeThread(scheduler::runHandlers)).containsExactly(isVirtual, this.loader);
			assertThat(describeThread(scheduler)).containsExactly(false, this.loader);
		}
	}

	private static List<Object> describeThread(Executor executor) {
		return CompletableFuture
			.supplyAsync(() -> List.<Object>of(Thread.currentThread().isVirtual(),
					Thread.currentThread().getContextClassLoader()), executor)
			.join();
	}

}
