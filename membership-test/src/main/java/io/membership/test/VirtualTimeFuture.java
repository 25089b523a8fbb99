package io.membership.test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A future of a node on a {@link VirtualNetwork}. A thread that waits for this future, or
 * for a future derived from it, advances virtual time until the result is available.
 */
final class VirtualTimeFuture<T> extends CompletableFuture<T> {

	/** The maximum virtual time to advance, which is longer than any probe takes. */
	private static final Duration LIMIT = Duration.ofMinutes(10);

	private final VirtualNetwork network;

	private final Supplier<Boolean> isCompleting;

	private volatile boolean completing;

	VirtualTimeFuture(VirtualNetwork network) {
		this.network = network;
		this.isCompleting = () -> this.completing;
	}

	private VirtualTimeFuture(VirtualTimeFuture<?> origin) {
		this.network = origin.network;
		this.isCompleting = origin.isCompleting;
	}

	/**
	 * Completes this future on a real thread. From now on, waiting threads no longer
	 * advance virtual time, because the result is already known.
	 */
	@Override
	public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
		this.completing = true;
		return super.completeAsync(supplier, executor);
	}

	@Override
	public <U> CompletableFuture<U> newIncompleteFuture() {
		return new VirtualTimeFuture<>(this);
	}

	private void advanceTime(Duration limit) {
		this.network.runUntil(() -> isDone() || this.isCompleting.get(), limit);
	}

	@Override
	public T get() throws InterruptedException, ExecutionException {
		advanceTime(LIMIT);
		return super.get();
	}

	@Override
	public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
		advanceTime(Duration.of(timeout, unit.toChronoUnit()));
		if (!isDone() && !this.isCompleting.get()) {
			throw new TimeoutException(
					"The operation did not complete within " + timeout + " " + unit + " of simulated time");
		}
		return super.get(timeout, unit);
	}

	@Override
	public T join() {
		advanceTime(LIMIT);
		return super.join();
	}

}
