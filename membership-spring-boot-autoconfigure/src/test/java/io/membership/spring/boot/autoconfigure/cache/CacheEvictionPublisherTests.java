package io.membership.spring.boot.autoconfigure.cache;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.membership.EventRejectedException;
import io.membership.InvalidPayloadException;
import io.membership.Membership;
import io.membership.MembershipState;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;

/** Tests that no eviction is lost before it is published. The tests run the timers. */
@ExtendWith(OutputCaptureExtension.class)
class CacheEvictionPublisherTests {

	private final Membership node = mock(Membership.class);

	private final NodeTimer timer = mock(NodeTimer.class);

	private final GenericApplicationContext context = new GenericApplicationContext();

	private final List<Runnable> timers = new ArrayList<>();

	private final List<Object> published = new ArrayList<>();

	private final StaticListableBeanFactory beans = new StaticListableBeanFactory(Map.of("node", this.node));

	private final CacheEvictionPublisher publisher = new CacheEvictionPublisher(
			this.beans.getBeanProvider(Membership.class), this.timer, new EvictionHistories(0), this.context,
			new ClusterEventTracing(this.beans));

	private int rejections;

	private Runnable duringRejection = () -> {
	};

	@BeforeEach
	void start() {
		this.context.refresh();
		given(this.timer.platform()).willReturn(Platform.REAL);
		given(this.timer.now()).willReturn(new NodeTimer.Moment(0, 0));
		willAnswer((call) -> this.timers.add(call.getArgument(1))).given(this.timer).schedule(any(), any());
		setNodeRunning(true);
		willAnswer((call) -> {
			if (this.rejections-- > 0) {
				this.duringRejection.run();
				throw new EventRejectedException("Busy");
			}
			return this.published.add(call.<Map<?, ?>>getArgument(1).get("prices"));
		}).given(this.node).publish(any(), any());
		this.publisher.start();
	}

	@Test
	void rejectedBatchIsRetriedAndTheTimerThenStops() {
		this.rejections = 1;
		evict("a");
		runTimers();
		assertThat(this.published).isEmpty();
		runTimers();
		assertThat(this.published).containsExactly(List.of("a"));
		assertThat(this.timers).as("the pause before the next batch").hasSize(1);
		runTimers();
		assertThat(this.timers).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void rejectedBatchIsMergedWithAConcurrentEviction(boolean isClear) {
		this.rejections = 1;
		this.duringRejection = () -> evict("b");
		evict(isClear ? null : "a");
		runTimers();
		runTimers();
		assertThat(this.published).containsExactly(isClear ? List.of() : List.of("b", "a"));
	}

	@Test
	void evictionOfAStoppedContextIsSentAfterItsRestart() {
		this.publisher.stop();
		evict("a");
		runTimers();
		assertThat(this.published).isEmpty();
		this.publisher.start();
		runTimers();
		assertThat(this.published).containsExactly(List.of("a"));
	}

	@Test
	void lastBatchIsRetriedAtShutdown(CapturedOutput output) {
		this.rejections = 1;
		evict("a");
		this.publisher.finish();
		assertThat(this.published).containsExactly(List.of("a"));
		assertThat(output).doesNotContain("were not sent");
	}

	@Test
	void evictionAfterTheLastBatchIsSentAtOnce() {
		this.context.close();
		this.publisher.stop();
		evict("a");
		assertThat(this.published).containsExactly(List.of("a"));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void evictionThatAStoppedNodeCannotSendIsReported(boolean isAfterTheLastBatch, CapturedOutput output) {
		setNodeRunning(false);
		this.rejections = Integer.MAX_VALUE;
		this.context.close();
		if (isAfterTheLastBatch) {
			this.publisher.finish();
			evict("a");
		}
		else {
			evict("a");
			this.publisher.finish();
		}
		assertThat(output).contains("Evictions from the caches [prices] were not sent");
	}

	@Test
	void batchThatCannotBeMadeSmallerIsReportedOnce(CapturedOutput output) {
		willThrow(new InvalidPayloadException("Too large")).given(this.node).checkPublishable(any(), any());
		evict("a");
		this.publisher.add("users", StaleCacheKeys::markAllStale);
		runTimers();
		assertThat(output).containsOnlyOnce("Failed to publish evictions for the caches [prices")
			.containsOnlyOnce("Failed to publish evictions for the caches [users]")
			.containsOnlyOnce("clear the whole cache: cache=prices");
	}

	@Test
	void clearIsNotHiddenByTheKeysOfItsBatch() {
		evict("a");
		evict(null);
		evict("b");
		runTimers();
		assertThat(this.published).containsExactly(List.of());
	}

	@Test
	void tooManyKeysClearTheCacheWithOneWarning(CapturedOutput output) {
		IntStream.range(0, StaleCacheKeys.MAX_KEYS).forEach((key) -> evict("i" + key));
		evict(null);
		runTimers();
		assertThat(output).doesNotContain("Too many keys");
		for (int batch = 0; batch < 2; batch++) {
			IntStream.rangeClosed(0, StaleCacheKeys.MAX_KEYS).forEach((key) -> evict("i" + key));
			runTimers();
		}
		assertThat(this.published).hasSize(3).containsOnly(List.of());
		assertThat(output).containsOnlyOnce("Too many keys");
	}

	@Test
	void warnsOnceIfARunningNodeKeepsRejectingEvictions(CapturedOutput output) {
		setNodeRunning(false);
		publishAfterRejections(5);
		setNodeRunning(true);
		publishAfterRejections(2);
		publishAfterRejections(2);
		assertThat(output).doesNotContain("keep stale values: caches=[prices]");
		publishAfterRejections(7);
		assertThat(output).containsOnlyOnce("keep stale values: caches=[prices]. Busy.");
	}

	private void publishAfterRejections(int count) {
		this.rejections = count;
		evict("a");
		IntStream.rangeClosed(0, count).forEach((attempt) -> runTimers());
	}

	private void evict(@Nullable String key) {
		this.publisher.add("prices", (keys) -> keys.add(key));
	}

	private void runTimers() {
		List<Runnable> due = List.copyOf(this.timers);
		this.timers.clear();
		due.forEach(Runnable::run);
	}

	private void setNodeRunning(boolean isRunning) {
		given(this.node.state()).willReturn(new MembershipState(isRunning, null, null, null, 0, 0, 0, false, 0));
	}

}
