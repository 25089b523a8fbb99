package io.membership.spring.boot.autoconfigure.cache;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.cache.Cache;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.util.ClassUtils;

/**
 * Evicts cache entries with a bounded wait, for callers that must not block: the receiver
 * of remote evictions and committing transactions.
 * <p>
 * In most caches, an eviction waits for a running load of the same key, and that load may
 * hang. Each eviction therefore runs on a separate thread. If it does not finish in time,
 * it becomes overdue, and its entries are hidden from readers until it finishes. A
 * failing eviction does not affect other evictions. Thread-safe.
 */
final class Evictor {

	private static final Logger logger = LoggerFactory.getLogger(Evictor.class);

	/** How long the caller waits before an eviction becomes overdue. */
	private static final Duration PATIENCE = Duration.ofMillis(100);

	/** How long an eviction may be overdue before a warning is logged. */
	private static final Duration LONG = Duration.ofSeconds(5);

	/**
	 * The maximum number of overdue evictions per cache, each of which holds a thread.
	 * Beyond this limit, the whole cache is cleared, which takes one more thread.
	 */
	static final int MOST_OVERDUE = 8;

	private final ExecutorService threads;

	private final Function<Duration, Executor> later;

	private final MeshTracing tracing;

	private final Map<Entries, Eviction> running = new HashMap<>();

	private final Map<Entries, Eviction> overdue = new ConcurrentHashMap<>();

	/** The caches whose last eviction failed and has been logged. */
	private final Set<Entries> failing = ConcurrentHashMap.newKeySet();

	/**
	 * Creates an evictor, which starts threads on demand.
	 * @param later returns an executor that runs tasks after the given delay
	 */
	Evictor(Function<Duration, Executor> later, MeshTracing tracing) {
		CustomizableThreadFactory factory = new CustomizableThreadFactory("membership-cache-");
		factory.setDaemon(true);
		// After shutdown, a committing transaction runs its eviction on its own thread
		this.threads = new ThreadPoolExecutor(0, Integer.MAX_VALUE, LONG.toSeconds(), TimeUnit.SECONDS,
				new SynchronousQueue<>(), factory, (task, ended) -> task.run());
		this.later = later;
		this.tracing = tracing;
	}

	/**
	 * Evicts entries and returns once they are removed or hidden.
	 * @param removal removes the entries passed to it, which may be the whole cache
	 */
	void evict(Entries entries, Consumer<Entries> removal) {
		Eviction eviction;
		boolean isNew;
		synchronized (this) {
			Entries affected = (this.running.containsKey(entries) || hasRoom(entries.all())) ? entries : entries.all();
			isNew = !this.running.containsKey(affected);
			eviction = this.running.computeIfAbsent(affected, Eviction::new);
			eviction.next = removal;
			// Later readers must not share a load that started before this eviction
			eviction.loads.clear();
			if (this.overdue.containsKey(affected)) {
				return;
			}
		}
		if (isNew) {
			begin(eviction);
		}
		if (!eviction.await()) {
			hide(eviction);
		}
	}

	private boolean hasRoom(Entries cache) {
		return this.overdue.keySet().stream().map(Entries::all).filter(cache::equals).count() < MOST_OVERDUE;
	}

	private void begin(Eviction eviction) {
		try {
			this.threads.execute(this.tracing.carry(eviction));
		}
		catch (OutOfMemoryError ex) {
			// No thread can be created, so evict on the calling thread
			eviction.run();
		}
	}

	private synchronized void hide(Eviction eviction) {
		if (eviction.done.getCount() > 0 && this.overdue.putIfAbsent(eviction.entries, eviction) == null) {
			this.later.apply(LONG).execute(eviction::nameIfWaiting);
		}
	}

	/**
	 * Returns the overdue eviction that covers an entry, or {@code null} if there is
	 * none.
	 */
	@Nullable Eviction hiding(Entries entry) {
		if (this.overdue.isEmpty()) {
			return null;
		}
		Eviction ofAll = this.overdue.get(entry.all());
		return (ofAll != null) ? ofAll : this.overdue.get(entry);
	}

	/** Logs a failed eviction, only once per cache until an eviction succeeds again. */
	void failed(Entries entries, Throwable failure) {
		this.tracing.failed(failure);
		if (this.failing.add(entries.all())) {
			logger.error("A cache eviction failed, so the cache may keep stale values: cache={} manager={}",
					entries.cache(), ClassUtils.getUserClass(entries.manager()).getName(), failure);
		}
	}

	void close() {
		this.threads.shutdown();
	}

	/**
	 * Identifies one cache entry, or all entries of a cache if the key is {@code null}.
	 * The cache is identified by name, because a manager may return a new object for the
	 * same cache on each call.
	 */
	record Entries(Object manager, String cache, @Nullable Object key) {

		Entries all() {
			return new Entries(this.manager, this.cache, null);
		}

	}

	/**
	 * A running eviction. It repeats the removal if the same entries are evicted again
	 * while it runs.
	 */
	final class Eviction implements Runnable {

		private final Entries entries;

		private final CountDownLatch done = new CountDownLatch(1);

		private final Map<Object, FutureTask<?>> loads = new ConcurrentHashMap<>();

		private @Nullable Consumer<Entries> next;

		private Eviction(Entries entries) {
			this.entries = entries;
		}

		@Override
		public void run() {
			for (Consumer<Entries> removal = take(); removal != null; removal = take()) {
				try {
					removal.accept(this.entries);
					Evictor.this.failing.remove(this.entries.all());
				}
				catch (Throwable ex) {
					failed(this.entries, ex);
				}
			}
		}

		private @Nullable Consumer<Entries> take() {
			synchronized (Evictor.this) {
				Consumer<Entries> taken = this.next;
				this.next = null;
				if (taken == null) {
					Evictor.this.running.remove(this.entries);
					Evictor.this.overdue.remove(this.entries);
					this.done.countDown();
				}
				return taken;
			}
		}

		private boolean await() {
			try {
				return this.done.await(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				return false;
			}
		}

		private void nameIfWaiting() {
			if (this.done.getCount() > 0) {
				logger.warn(
						"A cache eviction is blocked, probably by a hanging load. Until it finishes, {}"
								+ " bypasses the cache. Give the load a timeout: cache={}",
						(this.entries.key() != null) ? "the evicted key" : "every key", this.entries.cache());
			}
		}

		/**
		 * Loads a hidden value, bypassing the cache. Concurrent callers share one load.
		 */
		@SuppressWarnings("unchecked") // a cache cannot check its value types
		<T> @Nullable T load(Object key, Callable<T> loader) {
			FutureTask<?> load = this.loads.computeIfAbsent(key, (same) -> new FutureTask<>(loader));
			try {
				load.run();
				return (T) load.get();
			}
			catch (ExecutionException ex) {
				throw new Cache.ValueRetrievalException(key, loader, ex.getCause());
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				throw new Cache.ValueRetrievalException(key, loader, ex);
			}
			finally {
				this.loads.remove(key, load);
			}
		}

	}

}
