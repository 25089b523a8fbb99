package io.membership.test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The future that a node on a {@link VirtualNetwork} returns from an asynchronous call,
 * such as a probe. The node makes progress only while virtual time advances, so an
 * ordinary future would block forever. In this class, {@code get} and {@code join}
 * advance virtual time until the node has produced the result. Dependent futures, such as
 * the result of {@code thenApply}, do the same.
 */
final class VirtualTimeFuture<T> extends CompletableFuture<T> {

	/**
	 * The maximum virtual time by which {@code get()} and {@code join()} advance the
	 * network. Every probe finishes within this time, unless its host is frozen or has
	 * almost no CPU time.
	 */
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
	 * Records that the node has produced the result, and then completes this future on
	 * the given executor. The application's callbacks run there, so they take turns like
	 * listeners. Until the future completes, {@code get} and {@code join} wait without
	 * advancing virtual time.
	 */
	@Override
	public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
		this.completing = true;
		return super.completeAsync(supplier, (task) -> this.network.listeners().execute(executor, task));
	}

	@Override
	public <U> CompletableFuture<U> newIncompleteFuture() {
		return new VirtualTimeFuture<>(this);
	}

	private void advanceTime(Duration limit) {
		this.network.advanceUntil(() -> isDone() || this.isCompleting.get(), limit);
	}

	/**
	 * After the limit, only another thread can produce the result. That thread may need
	 * an event to run, such as the delivery of a reply.
	 */
	private void awaitResult() {
		advanceTime(LIMIT);
		while (!isDone() && !this.isCompleting.get() && !Thread.currentThread().isInterrupted()) {
			this.network.unlockedBetweenTasks(RealTimeWork::pause);
			advanceTime(Duration.ofNanos(RealTimeWork.STEP_NANOS));
		}
	}

	@Override
	public T get() throws InterruptedException, ExecutionException {
		awaitResult();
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
		awaitResult();
		return super.join();
	}

}
