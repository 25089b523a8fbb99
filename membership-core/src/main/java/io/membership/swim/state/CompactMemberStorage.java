package io.membership.swim.state;

import java.util.Arrays;
import java.util.Objects;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.MemberListDigest;
import io.membership.packet.Rumor;
import io.membership.support.UriIndex;
import org.jspecify.annotations.Nullable;

/**
 * Stores the members of a {@link MemberTable} in dense parallel arrays. A member's index
 * in the arrays is its <em>slot</em>.
 * <p>
 * Each member takes about 34 bytes, plus 4 bytes once any member has measurements. These
 * figures exclude the {@link Rumor} that holds the member's state, because several nodes
 * in one process can share that object.
 */
public final class CompactMemberStorage {

	/** The slot that is returned for a non-member. */
	public static final int ABSENT = UriIndex.ABSENT;

	private static final int INITIAL_CAPACITY = 16;

	private static final int DEFAULT_PACKET_SIZE = MembershipOptions.DEFAULTS.maxPacketSize();

	private final UriIndex index = new UriIndex((slot) -> at(slot).uri());

	private @Nullable Rumor[] states = new Rumor[INITIAL_CAPACITY];

	private long[] timestamps = new long[INITIAL_CAPACITY];

	private short[] credits = new short[INITIAL_CAPACITY];

	/**
	 * The measurements of each member. This array grows only when measurements are
	 * stored, so it can be shorter than the other arrays.
	 */
	private @Nullable PeerMeasurements[] measurementsBySlot = {};

	private long digest;

	private final MemberRing ring = new MemberRing();

	private int size;

	/**
	 * The slot that {@link #find} last found. Handling one rumor looks up the same member
	 * several times, so this slot is checked before the index. It may now be empty or
	 * hold another member.
	 */
	private int lastFound;

	private int aliveCount;

	private long excessPayloadBytes;

	public int size() {
		return this.size;
	}

	/** Returns the number of alive members. */
	int aliveCount() {
		return this.aliveCount;
	}

	/**
	 * Returns the sum of {@link #excessPayloadBytesOf} over all members.
	 */
	long excessPayloadBytes() {
		return this.excessPayloadBytes;
	}

	/**
	 * Returns the number of bytes by which a member's payload exceeds the default packet
	 * size.
	 */
	static int excessPayloadBytesOf(@Nullable Rumor member) {
		return (member != null && member.payload() != null)
				? Math.max(0, member.payload().bytes() - DEFAULT_PACKET_SIZE) : 0;
	}

	/** Returns the digest (hash) of the member list. */
	public long digest() {
		return this.digest;
	}

	/** Returns the alive and suspect members in hash order. */
	MemberRing ring() {
		return this.ring;
	}

	/** Returns the slot of a member, or {@link #ABSENT}. */
	public int find(MemberUri uri) {
		Rumor last = this.states[this.lastFound];
		if (last != null && last.uri().equals(uri)) {
			return this.lastFound;
		}
		int slot = this.index.find(uri);
		if (slot != ABSENT) {
			this.lastFound = slot;
		}
		return slot;
	}

	/**
	 * Returns the state of the member in a slot, which must be less than {@link #size()}.
	 */
	public Rumor at(int slot) {
		return Objects.requireNonNull(this.states[slot]);
	}

	/**
	 * Returns when the member in a slot last responded or was updated, in microseconds
	 * since the epoch.
	 */
	long timestampMicros(int slot) {
		return this.timestamps[slot];
	}

	/** Returns the measurements of the member in a slot. */
	PeerMeasurements measurements(int slot) {
		PeerMeasurements measurements = (slot < this.measurementsBySlot.length) ? this.measurementsBySlot[slot] : null;
		return (measurements != null) ? measurements : PeerMeasurements.NONE;
	}

	void setMeasurements(int slot, PeerMeasurements measurements) {
		if (slot >= this.measurementsBySlot.length && !measurements.isEmpty()) {
			this.measurementsBySlot = Arrays.copyOf(this.measurementsBySlot, this.states.length);
		}
		if (slot < this.measurementsBySlot.length) {
			this.measurementsBySlot[slot] = measurements;
		}
	}

	/**
	 * Returns the credit of the member in a slot. Until a member has answered a ping,
	 * this node may send only a limited number of bytes to the member. The credit is the
	 * number of bytes that remain. See {@code AmplificationLimiter}.
	 */
	public short credit(int slot) {
		return this.credits[slot];
	}

	public void setCredit(int slot, short credit) {
		this.credits[slot] = credit;
	}

	/** Adds a member or replaces its state, and returns its slot. */
	public int put(Rumor member) {
		int slot = find(member.uri());
		Rumor before = (slot != ABSENT) ? at(slot) : null;
		if (before == null) {
			slot = append(member.uri());
		}
		this.states[slot] = member;
		updateTotals(member.uri(), before, member);
		return slot;
	}

	private int append(MemberUri uri) {
		if (this.size == this.credits.length) {
			int capacity = this.size + this.size / 2;
			this.states = Arrays.copyOf(this.states, capacity);
			this.timestamps = Arrays.copyOf(this.timestamps, capacity);
			this.credits = Arrays.copyOf(this.credits, capacity);
		}
		this.credits[this.size] = 0;
		this.index.add(uri, this.size);
		return this.size++;
	}

	void touch(int slot, long timestampMicros) {
		this.timestamps[slot] = timestampMicros;
	}

	/** Removes the member in a slot, and moves the last member into that slot. */
	public void remove(int slot) {
		Rumor removed = at(slot);
		this.index.remove(removed.uri());
		updateTotals(removed.uri(), removed, null);
		this.size--;
		if (slot != this.size) {
			Rumor last = at(this.size);
			this.index.move(last.uri(), slot);
			this.states[slot] = last;
			this.timestamps[slot] = this.timestamps[this.size];
			this.credits[slot] = this.credits[this.size];
			setMeasurements(slot, measurements(this.size));
		}
		this.states[this.size] = null;
		setMeasurements(this.size, PeerMeasurements.NONE);
	}

	/** Updates the totals and the ring when a member is added, changed or removed. */
	private void updateTotals(MemberUri uri, @Nullable Rumor before, @Nullable Rumor after) {
		boolean wasOnRing = before != null && !before.isGone();
		boolean isOnRing = after != null && !after.isGone();
		if (isOnRing && !wasOnRing) {
			this.ring.add(uri);
		}
		else if (wasOnRing && !isOnRing) {
			this.ring.remove(uri);
		}
		long uriHash = MemberListDigest.hash(uri);
		updateTotals(uriHash, before, -1);
		updateTotals(uriHash, after, 1);
	}

	private void updateTotals(long uriHash, @Nullable Rumor member, int sign) {
		if (member != null) {
			this.digest += sign * MemberListDigest.contribution(uriHash, member);
			this.excessPayloadBytes += (long) sign * excessPayloadBytesOf(member);
			this.aliveCount += member.isAlive() ? sign : 0;
		}
	}

}
