package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.util.List;

/**
 * The evictions of a source that follow the sequence {@code after}, up to {@code last}.
 *
 * @param skipped the latest eviction of each cache whose key is not sent
 * @param evictions the others, in order
 * @param traces the trace headers, or an empty text
 */
public record EvictionBatch(long source, long after, long last, List<EvictionReport> skipped, List<Eviction> evictions,
		String traces) {

	/** Returns the batch that only asks for the receiver's position. */
	static EvictionBatch empty(long source) {
		return new EvictionBatch(source, 0, 0, List.of(), List.of(), "");
	}

}
