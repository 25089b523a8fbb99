package io.membership.spring.boot.autoconfigure.cache;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.spring.boot.autoconfigure.cache.NonBlockingCacheEvictor.EvictionTarget;
import io.membership.spring.boot.autoconfigure.internal.CurrentTransaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cache.Cache;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Decides when local cache changes are broadcast to the other instances. Outside a
 * transaction, a change is broadcast immediately. Inside a transaction, the change is
 * broadcast after the commit, and not after a rollback. If the outcome of the transaction
 * is unknown, the change is broadcast too, because an unnecessary eviction is harmless. A
 * rollback evicts the changed entries on this instance, because they may hold data that
 * was never committed.
 */
final class CacheEvictionCoordinator
		implements ApplicationListener<AvailabilityChangeEvent<ReadinessState>>, DisposableBean {

	/**
	 * Ends the warm-up of an application that never becomes ready, as with an endless
	 * runner.
	 */
	private static final Duration MAX_WARM_UP = Duration.ofMinutes(5);

	private static final Logger logger = LoggerFactory.getLogger(CacheEvictionCoordinator.class);

	private final CacheEvictionPublisher publisher;

	private final ConfigurableApplicationContext context;

	private final Map<String, CacheLoadTracker> loads = new ConcurrentHashMap<>();

	/** The latest value of each entry that an open blocking transaction has replaced. */
	private final Map<EvictionTarget, CacheReplacement> uncommitted = new ConcurrentHashMap<>();

	private final UncachedLoads uncachedLoads = new UncachedLoads();

	private final Set<String> incompleteWarmUps = ConcurrentHashMap.newKeySet();

	private final Set<String> cachesWithUnsupportedKeys = ConcurrentHashMap.newKeySet();

	private final NonBlockingCacheEvictor evictor;

	private final ThreadLocal<Boolean> broadcastSuppressed = new ThreadLocal<>();

	private volatile boolean hasStarted;

	CacheEvictionCoordinator(CacheEvictionPublisher publisher, NonBlockingCacheEvictor evictor,
			ConfigurableApplicationContext context) {
		this.context = context;
		this.publisher = publisher;
		this.evictor = evictor;
	}

	NonBlockingCacheEvictor evictor() {
		return this.evictor;
	}

	UncachedLoads uncachedLoads() {
		return this.uncachedLoads;
	}

	CacheLoadTracker loads(String cache) {
		CacheLoadTracker known = this.loads.get(cache);
		return (known != null) ? known : this.loads.computeIfAbsent(cache, (name) -> new CacheLoadTracker());
	}

	/** Only a context that {@code SpringApplication} has started has runners. */
	boolean isWarmingUp() {
		return !this.hasStarted && !this.context.isClosed()
				&& (!this.context.isRunning() || (this.context.containsLocalBean("springApplicationArguments")
						&& System.currentTimeMillis() - this.context.getStartupDate() < MAX_WARM_UP.toMillis()));
	}

	void onValueRejected(String cache) {
		if (isWarmingUp() && this.incompleteWarmUps.add(cache)) {
			logger.info("The warm-up of a cache omits values that may be older than an eviction: cache={}. They are "
					+ "loaded at their next use.", cache);
		}
	}

	/**
	 * Records that startup is complete when the application starts to accept traffic.
	 * <p>
	 * During startup, application runners and {@code ApplicationReadyEvent} listeners may
	 * preload caches. Preloading must not be mistaken for a data change.
	 * {@link #isCallerWriting} therefore returns {@code false} until startup is complete.
	 */
	@Override
	public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
		if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
			this.hasStarted = true;
		}
	}

	/**
	 * Returns whether the caller may be changing data: startup is complete, and the
	 * caller is in a read-write transaction.
	 */
	boolean isCallerWriting() {
		return this.hasStarted && CurrentTransaction.isWritable();
	}

	/**
	 * Tells the other instances to evict a key whose value this instance has replaced.
	 * Inside a transaction, the message waits for the commit.
	 * <p>
	 * The outcome of the transaction may be unknown, for example if the commit throws.
	 * The new value may then be wrong, so this instance evicts the key too.
	 */
	void onReplaced(Cache cache, EvictionTarget entry, CacheReplacement replacement) {
		if (!CurrentTransaction.exists()) {
			broadcast(entry);
			return;
		}
		this.uncommitted.put(entry, replacement);
		CurrentTransaction.afterCommit(this, () -> {
			loads(entry.cache()).onEviction(entry.key(), false);
			CacheReplacement latest = this.uncommitted.getOrDefault(entry, replacement);
			this.uncommitted.remove(entry, replacement);
			if (latest.isDisplaced()) {
				evictLocally(cache, entry);
			}
			broadcast(entry);
		});
		CurrentTransaction.unlessCommitted(() -> {
			this.uncommitted.remove(entry, replacement);
			evictUncommitted(cache, entry);
		});
		CurrentTransaction.ifOutcomeUnknown(() -> evictEverywhere(cache, entry));
	}

	/**
	 * Broadcasts an eviction that has just happened locally. Inside a transaction, the
	 * broadcast waits for the commit, and the local eviction is repeated at that time.
	 * The repetition is needed because other threads may cache the old value again before
	 * the commit.
	 */
	void onEvicted(Cache cache, EvictionTarget entries) {
		if (isBroadcastSuppressed()) {
			return;
		}
		if (CurrentTransaction.exists()) {
			Runnable eviction = () -> evictEverywhere(cache, entries);
			CurrentTransaction.afterCommit(this, eviction);
			CurrentTransaction.unlessCommitted(() -> evictUncommitted(cache, entries));
			CurrentTransaction.ifOutcomeUnknown(eviction);
		}
		else {
			broadcast(entries);
		}
	}

	/**
	 * Repeats a change at the end of its reactive transaction. The calling thread may be
	 * an event loop, which should not wait for another thread. It does so only if a
	 * loader can block the eviction, because that loader may need the same event loop.
	 * @param committed the value that may stay cached, if any
	 */
	void afterReactiveTransaction(Cache cache, EvictionTarget entries, @Nullable CacheReplacement committed) {
		CacheLoadTracker tracker = loads(entries.cache());
		tracker.onEviction(entries.key(), false);
		if (committed == null || committed.isDisplaced()) {
			if (tracker.hasRunLoader()) {
				evictLocally(cache, entries);
			}
			else {
				this.evictor.evictOnCallingThread(entries, (affected) -> remove(cache, affected));
			}
		}
		broadcast(entries);
	}

	private void evictUncommitted(Cache cache, EvictionTarget entries) {
		if (!CacheInspector.isTransactionAware(cache)) {
			evictLocally(cache, entries);
		}
	}

	private void evictEverywhere(Cache cache, EvictionTarget entries) {
		loads(entries.cache()).onEviction(entries.key(), false);
		evictLocally(cache, entries);
		broadcast(entries);
	}

	/** Evicts entries from the local cache without broadcasting. */
	void evictLocally(Cache cache, EvictionTarget entries) {
		this.evictor.evict(entries, (affected) -> remove(cache, affected));
	}

	/**
	 * Calls {@code evict} instead of {@code evictIfPresent}. In an asynchronous cache,
	 * {@code evictIfPresent} would block while the key's value is being loaded.
	 */
	private void remove(Cache cache, EvictionTarget entries) {
		Object key = entries.key();
		runWithoutBroadcast((key != null) ? () -> cache.evict(key) : cache::invalidate);
	}

	void broadcast(EvictionTarget entries) {
		Object key = entries.key();
		Object encoded = (key != null) ? CacheKeyCodec.encode(key) : null;
		if (key != null && encoded == null && this.cachesWithUnsupportedKeys.add(entries.cache())) {
			logger.warn("An evicted key cannot be sent, so other instances clear the whole cache: cache={} keyType={}. "
					+ "Use a String, Integer, Long, Boolean, UUID or LocalDate as the key, or several non-null "
					+ "parameters of these types.", entries.cache(), key.getClass().getName());
		}
		this.publisher.add(entries.cache(), (staleKeys) -> staleKeys.add(encoded));
	}

	boolean isBroadcastSuppressed() {
		return this.broadcastSuppressed.get() != null;
	}

	/**
	 * Runs a cache change with broadcasting suppressed on this thread. The changed cache
	 * may wrap another cache that also broadcasts its evictions, and that inner cache
	 * must not broadcast the change again.
	 */
	void runWithoutBroadcast(Runnable change) {
		boolean wasSuppressed = isBroadcastSuppressed();
		this.broadcastSuppressed.set(true);
		try {
			change.run();
		}
		finally {
			if (!wasSuppressed) {
				this.broadcastSuppressed.remove();
			}
		}
	}

	@Override
	public void destroy() {
		this.evictor.close();
	}

}
