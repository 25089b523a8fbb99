package io.membership.spring.boot.autoconfigure.cache;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import com.github.benmanes.caffeine.cache.Policy;
import io.membership.spring.boot.autoconfigure.cache.Evictor.Entries;
import io.membership.spring.boot.autoconfigure.cache.Evictor.Eviction;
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
 * A {@link #put} either stores a loaded value, which is not broadcast, or replaces a
 * value, which is. If the call comes from a cache annotation, the annotation decides.
 * Otherwise a put is a replacement if it overwrites a different value, or if it runs in a
 * read-write transaction without a preceding miss on the key.
 */
final class AnnouncingCache implements Cache {

	private static final boolean CAFFEINE = ClassUtils.isPresent("com.github.benmanes.caffeine.cache.Cache",
			AnnouncingCache.class.getClassLoader());

	/**
	 * How many stack frames to inspect: enough for this class, a few decorators and their
	 * caller.
	 */
	private static final int CALLERS = 16;

	/**
	 * Limits the remembered misses, because a caller that keeps this object may look up
	 * many keys without ever storing them.
	 */
	private static final int MOST_MISSES = 1000;

	private final Object manager;

	private final Cache target;

	private final Evictions evictions;

	private final @Nullable CacheOperation operation;

	private final Set<Object> missed = ConcurrentHashMap.newKeySet(1);

	private volatile boolean wasRead;

	private AnnouncingCache(Object manager, Cache target, Evictions evictions, @Nullable CacheOperation operation) {
		this.manager = manager;
		this.target = target;
		this.evictions = evictions;
		this.operation = operation;
	}

	/** Decorates a manager's cache, unless it is already decorated. */
	static AnnouncingCache of(Object manager, Cache cache, Evictions evictions) {
		return (cache instanceof AnnouncingCache same) ? same : new AnnouncingCache(manager, cache, evictions, null);
	}

	/** Returns a copy of this decorator for use by one annotated cache operation. */
	AnnouncingCache usedFor(CacheOperation declared) {
		return new AnnouncingCache(this.manager, this.target, this.evictions, declared);
	}

	Cache target() {
		return this.target;
	}

	/**
	 * Evicts a key, or all entries if the key is {@code null}, without broadcasting and
	 * without waiting for a slow load.
	 */
	void evictHere(@Nullable Object key) {
		this.evictions.evictHere(this.target, entries(key));
	}

	private Entries entries(@Nullable Object key) {
		return new Entries(this.manager, getName(), key);
	}

	@Override
	public String getName() {
		return this.target.getName();
	}

	@Override
	public Object getNativeCache() {
		return this.target.getNativeCache();
	}

	private @Nullable Eviction hiding(Object key) {
		if (!this.wasRead) {
			this.wasRead = true;
		}
		return this.evictions.evictor().hiding(entries(key));
	}

	private <T> @Nullable T found(Object key, @Nullable T value) {
		if (value == null && this.operation == null && this.evictions.isCallerWriting()) {
			if (this.missed.size() >= MOST_MISSES) {
				this.missed.clear();
			}
			this.missed.add(key);
		}
		return value;
	}

	@Override
	public @Nullable ValueWrapper get(Object key) {
		return found(key, (hiding(key) != null) ? null : this.target.get(key));
	}

	@Override
	public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
		return found(key, (hiding(key) != null) ? null : this.target.get(key, type));
	}

	@Override
	public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
		Eviction overdue = hiding(key);
		return (overdue != null) ? overdue.load(key, valueLoader) : this.target.get(key, valueLoader);
	}

	@Override
	public @Nullable CompletableFuture<?> retrieve(Object key) {
		return found(key, (hiding(key) != null) ? null : this.target.retrieve(key));
	}

	@Override
	public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
		return (hiding(key) != null) ? valueLoader.get() : this.target.retrieve(key, valueLoader);
	}

	@Override
	public void put(Object key, @Nullable Object value) {
		if (this.operation instanceof CacheableOperation && hiding(key) != null) {
			// The pending eviction would hide the value, and the put would block on the
			// same slow load
			return;
		}
		boolean isReplacement = !this.evictions.isSilent() && isReplacement(key, value);
		try {
			this.evictions.silently(() -> this.target.put(key, value));
		}
		finally {
			if (isReplacement) {
				this.evictions.replaced(this.target, entries(key));
			}
		}
	}

	private boolean isReplacement(Object key, @Nullable Object value) {
		return (this.operation != null) ? this.operation instanceof CachePutOperation
				: (this.evictions.isCallerWriting() && !this.missed.remove(key)) || isPutOfAnotherAspect()
						|| overwrites(key, value);
	}

	/**
	 * Detects a {@code @CachePut} that does not go through {@link DeclaringInterceptor},
	 * for example with AspectJ. Such aspects do not reveal their annotation, but a
	 * {@code @Cacheable} would have read the cache before the put.
	 */
	private boolean isPutOfAnotherAspect() {
		return !this.wasRead && StackWalker.getInstance()
			.walk((frames) -> frames.limit(CALLERS)
				.anyMatch((frame) -> frame.getClassName().equals(AbstractCacheInvoker.class.getName())
						&& frame.getMethodName().equals("doPut")));
	}

	private boolean overwrites(Object key, @Nullable Object value) {
		try {
			ValueWrapper before = CAFFEINE ? QuietCaffeine.get(this.target, key) : this.target.get(key);
			return before != null && !isSurelyUnchanged(before.get(), value);
		}
		catch (RuntimeException ex) {
			// An entry that cannot be read is treated as a different value
			return true;
		}
	}

	/**
	 * Trusts {@code equals} only for simple values and records. Entities may be equal by
	 * ID alone, and the cached object itself may have been modified in place.
	 */
	private static boolean isSurelyUnchanged(@Nullable Object before, @Nullable Object value) {
		return Objects.equals(before, value) && (value == null || ClassUtils.isSimpleValueType(value.getClass())
				|| (value.getClass().isRecord() && before != value));
	}

	/** Never replaces a value, so nothing is broadcast. */
	@Override
	public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
		return this.target.putIfAbsent(key, value);
	}

	@Override
	public void evict(Object key) {
		announced(key, () -> {
			this.target.evict(key);
			return true;
		});
	}

	@Override
	public boolean evictIfPresent(Object key) {
		return announced(key, () -> this.target.evictIfPresent(key));
	}

	@Override
	public void clear() {
		announced(null, () -> {
			this.target.clear();
			return true;
		});
	}

	@Override
	public boolean invalidate() {
		return announced(null, this.target::invalidate);
	}

	/**
	 * Evicts locally and then broadcasts, even if the local eviction fails. An earlier
	 * broadcast could make other instances reload the stale value from a shared cache
	 * level.
	 */
	private boolean announced(@Nullable Object key, BooleanSupplier eviction) {
		try {
			return eviction.getAsBoolean();
		}
		finally {
			this.evictions.evicted(this.target, entries(key));
		}
	}

	/** Reads a Caffeine cache without triggering a load or recording a miss. */
	private static final class QuietCaffeine {

		private QuietCaffeine() {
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
