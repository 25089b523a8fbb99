package io.membership.spring.boot.autoconfigure.cache;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import com.github.benmanes.caffeine.cache.Policy;
import io.membership.spring.boot.autoconfigure.cache.NonBlockingCacheEvictor.Eviction;
import io.membership.spring.boot.autoconfigure.cache.NonBlockingCacheEvictor.EvictionTarget;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.AbstractCacheInvoker;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.support.NullValue;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.util.ClassUtils;

/**
 * A {@link Cache} decorator that broadcasts evictions and replaced values, so that other
 * instances evict their stale entries.
 * <p>
 * A {@link #put} is broadcast only if it replaces data. Storing a value that was loaded
 * after a cache miss does not replace data. The decision depends on the caller:
 * <ul>
 * <li>A put from {@code @CachePut} is always broadcast.</li>
 * <li>A put from {@code @Cacheable} is never broadcast.</li>
 * <li>A direct call is broadcast if it overwrites a different cached value.</li>
 * <li>A direct call in a read-write transaction is also broadcast, unless a cache miss on
 * the key preceded the call.</li>
 * </ul>
 */
final class EvictionBroadcastingCache implements Cache {

	private static final boolean CAFFEINE_PRESENT = ClassUtils.isPresent("com.github.benmanes.caffeine.cache.Cache",
			EvictionBroadcastingCache.class.getClassLoader());

	/**
	 * The number of stack frames that {@link #isUninterceptedCachePut} searches for
	 * Spring's cache aspect. This depth covers the frames of this class, a few other
	 * cache decorators and the aspect.
	 */
	private static final int MAX_STACK_FRAMES = 16;

	/**
	 * The maximum size of {@link #missedKeys}, the set of keys whose lookup was a cache
	 * miss. A key normally leaves the set when its value is stored. The limit is needed
	 * because an application may look up many keys without ever storing them.
	 */
	private static final int MAX_REMEMBERED_MISSES = 1000;

	private final Object manager;

	private final Cache target;

	private final CacheEvictionCoordinator coordinator;

	private final @Nullable CacheOperation operation;

	private final Set<Object> missedKeys = ConcurrentHashMap.newKeySet(1);

	private volatile boolean wasRead;

	private EvictionBroadcastingCache(Object manager, Cache target, CacheEvictionCoordinator coordinator,
			@Nullable CacheOperation operation) {
		this.manager = manager;
		this.target = target;
		this.coordinator = coordinator;
		this.operation = operation;
	}

	/** Decorates a manager's cache, unless it is already decorated. */
	static EvictionBroadcastingCache of(Object manager, Cache cache, CacheEvictionCoordinator coordinator) {
		return (cache instanceof EvictionBroadcastingCache decorated) ? decorated
				: new EvictionBroadcastingCache(manager, cache, coordinator, null);
	}

	/** Returns a copy of this decorator for use by one annotated cache operation. */
	EvictionBroadcastingCache forOperation(CacheOperation cacheOperation) {
		return new EvictionBroadcastingCache(this.manager, this.target, this.coordinator, cacheOperation);
	}

	Cache target() {
		return this.target;
	}

	/**
	 * Evicts a key from the local cache, or evicts all entries if the key is {@code
	 * null}. The eviction is not broadcast. If a slow cache loader blocks the eviction,
	 * this method returns early and the eviction continues in the background.
	 */
	void evictLocally(@Nullable Object key) {
		this.coordinator.evictLocally(this.target, evictionTarget(key));
	}

	private EvictionTarget evictionTarget(@Nullable Object key) {
		return new EvictionTarget(this.manager, getName(), key);
	}

	@Override
	public String getName() {
		return this.target.getName();
	}

	@Override
	public Object getNativeCache() {
		return this.target.getNativeCache();
	}

	private @Nullable Eviction markReadAndFindOverdueEviction(Object key) {
		if (!this.wasRead) {
			this.wasRead = true;
		}
		return this.coordinator.evictor().findOverdue(evictionTarget(key));
	}

	private <T> @Nullable T recordLookup(Object key, @Nullable T value) {
		if (value == null && this.operation == null && this.coordinator.isCallerWriting()) {
			if (this.missedKeys.size() >= MAX_REMEMBERED_MISSES) {
				this.missedKeys.clear();
			}
			this.missedKeys.add(key);
		}
		return value;
	}

	@Override
	public @Nullable ValueWrapper get(Object key) {
		return recordLookup(key, (markReadAndFindOverdueEviction(key) != null) ? null : this.target.get(key));
	}

