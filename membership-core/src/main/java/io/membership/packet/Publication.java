package io.membership.packet;

import io.membership.MemberUri;

/**
 * A published application event, as it is sent between members. A publisher numbers its
 * events 1, 2, 3 and so on. The events that share one such numbering form a
 * <em>series</em>, and a restarted publisher begins a new series. The event carries an
 * age instead of a timestamp, because the clocks of members are not synchronized.
 *
 * @param origin the member that published the event
 * @param bootId the id of the series, 1 to 2<sup>32</sup>−1. A process chooses a random
 * boot id at startup, and uses it as the id of its first series.
 * @param number the sequence number within the series, starting at 1. An ordered event
 * has it in the upper bits.
 * @param ageMillis the time from publication until this message was sent, rounded up
 * @param content a single entry that maps the event's name to its value
 */
public record Publication(MemberUri origin, long bootId, long number, long ageMillis, Payload content) {

	/**
	 * Returns the cluster-wide id of this event (docs/maintainers/wire-protocol.md,
	 * "Published events").
	 * @return a hash of the origin, the series id and the sequence number
	 */
	public long id() {
		return Hash64.fold(series(), this.number);
	}

	/**
	 * Returns the cluster-wide id of the series that this event belongs to.
	 * @return a hash of the origin and its series id
	 */
	public long series() {
		return series(this.origin, this.bootId);
	}

	/**
	 * Returns the cluster-wide id of a series.
	 * @return a hash of the origin and its series id
	 */
	public static long series(MemberUri origin, long bootId) {
		return Hash64.fold(Hash64.of(origin.toString()), bootId);
	}

	/**
	 * Returns a copy with a different age.
	 * @return the copy
	 */
	public Publication withAge(long newAgeMillis) {
		return new Publication(this.origin, this.bootId, this.number, newAgeMillis, this.content);
	}

}
