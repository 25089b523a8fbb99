package io.membership.node.listeners;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a {@link CoalescingCallbackQueue} that does not belong to a node.
 */
@Timeout(30)
class CoalescingCallbackQueueTests {

	@Test
	void callbackQueuedBeforeClosingRunsOnceEvenIfAnotherThrows() throws Exception {
		CoalescingCallbackQueue calls = CoalescingCallbackQueue.start("listeners", Executors::newSingleThreadExecutor);
		CompletableFuture<Void> first = new CompletableFuture<>();
		CompletableFuture<Void> last = new CompletableFuture<>();
		List<String> threads = new CopyOnWriteArrayList<>();
		Runnable same = () -> threads.add(Thread.currentThread().getName());
		List.<Runnable>of(first::join, same, same, () -> last.complete(null)).forEach(calls::call);

		calls.close();
		first.completeExceptionally(new IllegalStateException("on purpose"));
		last.get();

		assertThat(threads).containsExactly("listeners");
		assertThat(calls.call(same)).isFalse();
	}

}
