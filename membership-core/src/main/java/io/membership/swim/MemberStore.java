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
 * Where a table keeps its members: arrays without gaps, about 34 bytes for each member
 * besides what is known of it, which many tables of one process may share, and 4 more as
 * soon as there is a contact.
 */
final class MemberStore {

	/** The place of who is no member. */
	static final int ABSENT = UriIndex.ABSENT;

	private static final int FIRST_CAPACITY = 16;

	private static final int USUAL_PAYLOAD = MembershipOptions.DEFAULTS.maxPacketSize();

	private final UriIndex index = new UriIndex((place) -> at(place).uri());

	private @Nullable Rumor[] known = new Rumor[FIRST_CAPACITY];

	private long[] timestamps = new long[FIRST_CAPACITY];

	private short[] credits = new short[FIRST_CAPACITY];

	/** Shorter than the others where there are no contacts. */
	private @Nullable Contact[] contacts = {};

	private long digest;

	private final Ring ring = new Ring();

	private int size;

	private int alive;

	private long excess;

	int size() {
		return this.size;
	}

	/** Returns how many members are alive. */
	int alive() {
		return this.alive;
	}

	/** Returns the bytes by which payloads are longer than a usual datagram. */
	long excess() {
		return this.excess;
	}

	/** The same of one member. */
	static int excessOf(@Nullable Rumor member) {
		return (member != null && member.payload() != null) ? Math.max(0, member.payload().bytes() - USUAL_PAYLOAD) : 0;
	}

	/** Returns the digest of all members. */
	long digest() {
		return this.digest;
	}

	/** Returns those who are alive or suspect in their common order. */
	Ring ring() {
		return this.ring;
	}

	/** Returns the place of a member, or {@link #ABSENT}. */
	int find(MemberUri uri) {
		return this.index.find(uri);
	}

	/**
	 * Returns what is known of the member at a place, 0 to {@link #size()} exclusively.
	 */
	Rumor at(int place) {
		return Objects.requireNonNull(this.known[place]);
	}

	/** Returns when the member at a place last gave a sign of life, in microseconds. */
	long timestampMicros(int place) {
		return this.timestamps[place];
	}

	/** Returns what was learned by talking to the member at a place. */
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
	 * Returns what may be sent to the member at a place, see {@code AddressValidation}.
	 */
	short credit(int place) {
		return this.credits[place];
	}

	void setCredit(int place, short credit) {
		this.credits[place] = credit;
	}

	/** Adds a member, or replaces what is known of it, and returns its place. */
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

	/** Removes the member at a place, which the last one takes. */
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

	/** Keeps the sums and the ring true when a member comes, changes or goes. */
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
