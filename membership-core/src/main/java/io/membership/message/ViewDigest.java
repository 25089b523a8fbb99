package io.membership.message;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;

/**
 * Computes digests of the member list, so that two members can find out in a few bytes
 * whether and where their lists differ. A digest is the sum of one hash per member, so it
 * can be updated incrementally. Only alive and suspect members are included, because
 * nodes reap other members at different times.
 * <p>
 * An instance is a snapshot of the member list, indexed by URI hash. All nodes split the
 * hash range into the same buckets, regardless of which members they know.
 */
public final class ViewDigest {

	/** The maximum unsigned hash. */
	public static final long HIGHEST = -1L;

	/** The entries, which are sorted by hash on the first range query. */
	private final Entry[] entries;

	private boolean sorted;

	public ViewDigest(Stream<Rumor> view) {
		this.entries = view.map((known) -> new Entry(hash(known.uri()), known)).toArray(Entry[]::new);
	}

	public int size() {
		return this.entries.length;
	}

	/** Returns one digest per bucket. The number of buckets must be a power of two. */
	public List<Long> digests(int parts) {
		long[] digests = new long[parts];
		for (Entry entry : this.entries) {
			int part = (int) (((entry.hash >>> Integer.SIZE) * parts) >>> Integer.SIZE);
			digests[part] += contribution(entry.hash, entry.known);
		}
		return Arrays.stream(digests).boxed().toList();
	}

	/**
	 * Returns the hash ranges in which another member's digests differ. Adjacent buckets
	 * are merged into one range.
	 */
	public List<Range> differences(List<Long> digests) {
		int parts = digests.size();
		List<Long> mine = digests(parts);
		List<Range> ranges = new ArrayList<>();
		int first = 0;
		for (int part = 0; part <= parts; part++) {
			if (part == parts || mine.get(part).equals(digests.get(part))) {
				if (part > first) {
					ranges.add(Range.ofParts(first, part, parts));
				}
				first = part + 1;
			}
		}
		return ranges;
	}

	/** Returns the entries in a hash range, sorted by hash. */
	public List<Entry> within(Range range) {
		if (!this.sorted) {
			Arrays.sort(this.entries, (one, other) -> Long.compareUnsigned(one.hash, other.hash));
			this.sorted = true;
		}
		int begin = firstFrom(range.from);
		int end = (range.to == HIGHEST) ? size() : Math.max(begin, firstFrom(range.to + 1));
		return Arrays.asList(this.entries).subList(begin, end);
	}

	/**
	 * Returns the index of the first entry whose hash is not less than the given hash.
	 */
	private int firstFrom(long hash) {
		int lower = 0;
		for (int step = Integer.highestOneBit(size()); step > 0; step /= 2) {
			if (lower + step <= size() && Long.compareUnsigned(this.entries[lower + step - 1].hash, hash) < 0) {
				lower += step;
			}
		}
		return lower;
	}

	/** Returns the term that a member adds to a digest. */
	public static long contribution(Rumor known) {
		return counts(known.status()) ? contribution(hash(known.uri()), known) : 0;
	}

	private static long contribution(long place, Rumor known) {
		long version = Hash64.fold(Hash64.fold(place, known.status().code()), known.incarnation());
		return counts(known.status()) ? Hash64.fold(version, Payload.hashOf(known.payload())) : 0;
	}

	public static boolean counts(MemberStatus status) {
		return status == MemberStatus.ALIVE || status == MemberStatus.SUSPECT;
	}

	/** Returns the hash of a URI, which determines the member's bucket. */
	public static long hash(MemberUri uri) {
		byte[] ascii = new byte[uri.length()];
		uri.writeTo(ascii, 0);
		return Hash64.of(ascii);
	}

	/** A member table entry and the hash of its URI. */
	public record Entry(long hash, Rumor known) {
	}

	/** An inclusive range of unsigned hashes. */
	public record Range(long from, long to) {

		/**
		 * Returns the range that covers the buckets from {@code first} (inclusive) to
		 * {@code end} (exclusive).
		 */
		public static Range ofParts(int first, int end, int parts) {
			long width = Long.divideUnsigned(HIGHEST, parts) + 1;
			return new Range(first * width, end * width - 1);
		}

		public boolean contains(long hash) {
			return Long.compareUnsigned(this.from, hash) <= 0 && Long.compareUnsigned(hash, this.to) <= 0;
		}

	}

}
