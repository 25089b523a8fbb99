package io.membership.support;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The elements of an array in random order, each once (Fisher and Yates). The array stays
 * as it is, and only those that were drawn cost anything: a few of many are few. Not to
 * be used any more when the array changed.
 *
 * @param <T> the elements
 */
public final class Sample<T> implements Iterator<T> {

	private final RandomGenerator random;

	private final int size;

	private final IntFunction<T> at;

	/**
	 * What a shuffle in place would have moved to where something was drawn: a hash table
	 * without objects, because every datagram is filled with dozens of draws. An entry
	 * has the position plus one in its high half, and the place in its low half.
	 */
	private long[] moves = new long[32];

	private int drawn;

	/**
	 * Begins to draw.
	 * @param size how many elements there are
	 * @param at returns the element at a place, 0 to {@code size} exclusively
	 */
	public Sample(RandomGenerator random, int size, IntFunction<T> at) {
		this.random = random;
		this.size = size;
		this.at = at;
	}

	@Override
	public boolean hasNext() {
		return this.drawn < this.size;
	}

	@Override
	public T next() {
		if (!hasNext()) {
			throw new NoSuchElementException();
		}
		int chosen = this.random.nextInt(this.drawn, this.size);
		int place = placeAt(chosen);
		move(chosen, placeAt(this.drawn));
		this.drawn++;
		return this.at.apply(place);
	}

	/** Draws until so many meet a condition, or none is left. */
	public List<T> some(int most, Predicate<T> condition) {
		List<T> some = new ArrayList<>();
		while (hasNext() && some.size() < most) {
			T next = next();
			if (condition.test(next)) {
				some.add(next);
			}
		}
		return some;
	}

	private int placeAt(int position) {
		long move = this.moves[slotOf(position + 1L)];
		return (move != 0) ? (int) move : position;
	}

	private void move(int position, int place) {
		if (2 * this.drawn >= this.moves.length && this.moves.length < this.size) {
			long[] before = this.moves;
			this.moves = new long[2 * before.length];
			for (long move : before) {
				if (move != 0) {
					this.moves[slotOf(move >>> Integer.SIZE)] = move;
				}
			}
		}
		this.moves[slotOf(position + 1L)] = ((position + 1L) << Integer.SIZE) | place;
	}

	/** Returns the slot of a key, or the free one where it belongs. */
	private int slotOf(long key) {
		int mask = this.moves.length - 1;
		int slot = (int) key & mask;
		while (this.moves[slot] != 0 && (this.moves[slot] >>> Integer.SIZE) != key) {
			slot = (slot + 1) & mask;
		}
		return slot;
	}

}
