package io.membership.shop;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

import io.membership.shop.Entry.Kind;

import org.springframework.core.NestedExceptionUtils;

/**
 * Makes calls at a fixed rate, without retries, and records how each one ends. The calls
 * are numbered from 1.
 */
public final class Load implements AutoCloseable {

	private final ExecutorService users = Executors.newCachedThreadPool();

	private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

	private final AtomicInteger calls = new AtomicInteger();

	private final IntConsumer call;

	private final Consumer<Entry> ledger;

	/** Starts the load. */
	public Load(int callsPerSecond, IntConsumer call, Consumer<Entry> ledger) {
		this.call = call;
		this.ledger = ledger;
		Future<?> _ = this.clock.scheduleAtFixedRate(this::beginCall, 0, TimeUnit.SECONDS.toNanos(1) / callsPerSecond,
				TimeUnit.NANOSECONDS);
	}

	private void beginCall() {
		int number = this.calls.incrementAndGet();
		this.ledger.accept(new Entry(Kind.CALLED, number));
		this.users.execute(() -> call(number));
	}

	private void call(int number) {
		long start = System.nanoTime();
		try {
			this.call.accept(number);
			this.ledger.accept(new Entry(Kind.SUCCEEDED, number));
		}
		catch (RuntimeException ex) {
			long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
			this.ledger.accept(new Entry(Kind.FAILED, String.valueOf(number),
					ex.getClass().getSimpleName() + " after " + seconds + " s, caused by "
							+ NestedExceptionUtils.getMostSpecificCause(ex).getClass().getSimpleName()));
		}
	}

	/** Stops the load, and waits until every call has ended. */
	@Override
	public void close() {
		shutDown(this.clock);
		shutDown(this.users);
	}

	private static void shutDown(ExecutorService executor) {
		executor.shutdown();
		try {
			if (!executor.awaitTermination(1, TimeUnit.MINUTES)) {
				throw new IllegalStateException("A call has not ended within a minute");
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException("Interrupted while waiting for the last calls", ex);
		}
	}

}
