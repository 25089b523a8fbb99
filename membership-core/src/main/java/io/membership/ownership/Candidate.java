package io.membership.ownership;

import java.util.Optional;

import io.membership.MemberUri;

/**
 * A member that participates in at least one job and can therefore own keys.
 *
 * @param uri the member's URI
 * @param itself the URI as an {@code Optional}, cached so that owner queries do not
 * allocate
 * @param hash the member's rendezvous hash
 * @param shares the member's weight in each job
 * @param presence the member's liveness
 * @param sinceNanos the time at which the liveness last changed
 */
record Candidate(MemberUri uri, Optional<MemberUri> itself, long hash, Shares shares, Presence presence,
		long sinceNanos) {

	Candidate(MemberUri uri, Shares shares, Presence presence, long sinceNanos) {
		this(uri, Optional.of(uri), Rendezvous.member(uri), shares, presence, sinceNanos);
	}

	Candidate with(Shares newShares, Presence newPresence, long nowNanos) {
		return new Candidate(this.uri, this.itself, this.hash, newShares, newPresence,
				(newPresence == this.presence) ? this.sinceNanos : nowNanos);
	}

	/**
	 * Returns whether the member still competes for keys. A dead member does so until the
	 * handover delay has passed, because it may be running and unaware that it was
	 * declared dead.
	 */
	boolean mayOwn(long nowNanos, long handOverNanos) {
		return this.presence != Presence.GONE || nowNanos - this.sinceNanos < handOverNanos;
	}

	/**
	 * Returns whether the member has been alive for the whole handover delay, so that all
	 * members can know about it.
	 */
	boolean isSettled(long nowNanos, long handOverNanos) {
		return this.presence == Presence.THERE && nowNanos - this.sinceNanos >= handOverNanos;
	}

	/** The liveness of a candidate. */
	enum Presence {

		/** The member is alive. */
		THERE,
		/** The member is suspect. */
		SUSPECTED,
		/** The member is dead or was removed. */
		GONE

	}

}
