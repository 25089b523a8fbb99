package io.membership.swim;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.message.Hash64;
import io.membership.message.ViewDigest;

/**
 * Orders members by the hash of their URI, so that all nodes with the same member list
 * agree on the order. The order is independent of hosts, so neighbors on the ring rarely
 * fail together.
 * <p>
 * The ring is a plain array of references, to save memory in a large cluster. New members
 * are sorted lazily, because many can join at once.
 */
final class Ring {

	/**
	 * The whole array is sorted again if more than one in this many members is new.
	 * Otherwise new members are inserted one by one.
	 */
	private static final int FEW = 8;

	private static final Comparator<Place> ORDER = Comparator.comparingLong(Place::hash).thenComparing(Place::member);

	/**
	 * Sorted up to the index {@link #sorted}, followed by new members in insertion order.
	 */
	private @Nullable MemberUri[] members = new MemberUri[8];

	private int size;

	private int sorted;

	/**
	 * Caches the index of the last prober, which does not change in a stable cluster.
	 */
	private int prober;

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
		int index = find(Place.of(member));
		if (index >= 0) {
			this.size--;
			this.sorted--;
			System.arraycopy(this.members, index + 1, this.members, index, this.size - index);
			this.members[this.size] = null;
		}
	}

	private void sort() {
		if (this.size - this.sorted > this.size / FEW) {
			Place[] places = new Place[this.size];
			Arrays.setAll(places, (index) -> Place.of(at(index)));
			Arrays.sort(places, ORDER);
			Arrays.setAll(this.members, (index) -> (index < places.length) ? places[index].member() : null);
			this.sorted = this.size;
		}
		while (this.sorted < this.size) {
			MemberUri member = at(this.sorted);
			int index = -find(Place.of(member)) - 1;
			System.arraycopy(this.members, index, this.members, index + 1, this.sorted - index);
			this.members[index] = member;
			this.sorted++;
		}
	}

	/**
	 * Returns the index of a member, or its encoded insertion point as in
	 * {@link Arrays#binarySearch}.
	 */
	private int find(Place place) {
		return Arrays.binarySearch(this.members, 0, this.sorted, place.member(),
				(other, member) -> other.equals(member) ? 0 : ORDER.compare(Place.of(other), place));
	}

	private MemberUri at(int index) {
		return Objects.requireNonNull(this.members[index]);
	}

	/**
	 * Returns the probe target of a member for a protocol period. All members use the
	 * same distance on the ring, so each member has exactly one prober. The distance
	 * varies pseudo-randomly between periods. Otherwise, neighbors with packet loss would
	 * suspect the same member in consecutive periods.
	 * @param member the prober, which must be on the ring
	 * @param period the number of the protocol period
	 * @return the target, or the prober if there is no other member
	 */
	MemberUri targetOf(MemberUri member, long period) {
		int others = this.size - 1;
		if (others < 1) {
			return member;
		}
		sort();
		int distance = 1 + Math.floorMod(Hash64.mix(period), others);
		boolean hasStayed = this.prober >= 0 && member.equals(this.members[this.prober]);
		this.prober = hasStayed ? this.prober : find(Place.of(member));
		return at(Math.floorMod(this.prober + distance, this.size));
	}

	/**
	 * Returns all other members in ring order, starting next to the given member.
	 * @param step the direction, 1 or -1
	 */
	Stream<MemberUri> from(MemberUri member, int step) {
		sort();
		int found = find(Place.of(member));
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
	private record Place(long hash, MemberUri member) {

		static Place of(MemberUri member) {
			return new Place(ViewDigest.hash(member), member);
		}

	}

}
