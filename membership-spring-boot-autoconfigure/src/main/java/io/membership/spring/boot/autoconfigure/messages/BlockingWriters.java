package io.membership.spring.boot.autoconfigure.messages;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.membership.concurrent.ErrorReporter;
import io.membership.concurrent.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Runs the turns of streams whose writes can block. A few threads serve all healthy
 * clients. While turns wait, a periodic check adds threads for those that are blocked,
 * and closes the slowest streams once the threads have reached their bound. Time is
 * counted in checks, so that a pause of the process makes no client look slow.
 * Thread-safe.
 */
final class BlockingWriters {

	private static final int BASE_THREADS = 4;

	private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

	/** Only a turn that has seen two checks has certainly lasted a whole interval. */
	private static final int CHECKS_UNTIL_BLOCKED = 2;

	private static final int CHECKS_UNTIL_EVICTION = 10;

	private static final int MAX_EVICTIONS_PER_CHECK = 16;

	private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

	private static final String CONTEXT = "a server-sent event stream";

	private final ErrorReporter errors = new ErrorReporter(() -> {
	});

	private final Deque<Turn> waiting = new ArrayDeque<>();

	/** The longest turn comes first. */
	private final Map<Thread, Turn> running = new LinkedHashMap<>();

	private final BiConsumer<Duration, Runnable> timer;

	private final ThreadPoolExecutor threads;

	private int workers;

	private int blocked;

	private long checks;

	private boolean isCheckScheduled;

	BlockingWriters(int maxThreads, BiConsumer<Duration, Runnable> timer) {
		this.timer = timer;
		this.threads = new ThreadPoolExecutor(0, maxThreads, 1, TimeUnit.MINUTES, new SynchronousQueue<>(),
				Threads.factory("membership-blocking-streams"));
	}

	/** Queues a turn. A turn that throws an {@link Error} runs again. */
	synchronized void execute(Client client, Runnable action) {
		scheduleCheck();
		this.waiting.add(new Turn(client, action, this.checks));
		startWorkers(1);
	}

	private void scheduleCheck() {
		if (!this.isCheckScheduled) {
			this.timer.accept(CHECK_INTERVAL, this::check);
			this.isCheckScheduled = true;
		}
	}

	/** Grows exponentially, because many clients can stall on the same message. */
	private void startWorkers(int wanted) {
		int limit = Math.min(BASE_THREADS * (1 + this.blocked), this.threads.getMaximumPoolSize());
		try {
			for (int i = 0; i < wanted && this.workers < limit; i++) {
				this.threads.execute(() -> this.errors.runLoop(CONTEXT, this::runNext));
				this.workers++;
			}
		}
		catch (RejectedExecutionException | OutOfMemoryError ex) {
			// No thread is available yet, and the next check tries again
		}
	}

	private boolean runNext() {
		Turn turn = take();
		if (turn == null) {
			return false;
		}
		try {
			turn.action.run();
		}
		catch (Error ex) {
			this.timer.accept(RETRY_DELAY, () -> execute(turn.client, turn.action));
			throw ex;
		}
		return true;
	}

	private synchronized @Nullable Turn take() {
		this.running.remove(Thread.currentThread());
		// An interrupt concerns only the previous turn
		Thread.interrupted();
		Turn turn = this.waiting.peek();
		if (turn == null) {
			this.workers--;
			return null;
		}
		turn.since = this.checks;
		this.running.put(Thread.currentThread(), turn);
		return this.waiting.remove();
	}

	private void check() {
		List<Client> slowest;
		synchronized (this) {
			this.isCheckScheduled = false;
			this.checks++;
			this.blocked = (int) this.running.entrySet()
				.stream()
				.filter((each) -> isBlocked(each.getKey(), each.getValue()))
				.count();
			if (this.waiting.isEmpty()) {
				return;
			}
			scheduleCheck();
			startWorkers(this.waiting.size());
			slowest = findClientsToEvict();
		}
		for (Client client : slowest) {
			client.evict();
			interrupt(client);
		}
	}

	/** A runnable thread more likely waits for a processor than in native code. */
	private boolean isBlocked(Thread thread, Turn turn) {
		return hasLasted(turn, CHECKS_UNTIL_BLOCKED)
				&& (thread.getState() != Thread.State.RUNNABLE || hasLasted(turn, CHECKS_UNTIL_EVICTION));
	}

	private List<Client> findClientsToEvict() {
		if (this.running.size() < this.threads.getMaximumPoolSize()
				|| !hasLasted(this.waiting.element(), CHECKS_UNTIL_EVICTION)) {
			return List.of();
		}
		return this.running.values()
			.stream()
			.filter((turn) -> hasLasted(turn, CHECKS_UNTIL_EVICTION) && !turn.client.isClosed())
			.limit(Math.min(this.waiting.size(), MAX_EVICTIONS_PER_CHECK))
			.map((turn) -> turn.client)
			.toList();
	}

	private boolean hasLasted(Turn turn, int count) {
		return this.checks - turn.since >= count;
	}

	/** Makes a client's current write fail, if the server reacts to interrupts. */
	private synchronized void interrupt(Client client) {
		this.running.forEach((thread, turn) -> {
			if (turn.client.equals(client)) {
				thread.interrupt();
			}
		});
	}

	/** Ends the threads after they have run the waiting turns. */
	void shutdown() {
		this.threads.shutdown();
	}

	/** The stream for which a turn writes. */
	interface Client {

		boolean isClosed();

		/** Closes the stream, because others need its thread. */
		void evict();

	}

	private static final class Turn {

		private final Client client;

		private final Runnable action;

		/** The number of checks when the turn began to wait or to run. */
		private long since;

		Turn(Client client, Runnable action, long since) {
			this.client = client;
			this.action = action;
			this.since = since;
		}

	}

}
