package io.membership.spring.boot.autoconfigure.sharding;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * Saves and unloads the keys of one job, a few at a time, so that the application still
 * gets connections to the database. Thread-safe.
 */
final class SaveWorkers {

	private static final int NORMAL_WORKERS = 16;

	private static final int URGENT_WORKERS = 64;

	private final Deque<String> waiting = new ArrayDeque<>();

	private final Set<String> failed = new LinkedHashSet<>();

	private final Executor executor;

	private final Consumer<String> visit;

	private int limit = NORMAL_WORKERS;

	private int workers;

	SaveWorkers(Executor executor, Consumer<String> visit) {
		this.executor = executor;
		this.visit = visit;
	}

	/** Adds keys for which another instance may wait. */
	void addFirst(Collection<String> keys) {
		add(keys, this.waiting::addFirst);
	}

	void addLast(Collection<String> keys) {
		add(keys, this.waiting::addLast);
	}

	/**
	 * Uses more workers for the rest of a move that might not end in time. That happens
	 * if the database has become slower since the backlog was admitted.
	 */
	void adapt(boolean isMoving, boolean isTooSlow) {
		synchronized (this) {
			if (!isMoving || isTooSlow) {
				this.limit = isMoving ? URGENT_WORKERS : NORMAL_WORKERS;
			}
		}
		addLast(List.of());
	}

	private void add(Collection<String> keys, Consumer<String> queue) {
		int started;
		synchronized (this) {
			keys.forEach(queue);
			started = Math.clamp(this.limit - (long) this.workers, 0, this.waiting.size());
			this.workers += started;
		}
		for (int i = 0; i < started; i++) {
			this.executor.execute(this::work);
		}
	}

	private void work() {
		for (String key = next(); key != null; key = next()) {
			this.visit.accept(key);
		}
	}

	private synchronized @Nullable String next() {
		String key = (this.workers <= this.limit) ? this.waiting.poll() : null;
		this.workers -= (key == null) ? 1 : 0;
		return key;
	}

	synchronized void onFailed(String key) {
		this.failed.add(key);
	}

	void retryFailed() {
		List<String> keys;
		synchronized (this) {
			keys = List.copyOf(this.failed);
			this.failed.clear();
		}
		addLast(keys);
	}

}
