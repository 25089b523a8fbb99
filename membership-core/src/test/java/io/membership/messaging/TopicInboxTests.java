package io.membership.messaging;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.membership.MemberUri;
import io.membership.MessageGap;
import io.membership.ReceivedMessage;
import io.membership.TopicListener;
import io.membership.concurrent.ResilientExecutor;
import io.membership.concurrent.SlowCallMonitor;
import io.membership.concurrent.Threads;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how {@link TopicInbox} handles errors and blocked calls. */
@Timeout(30)
class TopicInboxTests {

	private static final MemberUri SENDER = MemberUri.parse("sender:1");

	@RegisterExtension
	final CapturedLog log = new CapturedLog(TopicInbox.class);

	private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

	/** The log's throttle reads this clock, so a failing clock fails a log statement. */
	private final AtomicBoolean failsLog = new AtomicBoolean();

	private final AtomicBoolean failsThread = new AtomicBoolean();

	private final MessageCounters counters = new MessageCounters(() -> {
		throwIfSet(this.failsLog);
		return 0;
	});

	private final ByteBudget budget = new ByteBudget(1 << 20);

	private final WorkerPool workers = new WorkerPool(1, false, this.counters, () -> {
		throwIfSet(this.failsThread);
		return new ResilientExecutor(Threads.factory("worker"));
	});

	private final TopicInbox inbox = new TopicInbox("news", this.budget, this.workers, this.counters, () -> 0);

	@Test
	void errorInTheLogOfAFailedListenerSkipsNoOtherListener() throws InterruptedException {
		this.inbox.listeners().add((_) -> {
			this.calls.add("first");
			throw new LinkageError("on purpose");
		});
		this.inbox.listeners().add((_) -> this.calls.add("second"));
		this.failsLog.set(true);
		addMessage(() -> this.calls.add("done"));
		assertCalls("first", "second", "done");
	}

	@Test
	void gapIsReportedAlthoughItsLogFails() throws InterruptedException {
		this.inbox.listeners().add(new TopicListener() {

			@Override
			public void onMessage(ReceivedMessage message) {
			}

			@Override
			public void onGap(MessageGap gap) {
				TopicInboxTests.this.calls.add("gap");
			}

		});
		this.failsLog.set(true);
		this.inbox.addGap(SENDER, 1);
		assertCalls("gap");
	}

	@Test
	void responderIsCalledOnceAlthoughItsReplyFails() throws InterruptedException {
		this.inbox.setResponder((_) -> {
			this.calls.add("responder");
			throw new LinkageError("on purpose");
		});
		this.failsLog.set(true);
		addRequest();
		assertCalls("responder", "done");
	}

	@Test
	void directResponderRunsOnTheThreadThatAddsTheRequest() throws InterruptedException {
		this.inbox.setDirect(true);
		this.inbox.setResponder((_) -> {
			this.calls.add(Thread.currentThread().getName());
			return new CompletableFuture<>();
		});
		addRequest();
		assertCalls(Thread.currentThread().getName(), "done");
	}

	@Test
	void checkOfProgressLeavesADirectResponderToAWorker() throws InterruptedException {
		AtomicBoolean isOpen = new AtomicBoolean();
		this.inbox.setDirect(true);
		this.inbox.setResponder((_) -> {
			this.calls.add(Thread.currentThread().getName());
			return new CompletableFuture<>();
		});
		addRequest((_) -> isOpen.get(), Thread::onSpinWait);
		isOpen.set(true);
		this.inbox.checkProgress(0);
		assertCalls("worker");
	}

	@Test
	void errorAfterADirectResponderStopsNoLaterRequest() throws InterruptedException {
		this.inbox.setDirect(true);
		this.inbox.setResponder((_) -> new CompletableFuture<>());
		addRequest(DeliveryQueue.Gate.OPEN, () -> {
			throw new LinkageError("on purpose");
		});
		addRequest();
		assertCalls("done");
	}

	@Test
	void listenerBesideADirectResponderRunsOnAWorker() throws InterruptedException {
		this.inbox.setDirect(true);
		this.inbox.listeners().add((_) -> this.calls.add(Thread.currentThread().getName()));
		addMessage(Thread::onSpinWait);
		assertCalls("worker");
	}

	@Test
	void creditIsReturnedAfterAShortageOfMemory() throws InterruptedException {
		this.inbox.listeners().add((_) -> this.calls.add("listener"));
		AtomicBoolean failsCredit = new AtomicBoolean(true);
		addMessage(() -> {
			throwIfSet(failsCredit);
			this.calls.add("credit");
		});
		assertCalls("listener", "credit");
		assertThat(this.budget.used()).isZero();
	}

	@Test
	void messageIsDeliveredAlthoughItsThreadAndTheWarningFail() throws InterruptedException {
		this.inbox.listeners().add((_) -> this.calls.add("listener"));
		this.failsThread.set(true);
		this.failsLog.set(true);
		addMessage(() -> this.calls.add("done"));
		this.workers.retry();
		assertCalls("listener", "done");
	}

	@ParameterizedTest
	@ValueSource(strings = { "message", "request" })
	void blockedCallIsLoggedWithItsStackTraceAndCountsAsBacklog(String kind) throws InterruptedException {
		CompletableFuture<byte[]> gate = new CompletableFuture<>();
		this.inbox.listeners().add((_) -> block(gate));
		this.inbox.setResponder((_) -> CompletableFuture.completedFuture(block(gate)));
		Runnable add = kind.equals("request") ? this::addRequest : () -> addMessage(Thread::onSpinWait);
		add.run();
		add.run();
		assertCalls("blocked");
		assertThat(this.inbox.delayedCount()).isZero();
		this.inbox.checkProgress(System.nanoTime() + SlowCallMonitor.THRESHOLD.toNanos());
		LoopbackNodes.until(() -> !this.log.events().isEmpty());
		ILoggingEvent warning = this.log.events().get(0);
		assertThat(warning.getFormattedMessage()).startsWith("A listener is slow")
			.contains("waiting=1", "event=" + kind + " topic=news");
		assertThat(warning.getThrowableProxy().getStackTraceElementProxyArray())
			.anyMatch((element) -> element.getSTEAsString().contains("TopicInboxTests.block"));
		assertThat(this.inbox.delayedCount()).isEqualTo(2);
		gate.complete(new byte[0]);
	}

	private byte[] block(CompletableFuture<byte[]> gate) {
		this.calls.add("blocked");
		return gate.join();
	}

	private void addMessage(Runnable onDone) {
		assertThat(this.inbox.tryReserve(1)).isTrue();
		this.inbox.addMessage(SENDER, new byte[1], onDone);
	}

	private void addRequest() {
		addRequest(DeliveryQueue.Gate.OPEN, () -> this.calls.add("done"));
	}

	private void addRequest(DeliveryQueue.Gate gate, Runnable onDone) {
		assertThat(this.inbox.tryReserve(1)).isTrue();
		this.inbox.addRequest(SENDER, new byte[1], Duration.ofSeconds(1).toNanos(), gate, (_, _) -> {
		}, onDone);
	}

	private void assertCalls(String... expected) throws InterruptedException {
		for (String call : expected) {
			assertThat(this.calls.take()).isEqualTo(call);
		}
	}

	private static void throwIfSet(AtomicBoolean flag) {
		if (flag.getAndSet(false)) {
			throw new OutOfMemoryError("on purpose");
		}
	}

}
