package io.membership.swim.state;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.packet.Hash64;
import io.membership.packet.MemberListDigest;
import org.jspecify.annotations.Nullable;

/**
 * Arranges members in a ring, ordered by the hash of their URI. All nodes with the same
 * member list therefore agree on the order. The order is independent of hosts, so
 * neighbors on the ring rarely fail together.
 * <p>
 * The ring is a plain array, to save memory in a large cluster. New members are sorted
 * only when the order is needed, because many can join at once.
 */
public final class MemberRing {

	/**
	 * The threshold for a full sort. If more than one eighth of the members are new, the
	 * whole array is sorted. Otherwise the new members are inserted one by one.
	 */
	private static final int FULL_SORT_DIVISOR = 8;

	private static final Comparator<Position> ORDER = Comparator.comparingLong(Position::hash)
		.thenComparing(Position::member);

	/**
	 * The members. The first {@link #sortedCount} entries are sorted, and new members
	 * follow in insertion order.
	 */
	private @Nullable MemberUri[] members = new MemberUri[8];

	private int size;

	private int sortedCount;

	/**
	 * The cached index of the member last passed to {@link #targetOf}. That member is
	 * normally this node, whose index does not change in a stable cluster.
	 */
	private int proberIndex;

	/** Adds a member, which must not be on the ring yet. */
	void add(MemberUri member) {
		if (this.size == this.members.length) {
			this.members = Arrays.copyOf(this.members, this.size + this.size / 4);
		}
		this.members[this.size] = member;
		this.size++;
	}

	/** Removes a member if it is on the ring. */
	void remove(MemberUri member) {
		sort();
		int index = find(Position.of(member));
		if (index >= 0) {
			this.size--;
			this.sortedCount--;
			System.arraycopy(this.members, index + 1, this.members, index, this.size - index);
			this.members[this.size] = null;
		}
	}

	private void sort() {
		if (this.size - this.sortedCount > this.size / FULL_SORT_DIVISOR) {
			Position[] positions = new Position[this.size];
			Arrays.setAll(positions, (index) -> Position.of(at(index)));
			Arrays.sort(positions, ORDER);
			Arrays.setAll(this.members, (index) -> (index < positions.length) ? positions[index].member() : null);
			this.sortedCount = this.size;
		}
		while (this.sortedCount < this.size) {
			MemberUri member = at(this.sortedCount);
			int index = -find(Position.of(member)) - 1;
			System.arraycopy(this.members, index, this.members, index + 1, this.sortedCount - index);
			this.members[index] = member;
			this.sortedCount++;
		}
	}

	/**
	 * Returns the index of a member, or its encoded insertion point as in
	 * {@link Arrays#binarySearch}.
	 */
	private int find(Position position) {
		return Arrays.binarySearch(this.members, 0, this.sortedCount, position.member(),
				(other, member) -> other.equals(member) ? 0 : ORDER.compare(Position.of(other), position));
	}

	private MemberUri at(int index) {
		return Objects.requireNonNull(this.members[index]);
	}

	/**
	 * Returns the member that a given member should probe in a protocol period. All
	 * members compute the same distance from the number of the period. Every member
	 * probes the member that is this many positions ahead on the ring. Each member
	 * therefore has exactly one prober.
	 * <p>
	 * The distance varies pseudo-randomly between periods. Suppose that the distance grew
	 * by one in each period instead. The successive probers of a member would then be
	 * neighbors on the ring. If those probers all had packet loss, they would suspect the
	 * member in several consecutive periods.
	 * @param member the prober, which must be on the ring
	 * @param period the number of the protocol period
	 * @return the target, or the prober if there is no other member
	 */
	public MemberUri targetOf(MemberUri member, long period) {
		int others = this.size - 1;
		if (others < 1) {
			return member;
		}
		sort();
		int distance = 1 + Math.floorMod(Hash64.mix(period), others);
		boolean isCached = this.proberIndex >= 0 && member.equals(this.members[this.proberIndex]);
		this.proberIndex = isCached ? this.proberIndex : find(Position.of(member));
		return at(Math.floorMod(this.proberIndex + distance, this.size));
	}

	/**
	 * Returns all other members in ring order, starting next to the given member.
	 * @param step the direction, 1 or -1
	 */
	public Stream<MemberUri> walkFrom(MemberUri member, int step) {
		sort();
		int found = find(Position.of(member));
		int first = ((found >= 0) ? found : -found - 1) + Math.min(step, 0);
		return IntStream.range(0, this.size)
			.mapToObj((steps) -> at(Math.floorMod(first + step * steps, this.size)))
			.filter((other) -> !other.equals(member));
	}

	/**
	 * The sort key of a member.
	 *
	 * @param hash the hash of the member's URI
	 * @param member the member, which breaks ties between equal hashes
	 */
	private record Position(long hash, MemberUri member) {

		static Position of(MemberUri member) {
			return new Position(MemberListDigest.hash(member), member);
		}

	}

}