	@Override
	public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
		return recordLookup(key, (markReadAndFindOverdueEviction(key) != null) ? null : this.target.get(key, type));
	}

	@Override
	public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
		Eviction overdue = markReadAndFindOverdueEviction(key);
		return (overdue != null) ? overdue.load(key, valueLoader) : this.target.get(key, valueLoader);
	}

	@Override
	public @Nullable CompletableFuture<?> retrieve(Object key) {
		return recordLookup(key, (markReadAndFindOverdueEviction(key) != null) ? null : this.target.retrieve(key));
	}

	@Override
	public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
		return (markReadAndFindOverdueEviction(key) != null) ? valueLoader.get()
				: this.target.retrieve(key, valueLoader);
	}

	@Override
	public void put(Object key, @Nullable Object value) {
		if (this.operation instanceof CacheableOperation && markReadAndFindOverdueEviction(key) != null) {
			// A slow cache loader is still blocking an eviction of this key. Skip the
			// put, because it would block too. The value would also be useless, because
			// reads bypass the cache until the eviction finishes.
			return;
		}
		boolean isReplacement = !this.coordinator.isBroadcastSuppressed() && isReplacement(key, value);
		try {
			this.coordinator.runWithoutBroadcast(() -> this.target.put(key, value));
		}
		finally {
			if (isReplacement) {
				this.coordinator.onReplaced(this.target, evictionTarget(key));
			}
		}
	}

	private boolean isReplacement(Object key, @Nullable Object value) {
		return (this.operation != null) ? this.operation instanceof CachePutOperation
				: (this.coordinator.isCallerWriting() && !this.missedKeys.remove(key)) || isUninterceptedCachePut()
						|| overwrites(key, value);
	}

	/**
	 * Returns whether this put comes from a {@code @CachePut} method that bypassed
	 * {@link OperationAwareCacheInterceptor}. AspectJ weaving bypasses that interceptor,
	 * for example.
	 * <p>
	 * Without the interceptor, this decorator must infer which annotation caused the put.
	 * If Spring's cache aspect is on the call stack, the annotation is {@code @Cacheable}
	 * or {@code @CachePut}. {@code @Cacheable} always reads the cache first. So if this
	 * decorator was never read, the annotation is {@code @CachePut}.
	 */
	private boolean isUninterceptedCachePut() {
		return !this.wasRead && StackWalker.getInstance()
			.walk((frames) -> frames.limit(MAX_STACK_FRAMES)
				.anyMatch((frame) -> frame.getClassName().equals(AbstractCacheInvoker.class.getName())
						&& frame.getMethodName().equals("doPut")));
	}

	private boolean overwrites(Object key, @Nullable Object value) {
		try {
			ValueWrapper previous = CAFFEINE_PRESENT ? CaffeineQuietReader.get(this.target, key) : this.target.get(key);
			return previous != null && !isCertainlyUnchanged(previous.get(), value);
		}
		catch (RuntimeException ex) {
			// An entry that cannot be read is treated as a different value
			return true;
		}
	}

	/**
	 * Returns whether the new value certainly has the same data as the cached value.
	 * <p>
	 * {@code equals} is trusted only for simple values and records. Other objects, such
	 * as entities, may be equal by ID although their data differs.
	 * <p>
	 * Putting the very same record instance again counts as a change. The application may
	 * have modified the record's contents in place, for example by adding to a list.
	 */
	private static boolean isCertainlyUnchanged(@Nullable Object previous, @Nullable Object value) {
		return Objects.equals(previous, value) && (value == null || ClassUtils.isSimpleValueType(value.getClass())
				|| (value.getClass().isRecord() && previous != value));
	}

	/** Never replaces a value, so nothing is broadcast. */
	@Override
	public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
		return this.target.putIfAbsent(key, value);
	}

	@Override
	public void evict(Object key) {
		evictAndBroadcast(key, () -> {
			this.target.evict(key);
			return true;
		});
	}

	@Override
	public boolean evictIfPresent(Object key) {
		return evictAndBroadcast(key, () -> this.target.evictIfPresent(key));
	}

	@Override
	public void clear() {
		evictAndBroadcast(null, () -> {
			this.target.clear();
			return true;
		});
	}

	@Override
	public boolean invalidate() {
		return evictAndBroadcast(null, this.target::invalidate);
	}

	/**
	 * Evicts locally and then broadcasts, even if the local eviction fails. The order
	 * matters for a two-level cache whose second level is shared. If the broadcast came
	 * first, other instances could reload the stale value from the shared level.
	 */
	private boolean evictAndBroadcast(@Nullable Object key, BooleanSupplier eviction) {
		try {
			return eviction.getAsBoolean();
		}
		finally {
			this.coordinator.onEvicted(this.target, evictionTarget(key));
		}
	}

	/** Reads a Caffeine cache without triggering a load or recording a miss. */
	private static final class CaffeineQuietReader {

		private CaffeineQuietReader() {
		}

		@SuppressWarnings("unchecked") // Spring's caches accept keys of any type
		static @Nullable ValueWrapper get(Cache cache, Object key) {
			if (!(cache.getNativeCache() instanceof com.github.benmanes.caffeine.cache.Cache<?, ?> caffeine)) {
				return cache.get(key);
			}
			Object stored = ((Policy<Object, ?>) caffeine.policy()).getIfPresentQuietly(key);
			return (stored != null) ? new SimpleValueWrapper((stored instanceof NullValue) ? null : stored) : null;
		}

	}

}
