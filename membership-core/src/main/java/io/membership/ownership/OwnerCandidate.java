package io.membership.ownership;

import java.util.Optional;

import io.membership.MemberUri;

/**
 * A member that participates in at least one job and can therefore own keys.
 *
 * @param uri the member's URI
 * @param optionalUri the URI as an {@code Optional}, cached so that owner queries do not
 * allocate
 * @param hash the member's rendezvous hash
 * @param weights the member's weight in each job
 * @param liveness the member's liveness
 * @param sinceNanos the time at which the liveness last changed
 */
record OwnerCandidate(MemberUri uri, Optional<MemberUri> optionalUri, long hash, JobWeights weights, Liveness liveness,
		long sinceNanos) {

	OwnerCandidate(MemberUri uri, JobWeights weights, Liveness liveness, long sinceNanos) {
		this(uri, Optional.of(uri), RendezvousHashing.memberHash(uri), weights, liveness, sinceNanos);
	}

	OwnerCandidate with(JobWeights newWeights, Liveness newLiveness, long nowNanos) {
		return new OwnerCandidate(this.uri, this.optionalUri, this.hash, newWeights, newLiveness,
				(newLiveness == this.liveness) ? this.sinceNanos : nowNanos);
	}

	/**
	 * Returns whether the member still competes for keys. A dead member does so until the
	 * handover delay has passed, because it may be running and unaware that it was
	 * declared dead.
	 */
	boolean mayOwn(long nowNanos, long handoverNanos) {
		return this.liveness != Liveness.GONE || nowNanos - this.sinceNanos < handoverNanos;
	}

	/**
	 * Returns whether the member has been alive for the whole handover delay, so that all
	 * members can know about it.
	 */
	boolean isSettled(long nowNanos, long handoverNanos) {
		return this.liveness == Liveness.ALIVE && nowNanos - this.sinceNanos >= handoverNanos;
	}

	/** The liveness of a candidate. */
	enum Liveness {

		/** The member is alive. */
		ALIVE,
		/** The member is suspect. */
		SUSPECTED,
		/** The member is dead or was removed. */
		GONE

	}

}
