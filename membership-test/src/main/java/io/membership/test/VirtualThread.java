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
 * The thread of one node on a {@link VirtualNetwork}: whoever lets time pass, or wishes
 * something of the node, becomes it for as long as that takes. Guarded by the lock of the
 * network.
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
		// Whoever lets time pass is this thread
	}

	@Override
	public boolean isCurrentThread() {
		return this.network.current() == this;
	}

	/** Runs it now, but what a node does already is done first. */
	@Override
	public void execute(Runnable task) {
		if (this.ended) {
			throw new RejectedExecutionException("The node has ended");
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

	/** Of a host that was suspended meanwhile, the clock is not there yet. */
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

	/** What arrives meanwhile is read first, as on a real host. */
	private void turnUnlessFrozen(Runnable task) {
		if (this.host.isFrozen()) {
			this.late.add(task);
		}
		else {
			turn(task);
		}
	}

	/** Does what it missed, first of all the reading. */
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

	/** Whatever a task throws, the node goes on. */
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
