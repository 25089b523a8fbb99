package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.membership.spring.boot.autoconfigure.cache.internal.local.RemovalExecutor.EvictionTarget;
import io.membership.spring.boot.autoconfigure.cache.internal.local.RemovalExecutor.Step;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests the reads of a Caffeine cache with a loader. AspectJ and JCache's annotations use
 * the decorator without an operation, as direct calls do.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedReloadsTests {

	private static final String MANAGER = "manager";

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private final List<String> sent = new ArrayList<>();

	private final CacheDecoratorFactory decoratorFactory = createDecoratorFactory();

	/** Each load waits for the next element. */
	private final BlockingQueue<Supplier<@Nullable Object>> results = new LinkedBlockingQueue<>();

	private final AtomicInteger loads = new AtomicInteger();

	private final LoadingCache<Object, Object> entries = Caffeine.newBuilder().build((_) -> {
		this.loads.incrementAndGet();
		return this.results.take().get();
	});

	private final EvictionBroadcastingCache cache = this.decoratorFactory.decorate(MANAGER,
			new CaffeineCache("prices", this.entries));

	private final CompletableFuture<Boolean> removalEnds = new CompletableFuture<>();

	@AfterEach
	void close() {
		this.removalEnds.complete(true);
		this.decoratorFactory.destroy();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void everyKindOfReadGetsANewValueWhileARemovalIsPending(boolean isClear) {
		this.entries.put(1, "old");
		deferRemoval(isClear ? null : 1);
		Cache annotated = this.cache.forOperation(new CacheableOperation.Builder().build());
		this.results.addAll(List.of(() -> "annotated", () -> "direct", () -> "typed"));
		assertThat(annotated.get(1).get()).isEqualTo("annotated");
		assertThat(this.cache.get(1).get()).isEqualTo("direct");
		assertThat(this.cache.get(1, String.class)).isEqualTo("typed");
		assertThat(this.sent).isEmpty();
	}

	@Test
	void subclassAlsoLoadsWhileARemovalIsPending() {
		Cache subclass = this.decoratorFactory.decorate(MANAGER, new CaffeineCache("prices", this.entries) {
		});
		this.entries.put(1, "old");
		deferRemoval(null);
		this.results.add(() -> "new");
		assertThat(subclass.get(1, String.class)).isEqualTo("new");
	}

	@Test
	void readersOfASubclassShareNoValueBecauseItMayAddATenant() {
		Cache subclass = this.decoratorFactory.decorate(MANAGER, new CaffeineCache("prices", this.entries) {
			@Override
			protected @Nullable Object lookup(Object key) {
				return Thread.currentThread().getName().equals("reader") ? super.lookup(key) : "south";
			}

			@Override
			public void evict(Object key) {
				// The tenants have different entries, so neither waits for the other
			}
		});
		deferRemoval(null);
		FutureTask<String> north = beginRead(subclass);
		assertThat(subclass.get(1, String.class)).isEqualTo("south");
		this.results.add(() -> "north");
		assertThat(north).succeedsWithin(PATIENCE).isEqualTo("north");
	}

	@Test
	void readersOfAMissingKeyShareOneLoadWhichStaysCached() {
		List<FutureTask<String>> reads = List.of(beginRead(this.cache), beginRead(this.cache), beginRead(this.cache));
		this.results.add(() -> "loaded");
		reads.forEach((read) -> assertThat(read).succeedsWithin(PATIENCE).isEqualTo("loaded"));
		assertThat(this.cache.get(1, String.class)).isEqualTo("loaded");
		assertThat(this.loads).hasValue(1);
	}

	@Test
	void readerKeepsTheValueOfALoadThatNoEvictionHasOvertaken() {
		FutureTask<Object> nativeRead = new FutureTask<>(() -> this.entries.get(1));
		runUntilItWaits(nativeRead);
		FutureTask<String> read = beginRead(this.cache);
		this.results.addAll(List.of(() -> "first", () -> "second"));
		assertThat(read).succeedsWithin(PATIENCE).isEqualTo("first");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void readersAfterAnEvictionShareTheNextLoadWhateverIsEvictedLater(boolean isClear) {
		CacheLoadTracker tracker = this.decoratorFactory.states().loads("prices");
		List<FutureTask<String>> early = List.of(beginRead(this.cache), beginRead(this.cache));
		tracker.onEviction(isClear ? null : 1, true);
		FutureTask<String> late = beginRead(this.cache);
		this.results.add(() -> "old");
		early.forEach((read) -> assertThat(read).succeedsWithin(PATIENCE).isEqualTo("old"));
		await().pollDelay(Duration.ZERO).until(() -> this.loads.get() == 2);
		FutureTask<String> later = beginRead(this.cache);
		tracker.onEviction(isClear ? null : 1, true);
		this.results.add(() -> "new");
		assertThat(late).succeedsWithin(PATIENCE).isEqualTo("new");
		assertThat(later).succeedsWithin(PATIENCE).isEqualTo("new");
		assertThat(this.loads).hasValue(2);
	}

	@Test
	void failureReachesOnlyItsReaderAndTheNextReaderLoadsAgain() {
		RuntimeException failure = new IllegalArgumentException("on purpose");
		List<FutureTask<String>> reads = List.of(beginRead(this.cache), beginRead(this.cache));
		this.results.addAll(List.of(() -> {
			throw failure;
		}, () -> "loaded"));
		assertThat(reads.getFirst()).failsWithin(PATIENCE).withThrowableThat().withCause(failure);
		assertThat(reads.getLast()).succeedsWithin(PATIENCE).isEqualTo("loaded");
	}

	@Test
	void loaderThatReadsItsOwnKeyFailsAsInPlainSpring() {
		this.results.add(() -> this.cache.get(1));
		assertThatIllegalStateException().isThrownBy(() -> this.cache.get(1)).withMessage("Recursive update");
	}

	@Test
	void interruptedReaderGetsTheValueAndStaysInterrupted() {
		FutureTask<String> _ = beginRead(this.cache);
		FutureTask<String> read = new FutureTask<>(() -> {
			Thread.currentThread().interrupt();
			return this.cache.get(1, String.class) + " " + Thread.interrupted();
		});
		runUntilItWaits(read);
		this.results.add(() -> "loaded");
		assertThat(read).succeedsWithin(PATIENCE).isEqualTo("loaded true");
	}

	@Test
	void missingRowAndWrongTypeAreReportedAsInPlainSpring() {
		this.results.addAll(List.of(() -> null, () -> "text"));
		assertThat(this.cache.get(1)).isNull();
		assertThatIllegalStateException().isThrownBy(() -> this.cache.get(1, Integer.class));
	}

	private FutureTask<String> beginRead(Cache source) {
		FutureTask<String> read = new FutureTask<>(() -> source.get(1, String.class));
		runUntilItWaits(read);
		return read;
	}

	/** Other waits, as for a class loader, do not count. */
	private static void runUntilItWaits(FutureTask<?> read) {
		Thread reader = Thread.ofPlatform().name("reader").daemon().start(read);
		await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).until(() -> {
			StackTraceElement[] frames = reader.getStackTrace();
			return (frames.length > 0 && frames[0].getMethodName().equals("computeIfAbsent")
					&& reader.getState() == Thread.State.BLOCKED)
					|| Stream.of(frames)
						.map(StackTraceElement::getMethodName)
						.anyMatch((method) -> method.equals("take") || method.equals("join"));
		});
	}

	private void deferRemoval(@Nullable Object key) {
		this.decoratorFactory.removalExecutor().evictInOrder(List.of(new Step(() -> {
		}, new EvictionTarget(MANAGER, "prices", key), true, null, (_) -> this.removalEnds.join())), (_) -> true);
	}

	private CacheDecoratorFactory createDecoratorFactory() {
		StaticListableBeanFactory beans = new StaticListableBeanFactory();
		CacheMeters meters = new CacheMeters(beans);
		return TestDecorators.create((name, _) -> this.sent.add(name), new RemovalExecutor((_) -> (_) -> {
		}, new ClusterEventTracing(beans), meters), new RecentEvictions(() -> 0), meters,
				new GenericApplicationContext());
	}

}
