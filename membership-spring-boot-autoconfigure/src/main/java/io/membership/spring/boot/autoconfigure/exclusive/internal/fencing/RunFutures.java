package io.membership.spring.boot.autoconfigure.exclusive.internal.fencing;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

/**
 * The incomplete futures that the methods of one run have returned. The run lasts until
 * they have completed. Confined to the run's thread, which is first the caller's, and
 * then the one that waits for the futures.
 */
public final class RunFutures {

	private final Queue<Future<?>> futures = new ArrayDeque<>(0);

	private @Nullable Result result;

	/** Adds the future of a nested call, whose failure is left to its caller. */
	public void add(Future<?> future) {
		// A long loop of nested calls must not keep all of their results
		while (!this.futures.isEmpty() && this.futures.element().isDone()) {
			this.futures.remove();
		}
		this.futures.add(future);
	}

	/**
	 * Adds the future of the call that has begun the run.
	 * @return a future that completes in the same way, but only after the run's end, so
	 * that a caller that waits for it finds the lock free for its next call
	 */
	public Future<?> addResult(Future<?> future) {
		add(future);
		this.result = new Result(future);
		return this.result;
	}

	public boolean mustBeAwaited() {
		return this.result != null || !this.futures.stream().allMatch(Future::isDone);
	}

	/**
	 * Waits for all futures. An interrupt, which the time limit sends, cancels them.
	 * @return the failure of the run, or {@code null}
	 */
	public @Nullable Throwable await() {
		try {
			for (Future<?> future : this.futures) {
				Throwable _ = awaitFailure(future);
			}
			return (this.result != null) ? awaitFailure(this.result.original) : null;
		}
		catch (InterruptedException ex) {
			this.futures.forEach((future) -> future.cancel(true));
			return ex;
		}
	}

	private static @Nullable Throwable awaitFailure(Future<?> future) throws InterruptedException {
		try {
			future.get();
			return null;
		}
		catch (ExecutionException ex) {
			return (ex.getCause() != null) ? ex.getCause() : ex;
		}
		catch (RuntimeException ex) {
			return ex;
		}
	}

	/**
	 * Completes the caller's future, after the run's end.
	 * @param failure replaces the outcome of the method's future, unless it is
	 * {@code null}
	 */
	public void completeResult(@Nullable Throwable failure) {
		if (this.result != null && failure != null) {
			this.result.completeExceptionally(failure);
		}
		else if (this.result != null) {
			this.result.copyOutcome();
		}
	}

	/** The caller's view of the method's future. */
	private static final class Result extends CompletableFuture<@Nullable Object> {

		private final Future<?> original;

		Result(Future<?> original) {
			this.original = original;
		}

		@Override
		public boolean cancel(boolean mayInterrupt) {
			this.original.cancel(mayInterrupt);
			return super.cancel(mayInterrupt);
		}

		void copyOutcome() {
			if (this.original instanceof CompletionStage<?> stage) {
				// Only a callback shows whether the exception is wrapped
				stage.handle((value, failure) -> (failure != null) ? completeExceptionally(failure) : complete(value));
				return;
			}
			switch (this.original.state()) {
				case SUCCESS -> complete(this.original.resultNow());
				case FAILED -> completeExceptionally(this.original.exceptionNow());
				case CANCELLED, RUNNING -> completeExceptionally(new CancellationException());
			}
		}

	}

}
