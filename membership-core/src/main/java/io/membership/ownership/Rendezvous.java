package io.membership.ownership;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.Ownership;
import io.membership.message.Hash64;

/**
 * Rendezvous hashing: every member draws a number for every key, and the highest wins. So
 * all members find the same winner, and if one is gone its keys go to the second best.
 * <b>May never change</b>, or members of two versions disagree (docs/wire-protocol.md,
 * "Owners of keys").
 */
public final class Rendezvous {

	private Rendezvous() {
	}

	/** Returns the hash of a member. */
	static long member(MemberUri uri) {
		return Hash64.of(uri.toString());
	}

	/**
	 * Returns the weight that a member says it has in some work.
	 * @param member the member
	 * @param work the hash of the name of the work
	 * @return 0 if it takes no part
	 */
	public static int weight(Member member, long work) {
		return Shares.fromPayload(member.payload().get(Ownership.PAYLOAD_KEY)).weight(Shares.id(work));
	}

	/**
	 * Returns the hash of a key of some work.
	 * @param work the hash of the name of the work
	 * @param key the key
	 * @return the hash
	 */
	public static long key(long work, String key) {
		return Hash64.fold(work, Hash64.of(key));
	}

	/**
	 * Returns what a member draws for a key, unsigned: the highest of as many numbers as
	 * it has weight.
	 * @param member the hash of the member
	 * @param weight its weight
	 * @param key the hash of the key
	 * @return the number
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
