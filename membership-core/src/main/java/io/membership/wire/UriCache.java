package io.membership.wire;

import java.util.function.UnaryOperator;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * Caches recently parsed member URIs. A packet contains dozens of URIs, and nearly all
 * have been seen before. A cache hit is cheaper than parsing. Sharing one instance of a
 * URI also speeds up map lookups.
 * <p>
 * The cache is a table of fixed size. An attacker who sends forged URIs can therefore
 * cause misses, but cannot make the table grow.
 * <p>
 * All nodes in a process share one static table. If each node had its own table, the
 * tables of many nodes would not fit in the CPU cache. Decoding would then spend most of
 * its time waiting for memory.
 * <p>
 * The table needs no lock. URIs are immutable, and each entry is compared with the input
 * before the entry is used.
 */
final class UriCache {

	/** The table has 2^14 slots, so that a thousand members rarely collide. */
	private static final int BITS = 14;

	private static final @Nullable MemberUri[] URIS = new MemberUri[1 << BITS];

	private UnaryOperator<MemberUri> interner = UnaryOperator.identity();

	/** Sets the function that interns URIs, see {@link PacketCodec#internUrisWith}. */
	void setInterner(UnaryOperator<MemberUri> interner) {
		this.interner = interner;
	}

	/**
	 * Reads a URI.
	 * @return the URI, or {@code null} after skipping a value that is not a valid URI
	 */
	@Nullable MemberUri read(MessagePackInput in) {
		if (!in.nextIsString()) {
			in.skip();
			return null;
		}
		int start = in.consume(in.stringHeader());
		int slot = (int) (in.hashSince(start) >>> (Long.SIZE - BITS));
		MemberUri cached = URIS[slot];
		if (cached != null && in.matchesSince(start, cached)) {
			return cached;
		}
		MemberUri uri = in.uri(start);
		if (uri != null) {
			uri = this.interner.apply(uri);
			URIS[slot] = uri;
		}
		return uri;
	}

}
