package io.membership.message;

import io.membership.MemberUri;

/**
 * An event that a member published, on its way to the others. It is known by its origin,
 * the process that this was, and a number. It carries its age, because clocks differ.
 *
 * @param origin who published it
 * @param bootId tells one series of the origin from another, 1 to 2<sup>32</sup>−1
 * @param number which one it is of that series, from 1
 * @param ageMillis how long ago that was when the message was sent, rounded up
 * @param content the event's name, and its value under that name
 */
public record Publication(MemberUri origin, long bootId, long number, long ageMillis, Payload content) {

	/**
	 * Returns what tells this event from all others (docs/wire-protocol.md, "Published
	 * events").
	 * @return a hash of the origin, its process and the number
	 */
	public long id() {
		return Hash64.fold(series(), this.number);
	}

	/**
	 * Returns what the events have in common that are numbered one after the other.
	 * @return a hash of the origin and its process
	 */
	public long series() {
		return Hash64.fold(Hash64.of(this.origin.toString()), this.bootId);
	}

	/**
	 * Returns the same event at another age.
	 * @param newAgeMillis the age
	 * @return the event
	 */
	public Publication aged(long newAgeMillis) {
		return new Publication(this.origin, this.bootId, this.number, newAgeMillis, this.content);
	}

}
