package io.membership.ownership;

import java.util.Optional;

import io.membership.MemberUri;

/**
 * A member that takes part in some work, as this node sees it.
 *
 * @param uri the member
 * @param itself the same, for whoever asks
 * @param hash the hash of the member
 * @param shares in what it takes part
 * @param presence whether it is there
 * @param sinceNanos since when that is so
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

	/** Whether it may still own keys: the dead may be alive, and not know it yet. */
	boolean mayOwn(long nowNanos, long handOverNanos) {
		return this.presence != Presence.GONE || nowNanos - this.sinceNanos < handOverNanos;
	}

	/** Whether it has been there for so long that all can know it. */
	boolean isSettled(long nowNanos, long handOverNanos) {
		return this.presence == Presence.THERE && nowNanos - this.sinceNanos >= handOverNanos;
	}

	/** Whether a member is there. */
	enum Presence {

		/** It is alive. */
		THERE,
		/** It is suspected. */
		SUSPECTED,
		/** It is dead, or was removed. */
		GONE

	}

}
