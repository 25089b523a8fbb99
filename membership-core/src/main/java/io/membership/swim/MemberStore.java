package io.membership.swim;

import java.util.Arrays;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.message.ViewDigest;
import io.membership.support.UriIndex;

/**
 * Stores the members of a {@link MemberTable} in dense parallel arrays. Each member takes
 * about 34 bytes, plus 4 bytes once any member has measurements. This excludes the
 * member's rumor, which the tables of one process can share.
 */
final class MemberStore {

	/** The slot that is returned for a non-member. */
	static final int ABSENT = UriIndex.ABSENT;

	private static final int FIRST_CAPACITY = 16;

	private static final int USUAL_PAYLOAD = MembershipOptions.DEFAULTS.maxPacketSize();

	private final UriIndex index = new UriIndex((place) -> at(place).uri());

	private @Nullable Rumor[] known = new Rumor[FIRST_CAPACITY];

	private long[] timestamps = new long[FIRST_CAPACITY];

	private short[] credits = new short[FIRST_CAPACITY];

	/**
	 * Grows only when measurements are stored, so it can be shorter than the other
	 * arrays.
	 */
	private @Nullable Contact[] contacts = {};

	private long digest;

	private final Ring ring = new Ring();

	private int size;

	private int alive;

	private long excess;

	int size() {
		return this.size;
	}

	/** Returns the number of alive members. */
	int alive() {
		return this.alive;
	}

	/**
	 * Returns the total number of bytes by which payloads exceed the default packet size.
	 */
	long excess() {
		return this.excess;
	}

	/**
	 * Returns the number of bytes by which a member's payload exceeds the default packet
	 * size.
	 */
	static int excessOf(@Nullable Rumor member) {
		return (member != null && member.payload() != null) ? Math.max(0, member.payload().bytes() - USUAL_PAYLOAD) : 0;
	}

	/** Returns the digest of the member list. */
	long digest() {
		return this.digest;
	}

	/** Returns the alive and suspect members in hash order. */
	Ring ring() {
		return this.ring;
	}

	/** Returns the slot of a member, or {@link #ABSENT}. */
	int find(MemberUri uri) {
		return this.index.find(uri);
	}

	/**
	 * Returns the state of the member in a slot, which must be less than {@link #size()}.
	 */
	Rumor at(int place) {
		return Objects.requireNonNull(this.known[place]);
	}

	/**
	 * Returns when the member in a slot last responded or was updated, in microseconds
	 * since the epoch.
	 */
	long timestampMicros(int place) {
		return this.timestamps[place];
	}

	/** Returns the measurements of the member in a slot. */
	Contact contact(int place) {
		Contact contact = (place < this.contacts.length) ? this.contacts[place] : null;
		return (contact != null) ? contact : Contact.NONE;
	}

	void setContact(int place, Contact contact) {
		if (!contact.equals(Contact.NONE) && place >= this.contacts.length) {
			this.contacts = Arrays.copyOf(this.contacts, this.known.length);
		}
		if (place < this.contacts.length) {
			this.contacts[place] = contact;
		}
	}

	/**
	 * Returns how many bytes may be sent to the member in a slot, see {@code
	 * AddressValidation}.
	 */
	short credit(int place) {
		return this.credits[place];
	}

	void setCredit(int place, short credit) {
		this.credits[place] = credit;
	}

	/** Adds a member or replaces its state, and returns its slot. */
	int put(Rumor member) {
		int place = find(member.uri());
		Rumor before = (place != ABSENT) ? at(place) : null;
		if (before == null) {
			place = append(member.uri());
		}
		this.known[place] = member;
		count(member.uri(), before, member);
		return place;
	}

	private int append(MemberUri uri) {
		if (this.size == this.credits.length) {
			int capacity = this.size + this.size / 2;
			this.known = Arrays.copyOf(this.known, capacity);
			this.timestamps = Arrays.copyOf(this.timestamps, capacity);
			this.credits = Arrays.copyOf(this.credits, capacity);
		}
		this.credits[this.size] = 0;
		this.index.add(uri, this.size);
		return this.size++;
	}

	void touch(int place, long timestampMicros) {
		this.timestamps[place] = timestampMicros;
	}

	/** Removes the member in a slot, and moves the last member into that slot. */
	void remove(int place) {
		Rumor removed = at(place);
		this.index.remove(removed.uri());
		count(removed.uri(), removed, null);
		this.size--;
		if (place != this.size) {
			Rumor last = at(this.size);
			this.index.move(last.uri(), place);
			this.known[place] = last;
			this.timestamps[place] = this.timestamps[this.size];
			this.credits[place] = this.credits[this.size];
			setContact(place, contact(this.size));
		}
		this.known[this.size] = null;
		setContact(this.size, Contact.NONE);
	}

	/** Updates the totals and the ring when a member is added, changed or removed. */
	private void count(MemberUri uri, @Nullable Rumor before, @Nullable Rumor after) {
		boolean wasOnRing = before != null && !before.isGone();
		boolean isOnRing = after != null && !after.isGone();
		if (isOnRing && !wasOnRing) {
			this.ring.add(uri);
		}
		else if (wasOnRing && !isOnRing) {
			this.ring.remove(uri);
		}
		count(before, -1);
		count(after, 1);
	}

	private void count(@Nullable Rumor member, int sign) {
		if (member != null) {
			this.digest += sign * ViewDigest.contribution(member);
			this.excess += (long) sign * excessOf(member);
			this.alive += member.isAlive() ? sign : 0;
		}
	}

}
