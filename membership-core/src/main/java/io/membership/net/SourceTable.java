package io.membership.net;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;

import io.membership.message.Hash64;

/**
 * A compact hash table that stores one timestamp per packet source, in 13 to 20 bytes
 * instead of about 200 in a {@code HashMap}. Each source hashes to two buckets of 16
 * slots and is stored in the emptier bucket, which fills the buckets evenly. If both are
 * full, the table grows; at its maximum size, it evicts the entry with the earliest
 * timestamp in those buckets.
 */
final class SourceTable {

	/** The slot index of a source that is not in the table. */
	static final int ABSENT = -1;

	/** The slots per bucket. Sixteen keys fill one CPU cache line. */
	private static final int SET = 16;

	private static final int FIRST_CAPACITY = 64;

	private static final int PORT_BITS = 16;

	private final int mostSources;

	/** A random seed, so that an attacker cannot choose sources that collide. */
	private final long seed = new SecureRandom().nextLong();

	/** The hashes of the sources; 0 marks an empty slot. */
	private int[] keys = new int[FIRST_CAPACITY];

	private long[] times = new long[FIRST_CAPACITY];

	private int size;

	/**
	 * Creates an empty table.
	 * @param mostSources the maximum number of sources, a power of two and at least 64
	 */
	SourceTable(int mostSources) {
		this.mostSources = mostSources;
	}

	int size() {
		return this.size;
	}

	/** Returns the number of slots. */
	int capacity() {
		return this.keys.length;
	}

	/** Returns the slot of a source, or {@link #ABSENT}. */
	int find(InetSocketAddress source) {
		return find(key(source));
	}

	private int find(int key) {
		int place = find(key, firstSet(key));
		return (place != ABSENT) ? place : find(key, secondSet(key));
	}

	private int find(int key, int set) {
		for (int place = set; place < set + SET; place++) {
			if (this.keys[place] == key) {
				return place;
			}
		}
		return ABSENT;
	}

	long timeAt(int place) {
		return this.times[place];
	}

	void setTimeAt(int place, long time) {
		this.times[place] = time;
	}

	/** Adds a source that is not in the table, and returns its slot. */
	int add(InetSocketAddress source, long time) {
		return add(key(source), time);
	}

	private int add(int key, long time) {
		int place = freePlace(key);
		while (place == ABSENT && this.keys.length < this.mostSources) {
			grow();
			place = freePlace(key);
		}
		return put(place, key, time);
	}

	/**
	 * Stores a key in the free slot, or evicts the earliest entry if no slot is free.
	 */
	private int put(int free, int key, long time) {
		int place = free;
		if (place == ABSENT) {
			place = earlier(earliest(firstSet(key)), earliest(secondSet(key)));
		}
		else {
			this.size++;
		}
		this.keys[place] = key;
		this.times[place] = time;
		return place;
	}

	/**
	 * Returns the first free slot of the emptier bucket. Buckets are filled from the
	 * front.
	 */
	private int freePlace(int key) {
		int one = find(0, firstSet(key));
		int other = find(0, secondSet(key));
		if (one == ABSENT || other == ABSENT) {
			return Math.max(one, other);
		}
		return (one % SET <= other % SET) ? one : other;
	}

	private int earliest(int set) {
		int earliest = set;
		for (int place = set + 1; place < set + SET; place++) {
			earliest = earlier(earliest, place);
		}
		return earliest;
	}

	private int earlier(int place, int other) {
		return (this.times[other] - this.times[place] < 0) ? other : place;
	}

	/**
	 * Grows the table until all entries fit. It grows alternately by a half and by a
	 * third, to waste little space.
	 */
	private void grow() {
		int[] oldKeys = this.keys;
		long[] oldTimes = this.times;
		int oldSize = this.size;
		do {
			int capacity = this.keys.length + Integer.highestOneBit(this.keys.length) / 2;
			this.keys = new int[capacity];
			this.times = new long[capacity];
			this.size = 0;
			putAll(oldKeys, oldTimes);
		}
		while (this.size < oldSize && this.keys.length < this.mostSources);
	}

	private void putAll(int[] oldKeys, long[] oldTimes) {
		for (int place = 0; place < oldKeys.length; place++) {
			if (oldKeys[place] != 0) {
				put(freePlace(oldKeys[place]), oldKeys[place], oldTimes[place]);
			}
		}
	}

	private int firstSet(int key) {
		return set(key);
	}

	private int secondSet(int key) {
		return set(Integer.rotateLeft(key, Integer.SIZE / 2));
	}

	/** Returns the first slot of the bucket for a hash. */
	private int set(int hash) {
		long sets = this.keys.length / SET;
		return (int) ((Integer.toUnsignedLong(hash) * sets) >>> Integer.SIZE) * SET;
	}

	/**
	 * Hashes a source. Two sources collide with a probability of 1 in 2<sup>32</sup>, and
	 * then share a rate limit.
	 */
	private int key(InetSocketAddress source) {
		InetAddress address = source.getAddress();
		long hash = (address instanceof Inet4Address)
				? Hash64.mix((((long) address.hashCode() << PORT_BITS) | source.getPort()) ^ this.seed)
				: Hash64.fold(Hash64.fold(this.seed, Hash64.of(address.getAddress())), source.getPort());
		int key = (int) hash;
		return (key != 0) ? key : 1;
	}

}
