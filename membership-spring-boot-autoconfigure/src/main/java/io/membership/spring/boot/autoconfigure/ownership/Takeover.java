package io.membership.spring.boot.autoconfigure.ownership;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.membership.Member;
import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * Knows when this instance has taken an {@code @OwnerOnly} job over from another one.
 * Thread-safe.
 */
final class Takeover {

	/** Keeps a predecessor whose clock was hours ahead from stopping the job as long. */
	private static final Duration MAX_CLOCK_DELTA = Duration.ofMinutes(1);

	private final InstantSource clock;

	private @Nullable MemberUri predecessor;

	private @Nullable MemberUri probed;

	/** When this instance became the owner, or {@code null} if it is not the owner. */
	private @Nullable Instant ownedSince;

	Takeover(InstantSource clock) {
		this.clock = clock;
	}

	/** Must be called whenever the owner may have changed. */
	synchronized void update(NodeCandidacy candidacy) {
		boolean isMine = candidacy.ownership().isMine() || candidacy.keepsJob();
		if (isMine && this.ownedSince != null) {
			return;
		}
		this.ownedSince = isMine ? this.clock.instant() : null;
		// A predecessor that has just left is no longer a candidate
		MemberUri other = (isMine && this.predecessor != null) ? null : candidacy.bestOther();
		if (other != null) {
			this.predecessor = other;
			measureClock(candidacy, other);
		}
	}

	/** A new member has not probed the owner yet, and may be the next owner. */
	private void measureClock(NodeCandidacy candidacy, MemberUri other) {
		if (!other.equals(this.probed) && candidacy.firstTwo().stream().anyMatch(candidacy::isSelf)
				&& clockDelta(candidacy, other) == null) {
			this.probed = other;
			CompletableFuture<?> _ = candidacy.node().probeUri(other);
		}
	}

	/**
	 * Returns the time of the takeover on the predecessor's clock. The predecessor has
	 * run no later cron time. Returns {@code null} if no other instance has been a
	 * candidate.
	 */
	synchronized @Nullable Instant timeOfPredecessor(NodeCandidacy candidacy) {
		update(candidacy);
		if (this.predecessor == null || this.ownedSince == null) {
			return null;
		}
		Duration delta = Objects.requireNonNullElse(clockDelta(candidacy, this.predecessor), Duration.ZERO);
		return this.ownedSince.plus((delta.compareTo(MAX_CLOCK_DELTA) < 0) ? delta : MAX_CLOCK_DELTA);
	}

	private static @Nullable Duration clockDelta(NodeCandidacy candidacy, MemberUri member) {
		return candidacy.node().member(member).map(Member::clockDelta).orElse(null);
	}

}
