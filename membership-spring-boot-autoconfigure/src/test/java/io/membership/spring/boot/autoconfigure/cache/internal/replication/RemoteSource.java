package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.spring.boot.autoconfigure.cache.internal.key.CacheKeyCodec;
import org.jspecify.annotations.Nullable;

/** The evictions of another instance, in the forms in which they arrive. */
final class RemoteSource {

	private final List<EvictionLog.Entry> entries = new ArrayList<>();

	private final EvictionLog log;

	private final ManualTime time;

	RemoteSource(long id, ManualTime time) {
		this.log = new EvictionLog(id);
		this.time = time;
	}

	void evict(String cache, Object... keys) {
		for (Object key : keys) {
			append(cache, CacheKeyCodec.encode(key));
		}
	}

	void clear(String cache) {
		append(cache, null);
	}

	private void append(String cache, @Nullable Object key) {
		long sequence = this.log.append(cache, key, null, this.time.millis()).sequence();
		this.entries.addAll(this.log.entriesAfter(sequence - 1));
	}

	/** Returns the request with the sequences from the first to the last. */
	EvictionBatch request(int first, int last) {
		return new EvictionBatch(this.log.source(), first - 1, last, List.of(),
				this.entries.subList(first - 1, last).stream().map(EvictionLog.Entry::eviction).toList(), "");
	}

	/** Returns the request with all evictions, of which the first have no keys. */
	EvictionBatch requestWithoutKeysUntil(int sequence) {
		return this.log.batchAfter(0, sequence, this.time.millis());
	}

	Map<String, Object> event(int sequence) {
		return event(sequence, sequence);
	}

	Map<String, Object> event(int first, int last) {
		return event(first, last, Set.of(), false);
	}

	Map<String, Object> event(int first, int last, Set<String> overflowed, boolean isCopy) {
		return EvictionEvent.encode(this.log.source(), this.entries.subList(first - 1, last), overflowed, isCopy,
				this.time.millis());
	}

	/** Returns the summary with the latest eviction of each cache. */
	Map<String, Object> summary() {
		return EvictionReport.summaryOf(requestWithoutKeysUntil(this.entries.size()).skipped());
	}

}
