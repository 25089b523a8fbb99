package io.membership.test;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.membership.net.DatagramPort;
import io.membership.net.LifelinePort;
import io.membership.net.ProtocolThread;
import io.membership.net.RefusalDetector;
import io.membership.net.StreamPort;
import io.membership.swim.Cancellable;

/**
 * The protocol thread of one node on a {@link VirtualNetwork}. No real thread exists:
 * tasks run on the thread that advances virtual time or calls the node's API. Guarded by
 * the network's lock.
 */
final class VirtualThread implements ProtocolThread {

	private static final long SHORTEST_PAUSE_AFTER_FAILURE = Duration.ofMillis(10).toNanos();

	private final VirtualNetwork network;

	private final VirtualHost host;

	private final Runnable afterEachTurn;

	private final Consumer<Throwable> onError;

	private final List<Runnable> readers = new ArrayList<>();

	private final Queue<Runnable> late = new ArrayDeque<>();

	private volatile boolean ended;

	VirtualThread(VirtualNetwork network, VirtualHost host, Runnable afterEachTurn, Consumer<Throwable> onError) {
		this.network = network;
		this.host = host;
		this.afterEachTurn = afterEachTurn;
		this.onError = onError;
	}

	@Override
	public void start() {
		// There is no real thread to start
	}

	@Override
	public boolean isCurrentThread() {
		return this.network.current() == this;
	}

	/**
	 * Runs the task immediately, or after the current task if the caller is already
	 * running a node's task.
	 */
	@Override
	public void execute(Runnable task) {
		if (this.ended) {
			throw new RejectedExecutionException("The node has stopped");
		}
		this.network.locked(() -> {
			if (this.network.current() != null) {
				this.network.after(0, () -> turn(task));
			}
			else {
				turn(task);
			}
			return true;
		});
	}

	@Override
	public Cancellable schedule(Duration delay, Runnable task) {
		Timer timer = new Timer(task, delay.toNanos());
		this.network.locked(() -> {
			timer.begin(0);
			return true;
		});
		return timer;
	}

	/**
	 * Runs a timer that is due. If the host was suspended meanwhile, its monotonic clock
	 * lags behind, and the timer is rescheduled.
	 */
	private void expire(Timer timer, long due) {
		long left = due - this.host.nanoTime();
		if (this.host.isFrozen()) {
			this.late.add(() -> expire(timer, due));
		}
		else if (left > 0) {
			this.network.after(left, () -> expire(timer, due));
		}
		else {
			turn(timer);
		}
	}

	/** Runs a task, or defers it while the host is frozen. */
	private void turnUnlessFrozen(Runnable task) {
		if (this.host.isFrozen()) {
			this.late.add(task);
		}
		else {
			turn(task);
		}
	}

	/**
	 * Resumes after a pause. Reads the buffered packets before running the deferred
	 * tasks, as a real node does.
	 */
	void catchUp() {
		this.readers.forEach(this::turn);
		for (Runnable task = this.late.poll(); task != null; task = this.late.poll()) {
			turn(task);
		}
	}

	private void turn(Runnable task) {
		if (this.ended) {
			return;
		}
		VirtualThread before = this.network.current();
		this.network.become(this);
		try {
			guarded(task);
			guarded(this.afterEachTurn);
		}
		finally {
			this.network.become(before);
		}
	}

	/** Runs a task and reports any error, so that the node keeps running. */
	private void guarded(Runnable task) {
		try {
			task.run();
		}
		catch (Throwable ex) {
			this.onError.accept(ex);
		}
	}

	@Override
	public void register(DatagramPort port, Runnable whenReadable) {
		this.network.locked(() -> {
			this.readers.add(whenReadable);
			((VirtualPort) port).listen(() -> {
				if (!this.host.isFrozen()) {
					turn(whenReadable);
				}
			});
			return true;
		});
	}

	@Override
	public void close(DatagramPort port) {
		port.close();
	}

	@Override
	public StreamPort createStreams(Predicate<InetAddress> isAllowed) {
		return new VirtualStreams(this.network, this::turnUnlessFrozen, isAllowed);
	}

	@Override
	public RefusalDetector createRefusalDetector() {
		return new VirtualRefusalDetector(this.network, this::turnUnlessFrozen);
	}

	@Override
	public LifelinePort createLifelines(Predicate<InetAddress> isAllowed) {
		return this.network.lifelines().port(this::turnUnlessFrozen, isAllowed);
	}

	@Override
	public void close() {
		this.network.locked(() -> {
			this.ended = true;
			this.host.ended(this);
			return true;
		});
	}

	private final class Timer implements Runnable, Cancellable {

		private final long delayNanos;

		private Runnable task;

		Timer(Runnable task, long delayNanos) {
			this.task = task;
			this.delayNanos = delayNanos;
		}

		void begin(long shortestNanos) {
			long wait = Math.max(shortestNanos, this.delayNanos);
			long due = VirtualThread.this.host.nanoTime() + wait;
			VirtualThread.this.network.after(wait, () -> expire(this, due));
		}

		@Override
		public void run() {
			try {
				this.task.run();
			}
			catch (VirtualMachineError ex) {
				begin(SHORTEST_PAUSE_AFTER_FAILURE);
				throw ex;
			}
		}

		@Override
		public void cancel() {
			this.task = () -> {
			};
		}

	}

}
