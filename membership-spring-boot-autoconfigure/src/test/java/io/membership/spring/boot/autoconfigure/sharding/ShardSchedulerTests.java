package io.membership.spring.boot.autoconfigure.sharding;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.membership.Membership;
import io.membership.net.Platform;
import io.membership.node.NodeEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests the threads of sharded jobs. */
class ShardSchedulerTests {

	private final ClassLoader loader = new ClassLoader() {
	};

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void onlyHandlersFollowTheSettingForVirtualThreadsAndAllHaveTheContextsClassLoader(boolean isVirtual) {
		try (ShardScheduler scheduler = new ShardScheduler(Platform.REAL, NodeEngine.of(mock(Membership.class)),
				this.loader, isVirtual)) {
			assertThat(describeThread(scheduler::runHandlers)).containsExactly(isVirtual, this.loader);
			assertThat(describeThread(scheduler)).containsExactly(false, this.loader);
		}
	}

	@Test
	void errorOfATurnDoesNotReachThePoolThatWouldRepeatIt() {
		NodeEngine node = mock();
		given(node.shardExecutor()).willReturn(Runnable::run);
		try (ShardScheduler scheduler = new ShardScheduler(Platform.REAL, node, this.loader, false)) {
			assertThatNoException().isThrownBy(() -> scheduler.runHandlers(() -> {
				throw new LinkageError("on purpose");
			}));
		}
	}

	private static List<Object> describeThread(Executor executor) {
		return CompletableFuture
			.supplyAsync(() -> List.<Object>of(Thread.currentThread().isVirtual(),
					Thread.currentThread().getContextClassLoader()), executor)
			.join();
	}

}
