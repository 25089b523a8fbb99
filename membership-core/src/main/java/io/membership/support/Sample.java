package io.membership.support;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Iterates over the elements of an array in random order, using a lazy Fisher-Yates
 * shuffle. The array is not modified, and the cost depends only on the number of elements
 * drawn. The iterator becomes invalid if the array changes.
 *
 * @param <T> the element type
 */
public final class Sample<T> implements Iterator<T> {

	private final RandomGenerator random;

	private final int size;

	private final IntFunction<T> at;

	/**
	 * The swaps that an in-place shuffle would have made, as an open-addressing hash
	 * table. The table uses primitives because filling one packet takes dozens of draws.
	 * Each entry holds the shuffled position plus one in its high 32 bits, and the
	 * original index in its low 32 bits.
	 */
	private long[] moves = new long[32];

	private int drawn;

	/**
	 * Creates an iterator.
	 * @param size the number of elements
	 * @param at returns the element at an index from 0 to {@code size - 1}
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

	/** Draws up to {@code most} elements that match a condition. */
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

	/** Returns the slot that contains the key, or the empty slot for inserting it. */
	private int slotOf(long key) {
		int mask = this.moves.length - 1;
		int slot = (int) key & mask;
		while (this.moves[slot] != 0 && (this.moves[slot] >>> Integer.SIZE) != key) {
			slot = (slot + 1) & mask;
		}
		return slot;
	}

}
