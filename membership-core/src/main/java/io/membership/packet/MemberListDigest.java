package io.membership.packet;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.support.MemberStatuses;

/**
 * Computes digests (64-bit checksums) of the member list. By comparing digests, two
 * members can find out whether and where their lists differ without sending the lists. A
 * digest is the sum of one hash per member, so it can be updated incrementally. Only
 * alive and suspect members are included: each node removes dead members at a different
 * time, so those would cause false differences.
 * <p>
 * An instance holds a copy of the member list. To locate a difference, it divides the
 * members into buckets by the hash of their URIs and computes one digest per bucket. A
 * given URI falls into the same bucket on every node.
 */
public final class MemberListDigest {

	/** The maximum unsigned hash. */
	public static final long MAX_HASH = -1L;

	/** The entries, which are sorted by hash on the first range query. */
	private Entry[] entries;

	private boolean sorted;

	public MemberListDigest(List<Rumor> members) {
		this.entries = new Entry[members.size()];
		for (int i = 0; i < this.entries.length; i++) {
			Rumor known = members.get(i);
			this.entries[i] = new Entry(hash(known.uri()), known);
		}
	}

	public int size() {
		return this.entries.length;
	}

	/** Returns one digest per bucket. The number of buckets must be a power of two. */
	public List<Long> digests(int buckets) {
		long[] digests = new long[buckets];
		for (Entry entry : this.entries) {
			digests[bucketOf(entry.hash, buckets)] += contribution(entry.hash, entry.known);
		}
		return Arrays.stream(digests).boxed().toList();
	}

	private static int bucketOf(long hash, int buckets) {
		return (int) (((hash >>> Integer.SIZE) * buckets) >>> Integer.SIZE);
	}

	/**
	 * Returns the hash ranges in which another member's digests differ. Adjacent buckets
	 * are merged into one range.
	 */
	public List<Range> differences(List<Long> digests) {
		int buckets = digests.size();
		List<Long> localDigests = digests(buckets);
		List<Range> ranges = new ArrayList<>();
		int first = 0;
		for (int bucket = 0; bucket <= buckets; bucket++) {
			if (bucket == buckets || localDigests.get(bucket).equals(digests.get(bucket))) {
				if (bucket > first) {
					ranges.add(Range.ofBuckets(first, bucket, buckets));
				}
				first = bucket + 1;
			}
		}
		return ranges;
	}

	/** Returns the entries in a hash range, sorted by hash. */
	public List<Entry> within(Range range) {
		if (!this.sorted) {
			sort();
			this.sorted = true;
		}
		int begin = lowerBound(range.from);
		int end = (range.to == MAX_HASH) ? size() : Math.max(begin, lowerBound(range.to + 1));
		return Arrays.asList(this.entries).subList(begin, end);
	}

	/**
	 * Sorts the entries with a bucket sort, which takes linear time for evenly
	 * distributed hashes.
	 */
	private void sort() {
		int buckets = size();
		int[] nextIndex = new int[buckets + 1];
		for (Entry entry : this.entries) {
			nextIndex[bucketOf(entry.hash, buckets) + 1]++;
		}
		for (int bucket = 1; bucket < buckets; bucket++) {
			nextIndex[bucket] += nextIndex[bucket - 1];
		}
		Entry[] result = new Entry[size()];
		for (Entry entry : this.entries) {
			result[nextIndex[bucketOf(entry.hash, buckets)]++] = entry;
		}
		int begin = 0;
		for (int bucket = 0; bucket < buckets; bucket++) {
			int end = nextIndex[bucket];
			if (end - begin > 1) {
				Arrays.sort(result, begin, end, (one, other) -> Long.compareUnsigned(one.hash, other.hash));
			}
			begin = end;
		}
		this.entries = result;
	}

	/**
	 * Returns the index of the first entry whose hash is not less than the given hash.
	 */
	private int lowerBound(long hash) {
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
		return isIncluded(known.status()) ? contribution(hash(known.uri()), known) : 0;
	}

	/**
	 * Returns the term that a member adds to a digest, given the {@link #hash} of its
	 * URI.
	 */
	public static long contribution(long uriHash, Rumor known) {
		long version = Hash64.fold(Hash64.fold(uriHash, known.status().code()), known.incarnation());
		return isIncluded(known.status()) ? Hash64.fold(version, Payload.hashOf(known.payload())) : 0;
	}

	public static boolean isIncluded(MemberStatus status) {
		return MemberStatuses.isAliveOrSuspect(status);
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
		public static Range ofBuckets(int first, int end, int buckets) {
			long width = Long.divideUnsigned(MAX_HASH, buckets) + 1;
			return new Range(first * width, end * width - 1);
		}

	}

}
