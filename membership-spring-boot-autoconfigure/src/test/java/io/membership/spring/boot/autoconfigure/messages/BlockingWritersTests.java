package io.membership.spring.boot.autoconfigure.messages;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests {@link BlockingWriters} with a timer that the test advances. */
class BlockingWritersTests {

	private static final int MAX_THREADS = 8;

	private final Queue<Runnable> timer = new ConcurrentLinkedQueue<>();

	private final BlockingWriters writers = new BlockingWriters(MAX_THREADS, (delay, task) -> this.timer.add(task));

	private final CountDownLatch end = new CountDownLatch(1);

	@AfterEach
	void stop() {
		this.end.countDown();
		this.writers.shutdown();
	}

	@Test
	void blockedClientsGetFurtherThreadsAndStayOpen() {
		List<StalledClient> clients = Stream.generate(() -> start(20)).limit(MAX_THREADS).toList();
		assertThat(clients).noneMatch(StalledClient::isClosed);
	}

	@Test
	void slowestClientIsClosedAtTheBound() {
		List<StalledClient> clients = Stream.generate(() -> start(10)).limit(MAX_THREADS + 1).toList();
		assertThat(clients).filteredOn(StalledClient::isClosed).containsExactly(clients.get(0));
	}

	@Test
	void turnsThatOnlyNeedAProcessorGetFurtherThreadsLate() {
		AtomicInteger started = new AtomicInteger();
		for (int i = 0; i < 5; i++) {
			this.writers.execute(new StalledClient(), () -> {
				started.incrementAndGet();
				while (this.end.getCount() > 0) {
					Thread.onSpinWait();
				}
			});
		}
		await().until(() -> started.get() == 4);
		IntStream.range(0, 9).forEach((check) -> this.timer.remove().run());
		await().during(Duration.ofMillis(100)).until(() -> started.get() == 4);
		this.timer.remove().run();
		await().until(() -> started.get() == 5);
	}

	private StalledClient start(int checks) {
		StalledClient client = new StalledClient();
		this.writers.execute(client, client::write);
		for (int i = 0; i < checks && !this.timer.isEmpty(); i++) {
			this.timer.remove().run();
		}
		await().until(() -> client.isWriting);
		return client;
	}

	private final class StalledClient implements BlockingWriters.Client {

		private volatile boolean isWriting;

		private volatile boolean isClosed;

		void write() {
			this.isWriting = true;
			try {
				BlockingWritersTests.this.end.await();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}

		@Override
		public boolean isClosed() {
			return this.isClosed;
		}

		@Override
		public void evict() {
			this.isClosed = true;
		}

	}

}
