package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.cache.internal.local.NonBlockingCacheEvictor.EvictionTarget;
import io.membership.spring.boot.autoconfigure.cache.internal.local.NonBlockingCacheEvictor.Step;
import io.membership.spring.boot.autoconfigure.internal.CounterDefinition;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

/** Tests for {@link NonBlockingCacheEvictor}. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(60)
class NonBlockingCacheEvictorTests {

	private final MeterRegistry meters = new SimpleMeterRegistry();

	private final List<Runnable> watchdogTasks = new CopyOnWriteArrayList<>();

	private final NonBlockingCacheEvictor evictor = createEvictor();

	private final CompletableFuture<Boolean> loadsEnd = new CompletableFuture<>();

	private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

	@AfterEach
	void close() {
		this.loadsEnd.complete(true);
		this.evictor.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void eachStepIsPreparedJustBeforeItsRemoval(boolean mayBlock) {
		this.evictor.close();
		this.evictor.evictInOrder(Stream.of(1, 2)
			.map((key) -> new Step(() -> this.calls.add("prepare " + key), target("prices", key), mayBlock,
					(entries) -> this.calls.add("remove " + entries.key())))
			.toList());
		assertThat(this.calls).containsExactly("prepare 1", "remove 1", "prepare 2", "remove 2");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void cachesAreCalledOnAnotherThreadOnlyIfOneOfThemMayBlock(boolean mayBlock) {
		CompletableFuture<Thread> thread = new CompletableFuture<>();
		this.evictor.evictInOrder(
				List.of(step(target("prices", 1), false, (entries) -> thread.complete(Thread.currentThread())),
						step(target("offers", 1), mayBlock, this::note)));
		assertThat(thread.join().equals(Thread.currentThread())).isEqualTo(!mayBlock);
	}

	@Test
	void blockedRemovalIsGivenUpAndAnotherThreadRunsTheRemainingSteps() throws InterruptedException {
		this.evictor.evictInOrder(List.of(blocked("prices", 1), step(target("prices", 2), true, this::note)));
		assertThat(List.of(this.calls.take(), this.calls.take())).containsOnly("prices/1", "prices/2");
		assertThat(this.evictor.hasOverdue()).isTrue();
		assertThat(
				Stream.of(target("prices", 1), target("prices", 3), target("offers", 1)).map(this.evictor::isOverdue))
			.containsExactly(true, false, false);
	}

	@Test
	void threadThatWasGivenUpRunsNoFurtherStep() throws InterruptedException {
		CompletableFuture<Thread> firstThread = new CompletableFuture<>();
		Step first = step(target("prices", 1), true, (entries) -> {
			firstThread.complete(Thread.currentThread());
			this.loadsEnd.join();
		});
		// A preparation has no time limit, so the third step is still waiting
		Step second = new Step(() -> {
			this.evictor.close();
			this.loadsEnd.complete(true);
			await().pollDelay(Duration.ZERO).until(() -> !firstThread.join().isAlive());
			this.calls.add("second");
		}, target("prices", 2), true, (entries) -> {
		});
		this.evictor.evictInOrder(List.of(first, second, step(target("prices", 3), true, this::note)));
		assertThat(this.calls.take()).isEqualTo("second");
	}

	@Test
	void overdueClearCoversEachKeyUntilItEnds() {
		this.evictor.evictInOrder(List.of(blocked("prices", null)));
		assertThat(this.evictor.isOverdue(target("prices", 1))).isTrue();
		endLoads();
		assertThat(this.evictor.isOverdue(target("prices", 1))).isFalse();
	}

	@Test
	void evictionsOfAnOverdueEntryAreRepeatedOnceAfterTheRunningRemoval() throws InterruptedException {
		this.evictor.evictInOrder(List.of(blocked("prices", 1)));
		this.calls.take();
		this.evictor.evictInOrder(List.of(blocked("prices", 1), blocked("prices", 1)));
		assertThat(this.calls).isEmpty();
		endLoads();
		assertThat(this.calls).containsExactly("prices/1");
	}

	@Test
	void callerGivesUpARemovalThatAnotherCallerRuns() throws InterruptedException {
		this.evictor.close();
		new Thread(() -> this.evictor.evictInOrder(List.of(blocked("prices", 1)))).start();
		this.calls.take();
		this.evictor.evictInOrder(List.of(blocked("prices", 1)));
		assertThat(this.evictor.isOverdue(target("prices", 1))).isTrue();
	}

	@Test
	void entryCanBeEvictedAgainAfterItsRemoval() {
		this.evictor.close();
		List.of(1, 1)
			.forEach((key) -> this.evictor.evictInOrder(List.of(step(target("prices", key), true, this::note))));
		assertThat(this.calls).containsExactly("prices/1", "prices/1");
		assertThat(this.evictor.hasOverdue()).isFalse();
	}

	@Test
	void oneClearReplacesTheNewEvictionsOfACacheWithEightOverdueOnes() throws InterruptedException {
		List<Step> steps = new ArrayList<>();
		IntStream.rangeClosed(1, 7).forEach((key) -> steps.add(blocked("prices", key)));
		steps.addAll(List.of(blocked("offers", 1), blocked("prices", 8), blocked("prices", 1)));
		this.evictor.evictInOrder(steps);
		assertThat(this.evictor.isOverdue(target("prices", 99))).isFalse();
		this.evictor.evictInOrder(IntStream.range(9, 99).mapToObj((key) -> blocked("prices", key)).toList());
		assertThat(Stream.of("prices", "offers").map((cache) -> this.evictor.isOverdue(target(cache, 99))))
			.containsExactly(true, false);
		List<String> started = new ArrayList<>();
		while (started.size() < 10) {
			started.add(this.calls.take());
		}
		assertThat(started).contains("prices/8", "prices/null");
		assertThat(this.calls).isEmpty();
		assertThat(this.meters.get("membership.cache.clears")
			.tags("cache", "prices", "reason", "blocked")
			.counter()
			.count()).isOne();
	}

	@Test
	void callerRunsTheStepsIfNoThreadCanBeStarted() {
		ClusterEventTracing tracing = mock(ClusterEventTracing.class, (call) -> {
			throw new OutOfMemoryError("unable to create native thread");
		});
		new NonBlockingCacheEvictor((delay) -> Runnable::run, tracing, new CacheMeters(new StaticListableBeanFactory()))
			.evictInOrder(List.of(step(target("prices", 1), true, this::note)));
		assertThat(this.calls).containsExactly("prices/1");
	}

	@Test
	void interruptedCallerStillWaitsAndKeepsItsInterrupt() {
		Thread.currentThread().interrupt();
		this.evictor.evictInOrder(List.of(blocked("prices", 1)));
		assertThat(Thread.interrupted()).isTrue();
		assertThat(this.evictor.isOverdue(target("prices", 1))).isTrue();
	}

	@Test
	void watchdogWarnsOnlyWhileTheRemovalIsBlocked(CapturedOutput output) {
		this.evictor.evictInOrder(List.of(blocked("stuck", 1)));
		this.watchdogTasks.forEach(Runnable::run);
		endLoads();
		this.watchdogTasks.forEach(Runnable::run);
		assertThat(output).containsOnlyOnce(
				"reads of the evicted key bypass the cache. Add a timeout to the code that loads the cached value. cache=stuck");
	}

	@Test
	void failuresStopNoLaterStepAndAreLoggedOnce(CapturedOutput output) {
		Step failing = step(target("broken", 1), false, (entries) -> {
			throw new LinkageError("no connection");
		});
		this.evictor.evictInOrder(List.of(failing, failing, step(target("broken", 2), false, this::note), failing));
		assertThat(this.calls).containsExactly("broken/2");
		assertThat(output.getAll().lines()).filteredOn((line) -> line.contains("cache=broken")).hasSize(1);
		assertThat(this.meters.get("membership.cache.evictions").tag("direction", "failed").counter().count())
			.isEqualTo(3);
	}

	@Test
	void blockedRemovalsOfOneCacheAreLoggedOnce(CapturedOutput output) {
		this.evictor.evictInOrder(List.of(blocked("slow", 1), blocked("slow", 2)));
		this.watchdogTasks.forEach(Runnable::run);
		assertThat(output).containsOnlyOnce("cache=slow");
	}

	@Test
	void errorInTheReportOfAFailureDoesNotBlockLaterEvictionsOfTheKey() {
		this.meters.config().onMeterAdded((meter) -> {
			throw new OutOfMemoryError("on purpose");
		});
		this.evictor.evictInOrder(List.of(step(target("prices", 1), true, (entries) -> {
			throw new OutOfMemoryError("on purpose");
		}), step(target("prices", 1), true, this::note)));
		await().pollDelay(Duration.ZERO).until(() -> this.calls.contains("prices/1"));
	}

	@Test
	void errorThatEndsTheStepsReachesTheCaller() {
		Step failing = new Step(() -> {
			throw new LinkageError("on purpose");
		}, target("prices", 1), true, this::note);
		assertThatExceptionOfType(LinkageError.class).isThrownBy(() -> this.evictor.evictInOrder(List.of(failing)));
	}

	@Test
	void failureAfterTheShutdownIsNotReported(CapturedOutput output) {
		this.evictor.close();
		this.evictor.reportFailure(target("destroyed", 1), new IllegalStateException());
		assertThat(output).doesNotContain("cache=destroyed");
	}

	private void endLoads() {
		this.loadsEnd.complete(true);
		await().pollDelay(Duration.ZERO).until(() -> !this.evictor.hasOverdue());
	}

	private Step blocked(String cache, @Nullable Object key) {
		return step(target(cache, key), true, (entries) -> {
			note(entries);
			this.loadsEnd.join();
		});
	}

	private void note(EvictionTarget entries) {
		this.calls.add(entries.cache() + "/" + entries.key());
	}

	private static Step step(EvictionTarget entries, boolean mayBlock, Consumer<EvictionTarget> removal) {
		return new Step(() -> {
		}, entries, mayBlock, removal);
	}

	private static EvictionTarget target(String cache, @Nullable Object key) {
		return new EvictionTarget("manager", cache, key);
	}

	private NonBlockingCacheEvictor createEvictor() {
		CounterDefinition.MicrometerSink sink = new CounterDefinition.MicrometerSink();
		sink.bindTo(this.meters);
		StaticListableBeanFactory beans = new StaticListableBeanFactory(Map.of("sink", sink));
		return new NonBlockingCacheEvictor((delay) -> this.watchdogTasks::add, new ClusterEventTracing(beans),
				new CacheMeters(beans));
	}

}
