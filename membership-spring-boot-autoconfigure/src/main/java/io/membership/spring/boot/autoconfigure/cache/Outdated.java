package io.membership.spring.boot.autoconfigure.cache;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.internal.trace.Cause;
import org.jspecify.annotations.Nullable;

/**
 * The stale keys of one cache that are waiting to be published. The whole cache is marked
 * as stale if a key cannot be encoded or if there are too many keys.
 */
final class Outdated {

	/** About as many short keys as fit in one packet. */
	static final int MOST_KEYS = 100;

	private final Set<Object> keys = new LinkedHashSet<>();

	private boolean isAll;

	private List<Cause> causes = List.of();

	/**
	 * Adds a key.
	 * @param key the result of {@link CacheKeys#write}; {@code null} marks the whole
	 * cache as stale
	 */
	void add(@Nullable Object key) {
		if (key != null && !this.isAll) {
			this.keys.add(key);
		}
		if (key == null || this.keys.size() > MOST_KEYS) {
			addAll();
		}
	}

	void addAll() {
		this.isAll = true;
		this.keys.clear();
	}

	/** Merges another batch into this batch and returns this batch. */
	Outdated and(Outdated other) {
		if (other.isAll) {
			addAll();
		}
		other.keys.forEach(this::add);
		this.causes = Cause.merge(other.causes, this.causes);
		return this;
	}

	void causedBy(Cause cause) {
		if (!Cause.NONE.equals(cause)) {
			this.causes = Cause.merge(this.causes, List.of(cause));
		}
	}

	List<Cause> causes() {
		return this.causes;
	}

	/** Returns the encoded keys, or an empty list if the whole cache is stale. */
	List<Object> keys() {
		return List.copyOf(this.keys);
	}

}
