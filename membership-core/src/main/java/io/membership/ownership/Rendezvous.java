package io.membership.ownership;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.Ownership;
import io.membership.message.Hash64;

/**
 * Weighted rendezvous (highest random weight) hashing. Each member has a score for each
 * key, and the member with the highest score owns the key. All nodes compute the same
 * owner, and the keys of a failed member move to the members with the next highest
 * scores.
 * <p>
 * <b>The algorithm must never change</b>, or nodes of different versions would disagree
 * about owners (docs/wire-protocol.md, "Owners of keys").
 */
public final class Rendezvous {

	private Rendezvous() {
	}

	/** Returns the hash of a member's URI. */
	static long member(MemberUri uri) {
		return Hash64.of(uri.toString());
	}

	/**
	 * Returns the weight that a member announces for a job.
	 * @param member the member
	 * @param work the hash of the job name
	 * @return the weight, or 0 if the member does not participate
	 */
	public static int weight(Member member, long work) {
		return Shares.fromPayload(member.payload().get(Ownership.PAYLOAD_KEY)).weight(Shares.id(work));
	}

	/**
	 * Returns the hash of a key within a job.
	 * @param work the hash of the job name
	 * @param key the key
	 * @return the hash
	 */
	public static long key(long work, String key) {
		return Hash64.fold(work, Hash64.of(key));
	}

	/**
	 * Returns a member's score for a key, which is the highest of {@code weight}
	 * pseudorandom numbers.
	 * @param member the hash of the member's URI
	 * @param weight the member's weight
	 * @param key the hash of the key
	 * @return the score, unsigned
	 */
	public static long draw(long member, int weight, long key) {
		long highest = 0;
		for (int number = 0; number < weight; number++) {
			long drawn = Hash64.fold(member + number, key);
			if (Long.compareUnsigned(drawn, highest) > 0) {
				highest = drawn;
			}
		}
		return highest;
	}

}
