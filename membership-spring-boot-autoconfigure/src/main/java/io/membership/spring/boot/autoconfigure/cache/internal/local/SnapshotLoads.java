package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.membership.spring.boot.autoconfigure.cache.internal.local.RemovalExecutor.EvictionTarget;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;

/**
 * The entries that one transaction or {@link PersistenceScope} has loaded although their
 * keys were evicted after it began. If it reads from a snapshot, their values may be
 * older than those evictions, so its end removes them from this instance. Removing them
 * at once would make a batch load a key again for each row. Used by one thread at a time.
 */
final class SnapshotLoads {

	/** Each further entry clears its cache instead. */
	static final int MAX_KEYS = TransactionChanges.MAX_KEYS;

	private final LocalEvictor localEvictor;

	private final CacheMeters meters;

	private final boolean outlivesCommit;

	/** A computed value is stored after its source, and so it is removed after it. */
	private final Map<CacheEntry, CacheChange> keys = new LinkedHashMap<>();

	private final Map<CacheEntry, CacheChange> clears = new LinkedHashMap<>();

	private @Nullable Boolean hasSnapshot;

	SnapshotLoads(LocalEvictor localEvictor, CacheMeters meters, boolean outlivesCommit) {
		this.localEvictor = localEvictor;
		this.meters = meters;
		this.outlivesCommit = outlivesCommit;
	}

	/** Returns whether the removal follows the puts that a cache defers to the commit. */
	boolean outlivesCommit() {
		return this.outlivesCommit;
	}

	/**
	 * Records an entry.
	 * @param identity is equal in each call for one entry
	 */
	void add(CacheEntry identity, Cache cache, EvictionTarget entry) {
		if (this.keys.size() < MAX_KEYS) {
			this.keys.putIfAbsent(identity, new CacheChange(cache, entry, null, null));
		}
		else if (!this.keys.containsKey(identity)) {
			// A manager may return a new wrapper for each call
			this.clears.putIfAbsent(new CacheEntry(CacheInspector.nativeCacheOf(cache), entry.forWholeCache()),
					new CacheChange(cache, entry.forWholeCache(), null, null));
		}
	}

	/**
	 * Returns whether the transaction may read from a snapshot. The first call can run a
	 * query, so it belongs at the transaction's end. Before that, MariaDB's driver would
	 * read the whole rest of a streamed result into memory.
	 */
	boolean hasSnapshot() {
		Boolean known = this.hasSnapshot;
		if (known == null) {
			known = SnapshotListener.mayReadFromSnapshot();
			this.hasSnapshot = known;
		}
		return known;
	}

	void removeIfOutdated() {
		if (hasSnapshot()) {
			remove();
		}
	}

	void remove() {
		this.localEvictor.discard(List.copyOf(this.keys.values()));
		this.localEvictor.discard(List.copyOf(this.clears.values()));
		this.clears.values().forEach((clear) -> this.meters.countClear(clear.entries().cache(), ClearReason.OVERFLOW));
	}

}
