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
 * A cache that announces what is outdated in those of other instances.
 * <p>
 * A {@link #put} is a load, of which nobody has to know, or a replacement. The annotation
 * says which. Without one it is a replacement if it overwrites another value, or if it
 * comes from a transaction that writes and has not missed the key.
 */
final class AnnouncingCache implements Cache {

	private static final boolean CAFFEINE = ClassUtils.isPresent("com.github.benmanes.caffeine.cache.Cache",
			AnnouncingCache.class.getClassLoader());

	/** Enough for this class, a few decorators, and who calls them. */
	private static final int CALLERS = 16;

	/** Who keeps this object might look for many keys, and load none. */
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

	/** Returns a cache of a manager as one that announces, which it may be already. */
	static AnnouncingCache of(Object manager, Cache cache, Evictions evictions) {
		return (cache instanceof AnnouncingCache same) ? same : new AnnouncingCache(manager, cache, evictions, null);
	}

	/** Returns the same cache for what an annotation does with it. */
	AnnouncingCache usedFor(CacheOperation declared) {
		return new AnnouncingCache(this.manager, this.target, this.evictions, declared);
	}

	Cache target() {
		return this.target;
	}

	/** Evicts a key, or all, and neither tells anybody nor waits for a load. */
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
			// Nobody would find it, and it would wait for what the eviction waits for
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
	 * Aspects other than {@link DeclaringInterceptor}, such as AspectJ's, do not say
	 * which annotation they serve. But one that loads has read the cache.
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
			// Something is there, and cannot be read
			return true;
		}
	}

	/**
	 * Entities are equal by their ids, and the very object that is cached may have been
	 * changed in place.
	 */
	private static boolean isSurelyUnchanged(@Nullable Object before, @Nullable Object value) {
		return Objects.equals(before, value) && (value == null || ClassUtils.isSimpleValueType(value.getClass())
				|| (value.getClass().isRecord() && before != value));
	}

	/** Puts nothing where something is, so it is a load. */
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
	 * The others are told even if it fails here, but not before: they might load the old
	 * value from a level of this cache that all share.
	 */
	private boolean announced(@Nullable Object key, BooleanSupplier eviction) {
		try {
			return eviction.getAsBoolean();
		}
		finally {
			this.evictions.evicted(this.target, entries(key));
		}
	}

	/** Caffeine can show a value without loading it, or counting a miss. */
	private static final class QuietCaffeine {

		private QuietCaffeine() {
		}

		@SuppressWarnings("unchecked") // Spring's caches take any key
		static @Nullable ValueWrapper get(Cache cache, Object key) {
			if (!(cache.getNativeCache() instanceof com.github.benmanes.caffeine.cache.Cache<?, ?> caffeine)) {
				return cache.get(key);
			}
			Object stored = ((Policy<Object, ?>) caffeine.policy()).getIfPresentQuietly(key);
			return (stored != null) ? new SimpleValueWrapper((stored instanceof NullValue) ? null : stored) : null;
		}

	}

}
