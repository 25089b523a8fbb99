package io.membership.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.membership.swim.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * One node's share of an {@link EventLoop}, which may be dedicated or shared with other
 * nodes. The node's sockets, timers and tasks run on the loop's thread, and their errors
 * do not affect other nodes.
 */
final class EventLoopTenant implements ProtocolThread {

	private final EventLoop loop;

	private final boolean isAlone;

	private final Runnable afterEachTurn;

	private final Consumer<Throwable> onError;

	private volatile Runnable lastWords = () -> {
	};

	/** Tasks that were submitted before {@link #start()}. */
	private final List<EventLoop.Task> early = new ArrayList<>();

	private volatile boolean started;

	private volatile boolean closed;

	/** Whether this tenant ran a task in the loop's current iteration. */
	private boolean inTurn;

	/** The next element in the loop's linked list of active tenants. */
	private @Nullable EventLoopTenant before;

	/** Whether this tenant was removed from the loop. */
	private volatile boolean gone;

	private EventLoopTenant(EventLoop loop, boolean isAlone, Runnable afterEachTurn, Consumer<Throwable> onError) {
		this.loop = loop;
		this.isAlone = isAlone;
		this.afterEachTurn = afterEachTurn;
		this.onError = onError;
	}

	/**
	 * Creates a tenant with a dedicated loop, which starts and stops with the tenant.
	 * @param threadName the name of the thread
	 * @param afterEachTurn called on the thread after each iteration that ran a task of
	 * this tenant
	 * @param onError called on the thread with any exception from a task; the loop
	 * continues
	 */
	static EventLoopTenant alone(String threadName, Runnable afterEachTurn, Consumer<Throwable> onError) {
		return new EventLoopTenant(new EventLoop(threadName), true, afterEachTurn, onError);
	}

	/**
	 * Creates a tenant of a running, shared loop. The callbacks are those of
	 * {@link #alone}.
	 */
	static EventLoopTenant of(EventLoop loop, Runnable afterEachTurn, Consumer<Throwable> onError) {
		return new EventLoopTenant(loop, false, afterEachTurn, onError);
	}

	@Override
	public void start() {
		this.loop.admit(this);
		if (this.isAlone) {
			this.loop.start();
		}
		synchronized (this.early) {
			this.early.forEach(this.loop::execute);
			this.early.clear();
			this.started = true;
		}
	}

	@Override
	public void whenDismissed(Runnable work) {
		this.lastWords = work;
	}

	void dismiss() {
		try {
			call(() -> run(this.lastWords));
		}
		catch (RejectedExecutionException ex) {
			// The tenant was closed concurrently
		}
	}

	@Override
	public boolean isClosed() {
		return this.closed || this.loop.isClosed();
	}

	@Override
	public boolean isCurrentThread() {
		return this.loop.isCurrentThread();
	}

	@Override
	public void execute(Runnable work) {
		EventLoop.Task task = new EventLoop.Task(this, work);
		if (this.closed) {
			throw new RejectedExecutionException("This node is closed");
		}
		if (isEarly(task)) {
			return;
		}
		this.loop.execute(task);
		if (this.closed && this.loop.withdraw(task)) {
			throw new RejectedExecutionException("This node was closed while the task was being submitted");
		}
	}

	private boolean isEarly(EventLoop.Task task) {
		if (this.started) {
			return false;
		}
		synchronized (this.early) {
			return !this.started && this.early.add(task);
		}
	}

	@Override
	public Cancellable schedule(Duration delay, Runnable work) {
		return this.loop.schedule(delay, new EventLoop.Task(this, work));
	}

	@Override
	public void register(DatagramPort port, Runnable whenReadable) {
		UdpSocket socket = (UdpSocket) port;
		socket.readInto(this.loop.buffer());
		DatagramChannel channel = socket.channel();
		if (isCurrentThread()) {
			register(channel, whenReadable);
		}
		else {
			execute(() -> register(channel, whenReadable));
		}
	}

	/**
	 * Runs a task whenever a channel is readable. Must be called on the loop's thread.
	 */
	void register(DatagramChannel channel, Runnable whenReadable) {
		register(channel, SelectionKey.OP_READ, whenReadable);
	}

	/**
	 * Runs a task whenever a channel is ready for the given operations. Must be called on
	 * the loop's thread.
	 */
	void register(SelectableChannel channel, int operations, Runnable whenReady) {
		try {
			this.loop.register(channel, operations, new EventLoop.Task(this, whenReady));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void close(DatagramPort port) {
		port.close();
		try {
			this.loop.deregisterClosed();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public StreamPort createStreams(Predicate<InetAddress> isAllowed) {
		return new TcpStreams(this, isAllowed);
	}

	@Override
	public RefusalDetector createRefusalDetector() {
		return new IcmpRefusalDetector(this);
	}

	@Override
	public LifelinePort createLifelines(Predicate<InetAddress> isAllowed) {
		return new TcpLifelines(this, isAllowed, LifelinePort.PATIENCE);
	}

	@Override
	public void close() {
		boolean wasClosed = this.closed;
		this.closed = true;
		if (this.isAlone) {
			this.loop.close();
		}
		else if (this.started && !wasClosed) {
			moveOut();
		}
	}

	/**
	 * Removes this node's channels and timers from a shared loop, which keeps running.
	 */
	private void moveOut() {
		Call<Boolean> leaving = new Call<>(this::evict);
		try {
			this.loop.execute(new EventLoop.Task(this, leaving));
		}
		catch (RejectedExecutionException ex) {
			// The loop is already closed, and so are its channels
			return;
		}
		if (!isCurrentThread()) {
			leaving.await();
		}
	}

	private boolean evict() {
		this.gone = true;
		try {
			this.loop.evict(this);
		}
		catch (IOException ex) {
			tell(ex);
		}
		return true;
	}

	// Methods for the event loop

	boolean isGone() {
		return this.gone;
	}

	boolean isInTurn() {
		return this.inTurn;
	}

	/**
	 * Marks this tenant as active in the current iteration and links it to the previously
	 * active tenant.
	 */
	void enterTurn(@Nullable EventLoopTenant another) {
		this.before = another;
		this.inTurn = true;
	}

	/** Marks this tenant as inactive, and returns the next tenant in the list. */
	@Nullable EventLoopTenant leaveTurn() {
		EventLoopTenant another = this.before;
		this.before = null;
		this.inTurn = false;
		return another;
	}

	void endTurn() {
		run(this.afterEachTurn);
	}

	/**
	 * Runs a task and reports any error instead of throwing it.
	 * @return {@code false} if the task should be retried, because it ran out of memory
	 * or stack
	 */
	boolean run(Runnable work) {
		try {
			work.run();
			return true;
		}
		catch (Throwable ex) {
			tell(ex);
			return !(ex instanceof VirtualMachineError);
		}
	}

	void tell(Throwable error) {
		try {
			this.onError.accept(error);
		}
		catch (Throwable ex) {
			// The error handler failed too, and the thread must keep running
		}
	}

}
