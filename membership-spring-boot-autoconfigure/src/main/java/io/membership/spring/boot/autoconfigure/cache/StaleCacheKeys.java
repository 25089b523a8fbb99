package io.membership.spring.boot.autoconfigure.cache;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.internal.trace.CapturedTraceContext;
import org.jspecify.annotations.Nullable;

/**
 * The stale keys of one cache that are waiting to be published. The whole cache is marked
 * as stale if a key cannot be encoded or if there are too many keys.
 */
final class StaleCacheKeys {

	/**
	 * The maximum number of keys in a batch. About this many short keys fit in one
	 * packet.
	 */
	static final int MAX_KEYS = 100;

	private final Set<Object> keys = new LinkedHashSet<>();

	private boolean allStale;

	private boolean hasOverflowed;

	private List<CapturedTraceContext> causes = List.of();

	/**
	 * Adds a key.
	 * @param key the result of {@link CacheKeyCodec#encode}; {@code null} marks the whole
	 * cache as stale
	 */
	void add(@Nullable Object key) {
		if (key != null && !this.allStale) {
			this.keys.add(key);
		}
		if (key == null) {
			markAllStale();
		}
		else if (this.keys.size() > MAX_KEYS) {
			markOverflowed();
		}
	}

	/** Marks the whole cache as stale, because its keys do not fit in one batch. */
	void markOverflowed() {
		this.hasOverflowed = true;
		markAllStale();
	}

	boolean hasOverflowed() {
		return this.hasOverflowed;
	}

	void markAllStale() {
		this.allStale = true;
		this.keys.clear();
	}

	/** Merges another batch into this batch and returns this batch. */
	StaleCacheKeys merge(StaleCacheKeys other) {
		if (other.allStale) {
			markAllStale();
		}
		other.keys.forEach(this::add);
		this.causes = CapturedTraceContext.merge(other.causes, this.causes);
		return this;
	}

	void addCause(CapturedTraceContext cause) {
		if (!CapturedTraceContext.NONE.equals(cause)) {
			this.causes = CapturedTraceContext.merge(this.causes, List.of(cause));
		}
	}

	List<CapturedTraceContext> causes() {
		return this.causes;
	}

	/** Returns the encoded keys, or an empty list if the whole cache is stale. */
	List<Object> keys() {
		return List.copyOf(this.keys);
	}

}
