package io.membership.test;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Calls a node's listeners as an event of the simulation, after the protocol task that
 * caused the call has finished. A listener must not block, because that would stop the
 * whole simulation.
 */
final class InlineListenerExecutor extends AbstractExecutorService {

	private final VirtualNetwork network;

	private final LongSupplier delayNanos;

	private final Executor threads;

	private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();

	private volatile boolean stopped;

	/**
	 * @param threads runs the calls before the simulation's next event
	 */
	InlineListenerExecutor(VirtualNetwork network, LongSupplier delayNanos, Executor threads) {
		this.network = network;
		this.delayNanos = delayNanos;
		this.threads = threads;
	}

	@Override
	public void execute(Runnable call) {
		if (this.stopped) {
			throw new RejectedExecutionException("The simulated node has stopped, so it cannot call its listeners");
		}
		this.network.locked(() -> {
			this.network.after(this.delayNanos.getAsLong(), this::startCalls);
			return this.calls.add(call);
		});
	}

	private void startCalls() {
		if (!this.calls.isEmpty()) {
			this.threads.execute(this::callAll);
		}
	}

	private boolean callAll() {
		for (Runnable call = this.calls.poll(); call != null; call = this.calls.poll()) {
			call.run();
		}
		return this.stopped;
	}

	@Override
	public void shutdown() {
		this.stopped = true;
	}

	@Override
	public List<Runnable> shutdownNow() {
		shutdown();
		return this.network.locked(() -> {
			List<Runnable> pending = List.copyOf(this.calls);
			this.calls.clear();
			return pending;
		});
	}

	@Override
	public boolean isShutdown() {
		return this.stopped;
	}

	@Override
	public boolean isTerminated() {
		return this.stopped && this.network.locked(this.calls::isEmpty);
	}

	@Override
	public boolean awaitTermination(long timeout, TimeUnit unit) {
		return this.network.locked(this::callAll);
	}

}
