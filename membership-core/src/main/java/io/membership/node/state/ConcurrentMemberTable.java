package io.membership.node.state;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;

import io.membership.MemberUri;
import io.membership.swim.state.MemberSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * A compact hash table of member states by URI, with lock-free reads. It uses open
 * addressing with linear probing. It stores only the values, because each value contains
 * its key. An entry takes 5 to 11 bytes, compared with about 40 in a {@code
 * ConcurrentHashMap}.
 * <p>
 * Thread-safe. Writes are synchronized, and there is almost always a single writer. A
 * concurrent write cannot make a reader miss a member, for two reasons. An entry never
 * moves within an array. A removed entry leaves a marker, so that readers continue their
 * search past its slot.
 * <p>
 * When the array is too full or too empty, the entries are copied to a new array. A
 * reader that still uses the old array sees the members as they were at the time of the
 * copy.
 */
final class ConcurrentMemberTable {

	static final int INITIAL_CAPACITY = 16;

	/** The array is halved when it has this many slots for each entry. */
	private static final int SHRINK_RATIO = 8;

	private static final int ABSENT = -1;

	/** Marks the slot of a removed entry. */
	private static final Object REMOVED = new Object();

	/**
	 * The slots. Each slot is empty, holds an entry, or holds the {@link #REMOVED}
	 * marker. The length is a power of two, and at least a quarter of the slots are
	 * empty.
	 */
	private volatile AtomicReferenceArray<@Nullable Object> slots = new AtomicReferenceArray<>(INITIAL_CAPACITY);

	/** The number of slots with an entry. */
	private int size;

	/** The number of slots with an entry or a marker. */
	private int usedSlots;

	/** Randomizes the hash, so that an attacker cannot choose colliding URIs. */
	private final long seed;

	ConcurrentMemberTable(long seed) {
		this.seed = seed;
	}

	/** Returns the entry for a member, or {@code null} if there is none. */
	@Nullable MemberSnapshot get(MemberUri uri) {
		AtomicReferenceArray<@Nullable Object> current = this.slots;
		int slot = firstSlotFor(uri, current);
		Object occupant = current.getAcquire(slot);
		while (occupant != null) {
			if (matches(uri, occupant)) {
				return (MemberSnapshot) occupant;
			}
			slot = next(slot, current);
			occupant = current.getAcquire(slot);
		}
		return null;
	}

	/**
	 * Visits each entry. An entry that changes during the call is visited in either its
	 * old or its new state. A member that is concurrently removed and added again may be
	 * visited twice.
	 */
	void forEach(Consumer<MemberSnapshot> action) {
		AtomicReferenceArray<@Nullable Object> current = this.slots;
		for (int slot = 0; slot < current.length(); slot++) {
			if (current.getAcquire(slot) instanceof MemberSnapshot entry) {
				action.accept(entry);
			}
		}
	}

	/** Stores an entry, and returns the entry that it replaces. */
	synchronized @Nullable MemberSnapshot put(MemberSnapshot entry) {
		MemberUri uri = entry.state().uri();
		int slot = find(uri);
		if (slot == ABSENT) {
			if ((this.usedSlots + 1) * 4 > capacity() * 3) {
				rebuild((this.size * 2 > capacity()) ? capacity() * 2 : capacity());
			}
			slot = freeSlotFor(uri, this.slots);
			this.size++;
			if (this.slots.getPlain(slot) == null) {
				this.usedSlots++;
			}
		}
		Object previous = this.slots.getPlain(slot);
		this.slots.setRelease(slot, entry);
		return (previous instanceof MemberSnapshot replaced) ? replaced : null;
	}

	synchronized void remove(MemberUri uri) {
		int slot = find(uri);
		if (slot == ABSENT) {
			return;
		}
		this.slots.setRelease(slot, REMOVED);
		this.size--;
		if (capacity() > INITIAL_CAPACITY && this.size * SHRINK_RATIO <= capacity()) {
			rebuild(capacity() / 2);
		}
	}

	synchronized void clear() {
		this.slots = new AtomicReferenceArray<>(INITIAL_CAPACITY);
		this.size = 0;
		this.usedSlots = 0;
	}

	/** Returns the number of slots. */
	int capacity() {
		return this.slots.length();
	}

	/** Returns the slot of a member's entry, or {@link #ABSENT}. */
	private int find(MemberUri uri) {
		int slot = firstSlotFor(uri, this.slots);
		Object occupant = this.slots.getPlain(slot);
		while (occupant != null && !matches(uri, occupant)) {
			slot = next(slot, this.slots);
			occupant = this.slots.getPlain(slot);
		}
		return (occupant != null) ? slot : ABSENT;
	}

	private void rebuild(int capacity) {
		AtomicReferenceArray<@Nullable Object> rebuilt = new AtomicReferenceArray<>(capacity);
		forEach((entry) -> rebuilt.setPlain(freeSlotFor(entry.state().uri(), rebuilt), entry));
		this.usedSlots = this.size;
		this.slots = rebuilt;
	}

	/**
	 * Returns the first free slot that linear probing finds for a URI. A slot is free if
	 * it is empty or holds the {@link #REMOVED} marker.
	 */
	private int freeSlotFor(MemberUri uri, AtomicReferenceArray<@Nullable Object> slots) {
		int slot = firstSlotFor(uri, slots);
		while (slots.getPlain(slot) instanceof MemberSnapshot) {
			slot = next(slot, slots);
		}
		return slot;
	}

	private static boolean matches(MemberUri uri, Object occupant) {
		return occupant instanceof MemberSnapshot entry && entry.state().uri().equals(uri);
	}

	private int firstSlotFor(MemberUri uri, AtomicReferenceArray<@Nullable Object> slots) {
		return uri.hashCode(this.seed) >>> (Integer.numberOfLeadingZeros(slots.length()) + 1);
	}

	private static int next(int slot, AtomicReferenceArray<@Nullable Object> slots) {
		return (slot + 1) & (slots.length() - 1);
	}

}
