package io.membership.node;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.membership.Binary;
import io.membership.MemberUri;
import io.membership.MembershipObserver;
import io.membership.PublishedEvent;
import io.membership.PublishedEventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link PublishedEventDispatcher}.
 */
@Timeout(30)
class PublishedEventDispatcherTests {

	private static final Duration PATIENCE = Duration.ofSeconds(10);

	private static final long MAX_BACKLOG = 3 * PublishedEventDispatcher.bytes(event("a", null));

	private final AtomicInteger lost = new AtomicInteger();

	private final AtomicInteger failed = new AtomicInteger();

	private final PublishedEventDispatcher dispatcher = new PublishedEventDispatcher(new MembershipObserver() {

		@Override
		public void eventRefused() {
			PublishedEventDispatcherTests.this.lost.incrementAndGet();
		}

		@Override
		public void listenerFailed() {
			PublishedEventDispatcherTests.this.failed.incrementAndGet();
		}

	}, new Failures(() -> {
	}), Executors::newSingleThreadExecutor, MAX_BACKLOG);

	private final List<String> heard = new CopyOnWriteArrayList<>();

	private final PublishedEventListener listener = (event) -> this.heard.add(event.name());

	private final CountDownLatch release = new CountDownLatch(1);

	@AfterEach
	void end() {
		this.release.countDown();
		this.dispatcher.release().await(PATIENCE);
	}

	@Test
	void eachListenerReceivesEachEventOnce() {
		this.dispatcher.add(this.listener);
		this.dispatcher.add(this.listener);
		this.dispatcher.start("node");
		publish("a", "b");
		assertHeard("a", "b");
	}

	@Test
	void removedListenerReceivesNothing() {
		this.dispatcher.add(this.listener);
		this.dispatcher.start("node");
		this.dispatcher.remove(this.listener);
		publish("a");
		assertHeard();
	}

	@Test
	void aListenerThatThrowsIsCountedAndTheOthersAreCalled() {
		this.dispatcher.add((event) -> {
			throw new IllegalStateException("on purpose");
		});
		this.dispatcher.add(this.listener);
		this.dispatcher.start("node");
		publish("a", "b");
		assertHeard("a", "b");
		assertThat(this.failed).hasValue(2);
	}

	@Test
	void eventsBeyondTheQueueLimitAreDroppedAndCounted() throws InterruptedException {
		CountDownLatch begun = new CountDownLatch(1);
		this.dispatcher.add((event) -> {
			begun.countDown();
			await(this.release);
			this.heard.add(event.name());
		});
		this.dispatcher.start("node");
		publish("a");
		begun.await();
		publish("b", "c", "d", "e", "f");
		assertThat(this.lost).hasValue(2);
		this.release.countDown();
		assertHeard("a", "b", "c", "d");
		this.dispatcher.start("node");
		publish("g");
		assertHeard("a", "b", "c", "d", "g");
	}

	@Test
	void theThreadDoesNotWaitForItself() {
		this.dispatcher.add((event) -> this.dispatcher.release().await(PATIENCE));
		this.dispatcher.add(this.listener);
		this.dispatcher.start("node");
		publish("a");
		this.dispatcher.release().await(PATIENCE);
		this.dispatcher.start("node");
		publish("b");
		assertHeard("a", "b");
	}

	@Test
	void hangingListenerDoesNotDelayListenersOnOtherThreads() throws InterruptedException {
		BlockingQueue<String> threads = new LinkedBlockingQueue<>();
		this.dispatcher.add((event) -> await(this.release));
		this.dispatcher.start("node");
		this.dispatcher.add(new PublishedEventListener() {

			@Override
			public void onPublished(PublishedEvent event) {
				threads.add(Thread.currentThread().getName());
			}

			@Override
			public String threadName() {
				return "mine";
			}

		});

		publish("a");

		assertThat(threads.take()).isEqualTo("mine");
	}

	@Test
	void queueIsLimitedInBytes() {
		assertThat(waiting(12_000, Map.of("id", 1L))).isGreaterThanOrEqualTo(11_999);
		assertThat(waiting(1500, Binary.of(new byte[65_000]))).isBetween(120, 130);
		assertThat(waiting(1500, "x".repeat(65_000))).isBetween(60, 65);
		assertThat(waiting(10, Collections.nCopies(65_000, Map.of()))).isLessThanOrEqualTo(1);
	}

	private int waiting(int count, Object value) {
		PublishedEventDispatcher real = new PublishedEventDispatcher(MembershipObserver.NONE, new Failures(() -> {
		}), Executors::newSingleThreadExecutor, Footprint.MOST_WAITING);
		real.add((event) -> await(this.release));
		real.start("node");
		Collections.nCopies(count, event("prices-changed", value)).forEach(real::enqueue);
		int waiting = real.backlog();
		real.release().await(Duration.ZERO);
		return waiting;
	}

	@Test
	void persistentlySlowListenerCausesOneWarning() {
		Semaphore begun = new Semaphore(0);
		Semaphore allowed = new Semaphore(0);
		ListAppender<ILoggingEvent> log = new ListAppender<>();
		log.list = new CopyOnWriteArrayList<>();
		log.start();
		Logger logger = (Logger) LoggerFactory.getLogger(PublishedEventDispatcher.class);
		logger.addAppender(log);
		this.dispatcher.add((event) -> {
			begun.release();
			allowed.acquireUninterruptibly();
		});
		this.dispatcher.start("node");
		publish("a");

		for (int i = 0; i < 5; i++) {
			begun.acquireUninterruptibly();
			publish("b", "c", "d", "e");
			allowed.release();
		}

		allowed.release(3);
		logger.detachAppender(log);
		assertThat(log.list).filteredOn((line) -> line.getThreadName().equals(Thread.currentThread().getName()))
			.hasSize(1);
		assertThat(this.lost).hasValue(13);
	}

	private static PublishedEvent event(String name, Object value) {
		return new PublishedEvent(name, value, MemberUri.of("m", 1), Duration.ZERO);
	}

	private static void await(CountDownLatch latch) {
		try {
			latch.await();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private void publish(String... names) {
		for (String name : names) {
			this.dispatcher.enqueue(event(name, null));
		}
	}

	private void assertHeard(String... names) {
		this.dispatcher.release().await(PATIENCE);
		assertThat(this.heard).containsExactly(names);
	}

}
