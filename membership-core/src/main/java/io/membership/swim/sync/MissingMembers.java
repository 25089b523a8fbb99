package io.membership.swim.sync;

import java.util.ArrayList;
import java.util.List;

import io.membership.message.MemberListDigest;
import io.membership.message.MemberListDigest.Entry;
import io.membership.message.MemberListDigest.Range;

/**
 * The members that a peer lacks, as far as its range digests reveal them.
 * <p>
 * The digest of a range is the sum of one term per member. If the peer only lacks members
 * in a range, the two digests differ by the sum of those members' terms. A range has few
 * members, so this class tries all their subsets. No subset matches if the peer has an
 * alive or suspect state that this node lacks.
 *
 * @param entries the missing members, sorted by hash
 * @param digestsAfterwards the peer's digests once it has added these members
 */
record MissingMembers(List<Entry> entries, List<Long> digestsAfterwards) {

	/** The size of the largest range that is searched, which has 4,096 subsets. */
	static final int MAX_RANGE_SIZE = 12;

	static MissingMembers find(MemberListDigest localList, List<Long> peerDigests) {
		int ranges = peerDigests.size();
		List<Long> localDigests = localList.digests(ranges);
		List<Long> digestsAfterwards = new ArrayList<>(peerDigests);
		List<Entry> missing = new ArrayList<>();
		for (int range = 0; range < ranges; range++) {
			long difference = localDigests.get(range) - peerDigests.get(range);
			if (difference != 0 && missing
				.addAll(subsetWithSum(localList.within(Range.ofBuckets(range, range + 1, ranges)), difference))) {
				digestsAfterwards.set(range, localDigests.get(range));
			}
		}
		return new MissingMembers(missing, digestsAfterwards);
	}

	/**
	 * Returns the entries whose terms add up to a sum, or no entries if none are found.
	 */
	private static List<Entry> subsetWithSum(List<Entry> entries, long sum) {
		if (entries.size() > MAX_RANGE_SIZE) {
			return List.of();
		}
		long[] terms = new long[entries.size()];
		for (int i = 0; i < terms.length; i++) {
			terms[i] = MemberListDigest.contribution(entries.get(i).hash(), entries.get(i).known());
		}
		List<Entry> subset = new ArrayList<>();
		for (int bits = subsetWithSum(terms, sum); bits != 0; bits &= bits - 1) {
			subset.add(entries.get(Integer.numberOfTrailingZeros(bits)));
		}
		return subset;
	}

	/**
	 * Returns the indexes of the terms that add up to a sum, as a bit set, or 0. The
	 * subsets are visited in Gray code order, in which each step adds or removes one
	 * term.
	 */
	private static int subsetWithSum(long[] terms, long wanted) {
		int subset = 0;
		long sum = 0;
		for (int step = 1; step < (1 << terms.length); step++) {
			int index = Integer.numberOfTrailingZeros(step);
			subset ^= 1 << index;
			sum += ((subset & (1 << index)) != 0) ? terms[index] : -terms[index];
			if (sum == wanted) {
				return subset;
			}
		}
		return 0;
	}

}
