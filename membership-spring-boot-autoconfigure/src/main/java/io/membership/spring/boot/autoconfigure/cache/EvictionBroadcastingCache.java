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
 * A {@link #put} is broadcast if it replaces a value, but not if it only stores a value
 * that was loaded after a cache miss. With annotations, {@code @CachePut} replaces and
 * {@code @Cacheable} loads. A direct call counts as a replacement if it overwrites a
 * different value. It also counts as one if it runs in a read-write transaction and no
 * cache miss on the key came before it.
 */
final class EvictionBroadcastingCache implements Cache {

	private static final boolean CAFFEINE_PRESENT = ClassUtils.isPresent("com.github.benmanes.caffeine.cache.Cache",
			EvictionBroadcastingCache.class.getClassLoader());

	/**
	 * The number of stack frames to search for Spring's cache aspect when a value is put.
	 * The number is enough for this class, a few other cache decorators and their caller.
	 */
	private static final int MAX_STACK_FRAMES = 16;

	/**
	 * The maximum number of keys for which a cache miss is remembered. A miss is
	 * forgotten when the key is stored, but an application may look up many keys without
	 * ever storing them.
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
	 * Evicts a key, or all entries if the key is {@code null}, without broadcasting and
	 * without waiting for a slow load.
	 */
	void evictLocally(@Nullable Object key) {
		this.coordinator.evictLocally(this.target, entries(key));
	}

	private EvictionTarget entries(@Nullable Object key) {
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

	private @Nullable Eviction pendingEviction(Object key) {
		if (!this.wasRead) {
			this.wasRead = true;
		}
		return this.coordinator.evictor().findOverdue(entries(key));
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
		return recordLookup(key, (pendingEviction(key) != null) ? null : this.target.get(key));
	}

	@Override
	public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
		return recordLookup(key, (pendingEviction(key) != null) ? null : this.target.get(key, type));
	}

	@Override
	public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
		Eviction overdue = pendingEviction(key);
		return (overdue != null) ? overdue.load(key, valueLoader) : this.target.get(key, valueLoader);
	}

	@Override
	public @Nullable CompletableFuture<?> retrieve(Object key) {
		return recordLookup(key, (pendingEviction(key) != null) ? null : this.target.retrieve(key));
	}

	@Override
	public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
		return (pendingEviction(key) != null) ? valueLoader.get() : this.target.retrieve(key, valueLoader);
	}

	@Override
	public void put(Object key, @Nullable Object value) {
		if (this.operation instanceof CacheableOperation && pendingEviction(key) != null) {
			// An eviction of this key is still blocked by a slow cache load. Skip the
			// put: it would block too, and readers would not see the value.
			return;
		}
		boolean isReplacement = !this.coordinator.isBroadcastSuppressed() && isReplacement(key, value);
		try {
			this.coordinator.runWithoutBroadcast(() -> this.target.put(key, value));
		}
		finally {
			if (isReplacement) {
				this.coordinator.onReplaced(this.target, entries(key));
			}
		}
	}

	private boolean isReplacement(Object key, @Nullable Object value) {
		return (this.operation != null) ? this.operation instanceof CachePutOperation
				: (this.coordinator.isCallerWriting() && !this.missedKeys.remove(key)) || isPutOfAnotherAspect()
						|| overwrites(key, value);
	}

	/**
	 * Returns whether this put comes from a {@code @CachePut} that bypasses
	 * {@link OperationAwareCacheInterceptor}, for example with AspectJ weaving. The
	 * annotation is then unknown and must be inferred. {@code @Cacheable} always reads
	 * the cache before its put, so a put by Spring's cache aspect without an earlier read
	 * is a {@code @CachePut}.
	 */
	private boolean isPutOfAnotherAspect() {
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
	 * Returns whether the new value is certainly the same as the cached value. The result
	 * of {@code equals} is trusted only for simple values and records. Two entities may
	 * be equal by ID although their data differs, and the application may have modified
	 * the cached object in place.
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
			this.coordinator.onEvicted(this.target, entries(key));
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
