package io.membership.message;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;

/**
 * A view in few numbers, so that two members find out in a few bytes whether, and where,
 * they differ. A digest is the sum of a hash of each member, which a change of one member
 * changes at little cost. Only those who are alive or suspect count, because members
 * forget the others at different times.
 * <p>
 * An instance is what a node knew at one moment, by the hashes of the URIs. All members
 * divide the range of these into the same parts, whoever they know.
 */
public final class ViewDigest {

	/** The highest hash, unsigned. */
	public static final long HIGHEST = -1L;

	/** In the order of hashes as soon as somebody asks for a range. */
	private final Entry[] entries;

	private boolean sorted;

	public ViewDigest(Stream<Rumor> view) {
		this.entries = view.map((known) -> new Entry(hash(known.uri()), known)).toArray(Entry[]::new);
	}

	public int size() {
		return this.entries.length;
	}

	/** Returns the digest of each of so many parts, a power of two. */
	public List<Long> digests(int parts) {
		long[] digests = new long[parts];
		for (Entry entry : this.entries) {
			int part = (int) (((entry.hash >>> Integer.SIZE) * parts) >>> Integer.SIZE);
			digests[part] += contribution(entry.hash, entry.known);
		}
		return Arrays.stream(digests).boxed().toList();
	}

	/** Returns the parts in which another view differs, as the fewest ranges. */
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

	/** Returns what was known of the members in a range, in the order of hashes. */
	public List<Entry> within(Range range) {
		if (!this.sorted) {
			Arrays.sort(this.entries, (one, other) -> Long.compareUnsigned(one.hash, other.hash));
			this.sorted = true;
		}
		int begin = firstFrom(range.from);
		int end = (range.to == HIGHEST) ? size() : Math.max(begin, firstFrom(range.to + 1));
		return Arrays.asList(this.entries).subList(begin, end);
	}

	/** Returns where a hash belongs, before all that are equal. */
	private int firstFrom(long hash) {
		int lower = 0;
		for (int step = Integer.highestOneBit(size()); step > 0; step /= 2) {
			if (lower + step <= size() && Long.compareUnsigned(this.entries[lower + step - 1].hash, hash) < 0) {
				lower += step;
			}
		}
		return lower;
	}

	/** Returns what a member adds to the digest of a view, or of a part of one. */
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

	/** Returns a member's place in the range of all hashes, which does not change. */
	public static long hash(MemberUri uri) {
		byte[] ascii = new byte[uri.length()];
		uri.writeTo(ascii, 0);
		return Hash64.of(ascii);
	}

	/** What was known of a member, with the hash of its URI. */
	public record Entry(long hash, Rumor known) {
	}

	/** A range of unsigned hashes, both ends included. */
	public record Range(long from, long to) {

		/** Returns the range of some parts, from one up to another exclusively. */
		public static Range ofParts(int first, int end, int parts) {
			long width = Long.divideUnsigned(HIGHEST, parts) + 1;
			return new Range(first * width, end * width - 1);
		}

		public boolean contains(long hash) {
			return Long.compareUnsigned(this.from, hash) <= 0 && Long.compareUnsigned(hash, this.to) <= 0;
		}

	}

}
