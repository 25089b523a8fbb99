package io.membership.spring.boot.test.sharding;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.spring.boot.sharding.ShardedOperation;
import io.membership.spring.boot.test.sharding.CounterCluster.Instance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static io.membership.spring.boot.test.sharding.CounterCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests which waiting calls of one key share a message in a write-behind job. */
class BusyKeyTests {

	@AutoClose
	private final CounterCluster cluster = new CounterCluster();

	private final Instance caller = this.cluster.form(2);

	private final Instance owner = this.cluster.instances.getLast();

	private final String key = this.owner.ownKey();

	@Test
	void quickCallsTravelTogetherAndKeepTheirOrder() {
		long before = this.owner.node.messages().statistics().received();
		assertThat(Stream.generate(() -> this.caller.increment(this.key)).limit(127).toList())
			.map(CompletableFuture::join)
			.isEqualTo(IntStream.rangeClosed(1, 127).boxed().toList());
		assertThat(this.owner.node.messages().statistics().received() - before).isEqualTo(7);
	}

	@Test
	void replyDoesNotWaitForALaterCallOfASlowOperation() {
		ShardedOperation<Void, Void> slow = handleEverywhere("slow", () -> run(Duration.ofSeconds(1)));
		slow.send(this.key, null, TIMEOUT).join();
		CompletableFuture<Integer> _ = this.caller.increment(this.key);
		CompletableFuture<Duration> quickEnd = endOf(this.caller.increment(this.key));
		CompletableFuture<Duration> slowEnd = endOf(slow.send(this.key, null, TIMEOUT));
		assertThat(slowEnd.join().minus(quickEnd.join())).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
	}

	@Test
	void replyToAHandlerDoesNotWaitForALaterCallThatIsUnexpectedlySlow() {
		ShardedOperation<Void, Boolean> nesting = this.caller.job.handle("nesting", Void.class, Boolean.class,
				(_, _) -> {
					List<CompletableFuture<Duration>> ends = Stream
						.generate(() -> endOf(this.caller.increment(this.key)))
						.limit(3)
						.toList();
					return ends.getLast().join().minus(ends.get(1).join()).toSeconds() >= 1;
				});
		this.cluster.duringCalls.addAll(List.of(Thread::onSpinWait, Thread::onSpinWait));
		this.cluster.duringCalls.add(() -> run(Duration.ofSeconds(1)));
		assertThat(nesting.send(this.caller.ownKey(), null, TIMEOUT).join()).isTrue();
	}

	@Test
	void crashLeavesFewCallsOfASlowOperationWithAnUnknownOutcome() {
		ShardedOperation<Void, Void> slow = handleEverywhere("slow", () -> run(Duration.ofMillis(100)));
		List<CompletableFuture<Void>> replies = Stream.generate(() -> slow.send(this.key, null, TIMEOUT))
			.limit(20)
			.toList();
		CompletableFuture<Void> _ = replies.getFirst().thenRun(this.owner.node::crash);
		run(Duration.ofSeconds(30));
		assertThat(replies).allMatch(CompletableFuture::isDone)
			.filteredOn(CompletableFuture::isCompletedExceptionally)
			.hasSizeBetween(1, 2);
	}

	private ShardedOperation<Void, Void> handleEverywhere(String operation, Runnable handler) {
		return this.cluster.instances.stream()
			.map((each) -> each.job.handle(operation, Void.class, Void.class, (_, _) -> {
				handler.run();
				return null;
			}))
			.toList()
			.getFirst();
	}

	private CompletableFuture<Duration> endOf(CompletableFuture<?> reply) {
		return reply.thenApply((_) -> this.cluster.network.elapsed());
	}

	private void run(Duration duration) {
		this.cluster.network.run(duration);
	}

}
